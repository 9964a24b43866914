package vaultsnapshot.core.secret;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.ProxySettings;
import vaultsnapshot.core.config.SecretLookalikes;
import vaultsnapshot.core.config.VaultAddressParser;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TextDecoder;

/**
 * Reads the environment variables that the {@code vault} and {@code bao} CLIs use, such as {@code
 * VAULT_CACERT}. Use the results only if {@code environment.problems()} is empty.
 */
public final class VaultVariables {
  private static final String NO_TOKEN = "none";

  private VaultVariables() {}

  /**
   * Returns the CLI's environment, in which each unset {@code VAULT_} variable takes the value of
   * OpenBao's matching {@code BAO_} variable. The Lambda functions read only {@code VAULT_}
   * variables.
   */
  public static Environment withBaoVariables(Map<String, String> variables) {
    Map<String, String> all = new HashMap<>(variables);
    Map<String, String> replaced = new HashMap<>();
    variables.forEach((bao, value) -> {
      String vault = bao.replaceFirst("^BAO_", "VAULT_");
      if (variables.getOrDefault(vault, "").isBlank() && !value.isBlank()) {
        all.put(vault, value);
        replaced.put(vault, bao);
      }
    });
    return new Environment(all, new Problems(replaced));
  }

  /** Returns an error message if {@code VAULT_ADDR} and {@code BAO_ADDR} disagree. */
  public static Optional<String> findConflict(Environment environment) {
    String vault = environment.text("VAULT_ADDR").orElse("");
    return environment
        .text("BAO_ADDR")
        .filter(bao -> !addresses(bao).equals(addresses(vault)))
        .map(bao ->
            "VAULT_ADDR and BAO_ADDR are different: %s and %s. Unset the variable that points to the wrong cluster."
                .formatted(withoutSecrets(vault), withoutSecrets(bao)));
  }

  private static String withoutSecrets(String address) {
    // Drop everything up to an @, because it can contain a password.
    String rest = address.replaceAll(".*@", "");
    return SecretLookalikes.mayBeSecret(rest) ? SecretLookalikes.quote(rest) : rest;
  }

  private static List<URI> addresses(String text) {
    return VaultAddressParser.read(new Environment(Map.of("VAULT_ADDR", text), new Problems()));
  }

  /** Reads the connection settings and the token. */
  public static ClusterSecret read(Environment environment) {
    String token = token(environment);
    return read(environment, token.isEmpty() ? NO_TOKEN : token);
  }

  public static String token(Environment environment) {
    return environment.required("VAULT_TOKEN", "your token, or run 'vault login'");
  }

  /**
   * Returns the Vault namespace from {@code VAULT_NAMESPACE}. It is empty for the root namespace.
   */
  public static String namespace(Environment environment) {
    String path = environment.text("VAULT_NAMESPACE").orElse("").replaceAll("^/+|/+$", "");
    return path.equals("root") ? "" : path;
  }

  /** Reads the connection settings, without the token. */
  public static VaultSettings settings(Environment environment) {
    ClusterSecret secret = read(environment, NO_TOKEN);
    return secret.settings(VaultAddressParser.read(environment), ProxySettings.read(environment));
  }

  private static ClusterSecret read(Environment environment, String token) {
    Optional<String> caFileText = readPem(environment, "VAULT_CACERT");
    Optional<String> cas =
        caFileText.or(
            () -> environment.text("VAULT_CAPATH").flatMap(all -> readPemFolder(environment, all)));
    JsonObject secret =
        Json.of(
            "token", token,
            "ca_cert", cas,
            "client_cert", readPem(environment, "VAULT_CLIENT_CERT"),
            "client_key", readPem(environment, "VAULT_CLIENT_KEY"),
            "headers", environment.text("VAULT_HEADERS"),
            "tls_server_name", environment.text("VAULT_TLS_SERVER_NAME"));
    // An empty file is no error yet, because the JVM's CAs may verify the server.
    Optional<String> emptyFile =
        caFileText.filter(String::isBlank).flatMap(_ -> environment.text("VAULT_CACERT"));
    return ClusterSecret.read(secret.toString(), VaultVariables::variableOf, environment.problems())
        .withEmptyCaFile(emptyFile);
  }

  private static String variableOf(String key) {
    return key.equals("ca_cert") ? "VAULT_CACERT" : "VAULT_" + key.toUpperCase(Locale.ROOT);
  }

  private static Optional<String> readPem(Environment environment, String variable) {
    return environment.text(variable).flatMap(file -> readPem(environment, variable, file));
  }

  private static Optional<String> readPem(Environment environment, String variable, String file) {
    try {
      return Optional.of(TextDecoder.decode(Files.readAllBytes(Path.of(file))));
    } catch (IOException | InvalidPathException unreadable) {
      // Never quote VAULT_CLIENT_KEY, which may hold the key itself in any encoding.
      String problem =
          variable.equals("VAULT_CLIENT_KEY")
              ? "doesn't name a readable file"
              : "is %s, which can't be read".formatted(SecretLookalikes.quote(file));
      environment.problems().add(variable, problem + ". Set it to the path of a PEM file");
      return Optional.empty();
    }
  }

  private static Optional<String> readPemFolder(Environment environment, String folder) {
    try (Stream<Path> files = Files.walk(Path.of(folder))) {
      return Optional.of(
          files
              .filter(Files::isRegularFile)
              .flatMap(file -> readPem(environment, "VAULT_CAPATH", file.toString()).stream())
              .collect(Collectors.joining("\n")));
    } catch (IOException | UncheckedIOException | InvalidPathException unreadable) {
      environment.refuse(
          "VAULT_CAPATH", ", which can't be read. Set it to a directory of PEM files");
      return Optional.empty();
    }
  }
}
