package vaultsnapshot.vault;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.IgnoredSettings;
import vaultsnapshot.core.config.ProxySettings;
import vaultsnapshot.core.config.SecretLookalikes;
import vaultsnapshot.core.config.VaultAddressParser;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.files.TextFile;

/**
 * Reads the environment variables that the {@code vault} and {@code bao} CLIs use, such as {@code
 * VAULT_CACERT}. Use the results only if {@code environment.problems()} is empty.
 */
public final class VaultVariables {
  /** Lets {@link ClusterSecret#parse}, which requires credentials, check the other settings. */
  private static final String PLACEHOLDER_TOKEN = "none";

  /** By {@link ClusterSecret} key, the variables in the order of precedence of Vault's client. */
  private static final List<Map.Entry<String, List<String>>> PEM_VARIABLES =
      List.of(
          Map.entry("ca_cert", List.of("VAULT_CACERT", "VAULT_CACERT_BYTES", "VAULT_CAPATH")),
          Map.entry("client_cert", List.of("VAULT_CLIENT_CERT", "VAULT_CLIENT_CERT_BYTES")),
          Map.entry("client_key", List.of("VAULT_CLIENT_KEY", "VAULT_CLIENT_KEY_BYTES")));

  /** The conflict warning compares these and the PEM variables with their BAO_ equivalents. */
  private static final List<String> CONFLICT_CHECKED_VARIABLES =
      List.of(
          "VAULT_ADDR",
          "VAULT_TOKEN",
          "VAULT_NAMESPACE",
          "VAULT_HEADERS",
          "VAULT_TLS_SERVER_NAME",
          "VAULT_PROXY_ADDR",
          "VAULT_HTTP_PROXY");

  /** These affect how {@code vault} and {@code bao} connect, but this CLI ignores them. */
  private static final List<String> IGNORED_VARIABLES =
      List.of(
          "VAULT_SKIP_VERIFY",
          "SSL_CERT_FILE",
          "SSL_CERT_DIR",
          "VAULT_AGENT_ADDR",
          "VAULT_SRV_LOOKUP",
          "VAULT_CLIENT_TIMEOUT",
          "VAULT_MAX_RETRIES",
          "VAULT_RATE_LIMIT",
          "VAULT_DISABLE_REDIRECTS");

  private VaultVariables() {}

  /**
   * Returns the CLI's environment, in which each unset {@code VAULT_} variable takes the value of
   * OpenBao's matching {@code BAO_} variable. The Lambda functions read only {@code VAULT_}
   * variables.
   */
  public static Environment withBaoVariables(Map<String, String> variables) {
    Map<String, String> mergedVariables = new HashMap<>(variables);
    Map<String, String> baoNamesByVaultName = new HashMap<>();
    variables.forEach((name, value) -> {
      // Only BAO_ variables pass this test. Any other would have to be both blank and not blank.
      String vaultName = name.replaceFirst("^BAO_", "VAULT_");
      if (variables.getOrDefault(vaultName, "").isBlank() && !value.isBlank()) {
        mergedVariables.put(vaultName, value);
        baoNamesByVaultName.put(vaultName, name);
      }
    });
    return new Environment(mergedVariables, new InputProblems(baoNamesByVaultName));
  }

  public static Optional<String> addressConflictMessage(Environment environment) {
    String vault = environment.text("VAULT_ADDR").orElse("");
    return environment
        .text("BAO_ADDR")
        .filter(bao -> !parseAddresses(bao).equals(parseAddresses(vault)))
        .map(bao ->
            "VAULT_ADDR and BAO_ADDR are different: %s and %s. Unset the variable that points to the wrong cluster."
                .formatted(withoutSecrets(vault), withoutSecrets(bao)));
  }

  /** Warns of each pair of {@code VAULT_} and {@code BAO_} variables whose values differ. */
  public static Optional<String> baoConflictWarning(Environment environment) {
    String pairs =
        Stream.concat(
                CONFLICT_CHECKED_VARIABLES.stream(),
                PEM_VARIABLES.stream().flatMap(entry -> entry.getValue().stream()))
            .filter(name -> differsFromBao(environment, name))
            .map(name -> name + " and " + baoName(name))
            .collect(Collectors.joining("; "));
    return pairs.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Warning: These variables differ: %s. vault-snapshot prefers VAULT_, but bao prefers BAO_."
                .formatted(pairs));
  }

  /**
   * Returns whether {@code bao} would use another namespace than the CLI. An explicit {@code root}
   * doesn't count, because printed commands and saved revert files override the shell with it.
   */
  public static boolean hasNamespaceConflict(Environment environment) {
    return differsFromBao(environment, "VAULT_NAMESPACE")
        && !environment.text("VAULT_NAMESPACE").equals(Optional.of("root"));
  }

  private static boolean differsFromBao(Environment environment, String name) {
    String vaultValue = environment.text(name).orElse("");
    String bao = environment.text(baoName(name)).orElse(vaultValue);
    return switch (name) {
      case "VAULT_ADDR" -> addressConflictMessage(environment).isPresent();
      case "VAULT_NAMESPACE" -> !namespacePath(vaultValue).equals(namespacePath(bao));
      default -> !vaultValue.equals(bao);
    };
  }

  private static String baoName(String name) {
    return name.replaceFirst("^VAULT_", "BAO_");
  }

  private static String withoutSecrets(String address) {
    // Drop everything up to an @, because it can contain a password.
    String rest = address.replaceAll(".*@", "");
    return SecretLookalikes.mayBeSecret(rest) ? SecretLookalikes.quoteOrHide(rest) : rest;
  }

  /** Returns the valid addresses in a value of {@code VAULT_ADDR}, and ignores the others. */
  public static List<URI> parseAddresses(String text) {
    return VaultAddressParser.read(
        new Environment(Map.of("VAULT_ADDR", text), new InputProblems()));
  }

  /** Returns the token, TLS settings and headers in the form of the backup function's secret. */
  public static ClusterSecret readAsSecret(Environment environment) {
    String token = readToken(environment);
    return readAsSecretWithToken(environment, token.isEmpty() ? PLACEHOLDER_TOKEN : token);
  }

  public static String readToken(Environment environment) {
    return environment.textOrAddProblem("VAULT_TOKEN", "your token, or run 'vault login'");
  }

  /** Returns {@code VAULT_NAMESPACE}, which is empty for the root namespace. */
  public static String namespace(Environment environment) {
    return namespacePath(environment.text("VAULT_NAMESPACE").orElse(""));
  }

  private static String namespacePath(String value) {
    String path = value.replaceAll("^/+|/+$", "");
    return path.equals("root") ? "" : path;
  }

  public static VaultSettings readSettings(Environment environment) {
    ClusterSecret secret = readAsSecretWithToken(environment, PLACEHOLDER_TOKEN);
    List<URI> addresses = VaultAddressParser.read(environment);
    return secret.toVaultSettings(addresses, ProxySettings.readForCli(environment, addresses));
  }

  private static ClusterSecret readAsSecretWithToken(Environment environment, String token) {
    Map<String, String> variablesByKey = new HashMap<>();
    List<String> ignored = new ArrayList<>(definedVariables(environment, IGNORED_VARIABLES));
    JsonObject json =
        Json.of(
            "token", token,
            "headers", environment.text("VAULT_HEADERS"),
            "tls_server_name", environment.text("VAULT_TLS_SERVER_NAME"));
    for (Map.Entry<String, List<String>> entry : PEM_VARIABLES) {
      List<String> defined = definedVariables(environment, entry.getValue());
      if (!defined.isEmpty()) {
        variablesByKey.put(entry.getKey(), defined.getFirst());
        readPem(environment, defined.getFirst())
            .ifPresent(pem -> json.addProperty(entry.getKey(), pem));
        ignored.addAll(defined.subList(1, defined.size()));
      }
    }
    InputProblems problems = environment.problems();
    UnaryOperator<String> displayNameOf =
        key ->
            problems.displayNameOf(
                variablesByKey.getOrDefault(key, "VAULT_" + key.toUpperCase(Locale.ROOT)));
    ClusterSecret secret = ClusterSecret.parse(json.toString(), displayNameOf, problems);
    // An empty file is no error yet, because the JVM's CAs may verify the server.
    Optional<String> emptyCaFile =
        Json.text(json, "ca_cert")
            .filter(String::isBlank)
            .flatMap(_ -> environment.text("VAULT_CACERT"));
    return secret.withIgnoredSettings(
        new IgnoredSettings(
            secret.ignoredSettings().skippedCaCertificates(),
            emptyCaFile,
            ignored.stream().map(problems::displayNameOf).toList()));
  }

  private static List<String> definedVariables(Environment environment, List<String> variables) {
    return variables.stream().filter(name -> environment.text(name).isPresent()).toList();
  }

  private static Optional<String> readPem(Environment environment, String variable) {
    String value = environment.text(variable).orElseThrow();
    if (variable.endsWith("_BYTES")) {
      return Optional.of(value);
    }
    return variable.equals("VAULT_CAPATH")
        ? readPemDirectory(environment, value)
        : readPemFile(environment, variable, value);
  }

  private static Optional<String> readPemFile(
      Environment environment, String variable, String file) {
    try {
      return Optional.of(TextFile.decode(Files.readAllBytes(Path.of(file))));
    } catch (TextFile.EncodingException wrongEncoding) {
      // A directory of certificates can also hold binary files, such as .DS_Store.
      if (!variable.equals("VAULT_CAPATH")) {
        environment.problems().add(variable, Failures.message(wrongEncoding));
      }
      return Optional.empty();
    } catch (IOException | InvalidPathException unreadable) {
      // Never quote VAULT_CLIENT_KEY, which may hold the key itself in any encoding.
      String problem =
          variable.equals("VAULT_CLIENT_KEY")
              ? "doesn't name a readable file"
              : "is %s, which can't be read".formatted(SecretLookalikes.quoteOrHide(file));
      environment.problems().add(variable, problem + ". Set it to the path of a PEM file");
      return Optional.empty();
    }
  }

  private static Optional<String> readPemDirectory(Environment environment, String directory) {
    try (Stream<Path> files = Files.walk(Path.of(directory))) {
      return Optional.of(
          files
              .filter(Files::isRegularFile)
              .flatMap(file -> readPemFile(environment, "VAULT_CAPATH", file.toString()).stream())
              .collect(Collectors.joining("\n")));
    } catch (IOException | UncheckedIOException | InvalidPathException unreadable) {
      environment.addInvalid(
          "VAULT_CAPATH", ", which can't be read. Set it to a directory of PEM files");
      return Optional.empty();
    }
  }
}
