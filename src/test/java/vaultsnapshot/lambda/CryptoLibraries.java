package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.support.Repository;

/** Compares the native libraries in a function's package with those in the pinned jars. */
final class CryptoLibraries {
  private static final String NAME = "libamazonCorrettoCryptoProvider.so";
  private static final String IN_JAR = "com/amazon/corretto/crypto/provider/" + NAME;

  private CryptoLibraries() {}

  static void assertBothIn(Path packageRoot) throws IOException, URISyntaxException {
    Path x86 =
        Path.of(
            AmazonCorrettoCryptoProvider.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    Path arm = x86.resolveSibling(x86.getFileName().toString().replace("x86_64", "aarch_64"));
    assertFromPinnedJar(packageRoot.resolve(IN_JAR), x86);
    assertFromPinnedJar(packageRoot.resolve(NAME), arm);
  }

  private static void assertFromPinnedJar(Path library, Path jar) throws IOException {
    assertThat(Files.readAllLines(Repository.file("tools/requirements/libraries.txt")))
        .contains(sha256(jar) + "  " + jar.getFileName());
    try (FileSystem content = FileSystems.newFileSystem(jar)) {
      assertThat(sha256(library)).as(library.toString()).isEqualTo(sha256(content.getPath(IN_JAR)));
    }
  }

  private static String sha256(Path file) throws IOException {
    return HexFormat.of().formatHex(Sha256.newDigest().digest(Files.readAllBytes(file)));
  }
}
