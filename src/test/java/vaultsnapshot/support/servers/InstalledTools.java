package vaultsnapshot.support.servers;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.support.Repository;

/** Finds the programs that {@code tools/install} installs. */
public final class InstalledTools {
  private InstalledTools() {}

  /** Returns the OpenBao server. The variable {@code BAO_BINARY} selects another one. */
  public static Path openBao() {
    return ownServer("BAO_BINARY").orElseGet(() -> installed("openbao", "bao"));
  }

  /** Returns HashiCorp's Vault server. The variable {@code VAULT_BINARY} selects another one. */
  public static Path vault() {
    return ownServer("VAULT_BINARY").orElseGet(() -> installed("vault", "bin/vault"));
  }

  private static Optional<Path> ownServer(String variable) {
    return Optional.ofNullable(System.getenv(variable))
        .filter(path -> !path.isBlank())
        .map(Path::of);
  }

  /** Returns Vault 1.19.0, and skips the test without it. */
  public static Path oldVault() {
    return assumeInstalled("old-vault", "bin/vault");
  }

  /** Returns OpenBao 2.6.1, and skips the test without it. */
  public static Path oldOpenBao() {
    return assumeInstalled("old-openbao", "bao");
  }

  /** Returns the folder with OpenTofu and its providers, and skips the test without it. */
  public static Path openTofu() {
    assumeTrue(
        Files.isDirectory(pathOf("opentofu", "conda/plugins")),
        "Needs OpenTofu from conda-forge. Install it with: tools/install opentofu");
    return pathOf("opentofu", "conda");
  }

  /** Returns the folder with the programs of PostgreSQL. */
  public static Path postgresql() {
    return installed("postgresql", "bin/postgres").getParent();
  }

  /** Returns nginx, and skips the test without it. */
  public static Path nginx() {
    return assumeInstalled("nginx", "bin/nginx");
  }

  /** Returns the directory with the programs of age or gpg, and skips the test without it. */
  public static Path encryptionTool(String name) {
    assumeInstalled(name, "bin/" + name);
    return pathOf(name, "bin");
  }

  /** Returns the directory with the unpacked packages of slapd, and skips the test without it. */
  public static Path slapd() {
    assumeInstalled("slapd", "usr/sbin/slapd");
    return pathOf("slapd", "");
  }

  /** Returns the directory with the unpacked packages of HAProxy, and skips the test without it. */
  public static Path haproxy() {
    assumeInstalled("haproxy", "usr/sbin/haproxy");
    return pathOf("haproxy", "");
  }

  /** Returns actionlint, and skips the test without it. */
  public static Path actionlint() {
    return assumeInstalled("actionlint", "bin/actionlint");
  }

  public static Path zsh() {
    return installed("zsh", "bin/zsh");
  }

  /** Returns the secrets engine of {@code src/test/go/plugin}, and skips the test without it. */
  public static Path plugin() {
    return assumeInstalled("plugin", "plugin");
  }

  /** Returns the Python interpreter that has LocalStack. */
  public static Path localstackPython() {
    return installed("localstack", "bin/python");
  }

  /** Returns the Python interpreter that has SAM CLI. */
  public static Path samPython() {
    return installed("linters", "bin/python");
  }

  /** Returns the jar that {@code ./mvnw -f parent package} builds. */
  public static Path commandLineJar() {
    Path target = Repository.file("target");
    try (Stream<Path> files = Files.list(target)) {
      return files
          .filter(file -> file.getFileName().toString().endsWith("-cli.jar"))
          .max(Comparator.comparingLong(jar -> jar.toFile().lastModified()))
          .orElseThrow(() ->
              new TestServerException(
                  "No -cli.jar in " + target + ". Run: ./mvnw -f parent package"));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static Path pathOf(String tool, String file) {
    return Path.of(System.getProperty("user.home"), ".cache/vault-snapshot-lambda", tool, file);
  }

  /** Returns the executable's path, or skips the test if it isn't installed. */
  private static Path assumeInstalled(String tool, String file) {
    Path path = pathOf(tool, file);
    assumeTrue(
        Files.isExecutable(path),
        "Needs %1$s. Install it with: tools/install %1$s".formatted(tool));
    return path;
  }

  private static Path installed(String tool, String file) {
    Path path = pathOf(tool, file);
    if (!Files.isExecutable(path)) {
      throw new TestServerException(
          path + " doesn't exist. Install it with this command: tools/install " + tool);
    }
    return path;
  }
}
