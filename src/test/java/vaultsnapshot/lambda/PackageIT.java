package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Repository;

/** The package that you deploy: {@code target/function.zip}. */
final class PackageIT {
  /** A larger package makes cold starts slower. */
  private static final long MAX_BYTES = 20L * 1024 * 1024;

  private final Path file = Repository.file("target/function.zip");

  @AutoClose private ZipFile zip;

  @BeforeEach
  void open() throws IOException {
    zip = new ZipFile(file.toFile());
  }

  @Test
  void packageIsSmall() throws IOException {
    assertThat(Files.size(file)).isLessThanOrEqualTo(MAX_BYTES);
  }

  @Test
  void packageHasClassesAndLibraries() {
    assertThat(names())
        .contains(
            "vaultsnapshot/lambda/SnapshotHandler.class",
            "vaultsnapshot/core/backup/Transfer.class")
        .anyMatch(name -> name.matches("lib/s3-[0-9.]+\\.jar"))
        .anyMatch(name -> name.matches("lib/httpclient5-[0-9.]+\\.jar"))
        .anyMatch(name -> name.matches("lib/aws-lambda-java-core-[0-9.]+\\.jar"));
  }

  /** Checking the signature would take 0.3 s of CPU time at each start. */
  @Test
  void cryptoProviderHasNoSignature() {
    assertThat(names())
        .anyMatch(name -> name.endsWith("/libamazonCorrettoCryptoProvider.so"))
        .noneMatch(name -> name.matches("META-INF/.*\\.(SF|RSA)"));
  }

  /** Lambda runs the function as another user than the one who built the package. */
  @Test
  void allFilesAreReadable() throws IOException {
    try (var archive =
        org.apache.commons.compress.archivers.zip.ZipFile.builder().setPath(file).get()) {
      assertThat(Collections.list(archive.getEntries()))
          .isNotEmpty()
          .allMatch(entry -> (entry.getUnixMode() & 0777) == (entry.isDirectory() ? 0755 : 0644));
    }
  }

  @Test
  void packageHasThePinnedCryptoLibraryOfEachProcessor() throws Exception {
    try (FileSystem content = FileSystems.newFileSystem(file)) {
      CryptoLibraries.assertBothIn(content.getPath("/"));
    }
  }

  @Test
  void packageHasNoCodeThatDecrypts() {
    assertThat(names())
        .filteredOn(name -> name.matches("vaultsnapshot/.+"))
        .allMatch(name -> name.matches("vaultsnapshot/(lambda|core)/.*"));
  }

  @Test
  void packageHasNoCloudWatchClient() {
    assertThat(names()).noneMatch(name -> name.startsWith("lib/cloudwatch"));
  }

  @Test
  void packageHasNoTests() {
    assertThat(names())
        .noneMatch(name -> name.matches("vaultsnapshot/.*(Test|IT)\\.class"))
        .noneMatch(name -> name.matches("lib/(junit|assertj|archunit|testcontainers|okhttp).*"));
  }

  @Test
  void packageHasOneHttpLibrary() throws IOException {
    Set<String> found = new TreeSet<>();
    for (String library : names()) {
      if (library.startsWith("lib/")) {
        classesOf(library).stream()
            .filter(name ->
                name.startsWith("io/netty/") || name.startsWith("software/amazon/awssdk/crt/"))
            .map(name -> library + ": " + name)
            .findFirst()
            .ifPresent(found::add);
      }
    }
    assertThat(found).isEmpty();
  }

  private Set<String> names() {
    return zip.stream()
        .filter(entry -> !entry.isDirectory())
        .map(ZipEntry::getName)
        .collect(Collectors.toUnmodifiableSet());
  }

  private Set<String> classesOf(String library) throws IOException {
    Set<String> names = new TreeSet<>();
    try (ZipInputStream jar = jar(library)) {
      for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
        names.add(entry.getName());
      }
    }
    return names;
  }

  private ZipInputStream jar(String name) throws IOException {
    try (InputStream content = zip.getInputStream(zip.getEntry(name))) {
      return new ZipInputStream(new ByteArrayInputStream(content.readAllBytes()));
    }
  }
}
