package vaultsnapshot.core.secret;

import static vaultsnapshot.core.secret.SecretKeyNames.normalize;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.config.ClientCertificate;
import vaultsnapshot.core.config.GatewayHeaders;
import vaultsnapshot.core.config.HostPattern;
import vaultsnapshot.core.config.IgnoredSettings;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;

/**
 * Parses the JSON of a cluster's Secrets Manager secret. If a value is missing or invalid, the
 * reader records a problem and continues with an empty value, so that it finds all problems.
 */
final class ClusterSecretReader {

  private static final String HEADER_VALUE_PATTERN = "[!-~]+";

  /** Older secrets may still have these keys, which are ignored. VAULT_ADDR sets the address. */
  private static final Set<String> OBSOLETE_KEYS = Set.of("address", "namespace");

  private static final Set<String> ARRAY_VALUED_KEYS =
      Set.of(normalize("allowed_hosts"), normalize("ca_cert"));

  /** The values by normalized key, because users also write role_id as roleId or ROLE_ID. */
  private final JsonObject json = new JsonObject();

  /** The keys that haven't been read yet: from the normalized key to the user's spelling. */
  private final Map<String, String> unreadKeys = new LinkedHashMap<>();

  private final UnaryOperator<String> displayNameOf;
  private final InputProblems problems;
  private final Set<String> requestedKeys = new TreeSet<>();
  private final Set<String> blankKeys = new HashSet<>();

  private ClusterSecretReader(UnaryOperator<String> displayNameOf, InputProblems problems) {
    this.displayNameOf = displayNameOf;
    this.problems = problems;
  }

  /** Parses the secret's JSON. Use the result only if {@code problems} is empty. */
  static ClusterSecret read(
      String text, UnaryOperator<String> displayNameOf, InputProblems problems) {
    Optional<JsonObject> json = Json.parseHandWritten(text);
    if (json.isEmpty()) {
      problems.add(
          "The Secrets Manager secret",
          JsonSyntax.findErrorPosition(text)
                  .map("has a JSON syntax error near "::concat)
                  .orElse("isn't a JSON object, or has a duplicate key")
              + ". Use a value such as {\"role_id\": \"...\", \"secret_id\": \"...\"}. Store it from a file, because some shells strip the quotes");
    }
    ClusterSecretReader reader = new ClusterSecretReader(displayNameOf, problems);
    json.ifPresent(object -> object.entrySet().forEach(reader::addMember));
    return json.isEmpty()
        ? reader.readSecretWithLogin(new Login.Token(new Secret("")))
        : reader.readSecret();
  }

  /**
   * Stores one member of the secret's JSON under its normalized key. Null and blank values count as
   * absent, because Terraform writes them for unset values.
   */
  private void addMember(Map.Entry<String, JsonElement> member) {
    String key = normalize(member.getKey());
    JsonElement value = member.getValue();
    if (value.isJsonPrimitive()) {
      value = new JsonPrimitive(value.getAsString());
    } else if (value.isJsonObject() && key.equals("headers")) {
      value = new JsonPrimitive(value.toString());
    } else if (value.isJsonArray() && ARRAY_VALUED_KEYS.contains(key)) {
      value =
          new JsonPrimitive(
              value.getAsJsonArray().asList().stream()
                  .map(item -> item.isJsonPrimitive() ? item.getAsString() : item.toString())
                  .collect(Collectors.joining(",")));
    }
    if (OBSOLETE_KEYS.contains(member.getKey())) {
      return;
    }
    if (value.isJsonNull() || (value.isJsonPrimitive() && value.getAsString().isBlank())) {
      blankKeys.add(key);
      return;
    }
    if (SecretKeyNames.isKnown(member.getKey()) && json.has(key) && !json.get(key).equals(value)) {
      problems.add(
          safeDisplayName(member.getKey()), "is set twice, with different values. Remove one");
    }
    json.add(key, value);
    unreadKeys.put(key, member.getKey());
  }

  private String safeDisplayName(String key) {
    return SecretKeyNames.isSafeToLog(key) ? displayNameOf.apply(key) : "(hidden)";
  }

  private boolean hasKey(String key) {
    return json.has(normalize(key));
  }

  private ClusterSecret readSecret() {
    String method =
        consumeText("method")
            .map(name -> name.toLowerCase(Locale.ROOT))
            .orElseGet(() -> AuthMethod.infer(this::hasKey).id());
    ClusterSecret secret = readSecretWithLogin(consumeLogin(method));
    List<String> unknownKeyNames = new ArrayList<>();
    for (String key : unreadKeys.values()) {
      if (SecretKeyNames.isCommentKey(key)) {
        continue;
      }
      findKeyProblem(key, method)
          .ifPresentOrElse(
              mistake -> problems.add(safeDisplayName(key), mistake),
              () -> unknownKeyNames.add(safeDisplayName(key)));
    }
    if (!unknownKeyNames.isEmpty()) {
      reportIncompleteLogin(secret.login(), InputProblems.joinFirstTen(unknownKeyNames, ", "));
    }
    return secret;
  }

  private Optional<String> findKeyProblem(String extraKey, String method) {
    if (SecretKeyNames.isKnown(extraKey)) {
      return Optional.of(
          "isn't used by the %s auth method, which reads %s. Remove the key, or set 'method' to an auth method that uses it"
              .formatted(method, String.join(", ", requestedKeys)));
    }
    return SecretKeyNames.knownKeysSimilarTo(extraKey)
        .filter(known -> requestedKeys.contains(known) && !hasKey(known))
        .findFirst()
        .map(known ->
            "looks like a misspelling of "
                + displayNameOf.apply(known)
                + ". Correct the key's name. If the key is for something else, rename or remove it");
  }

  /**
   * Reports a problem if the secret has unknown JSON keys, and one of them could be a misnamed
   * credential. That is possible for an AppRole login without secret_id, and for an AWS login that
   * was chosen only because the secret has no other credentials.
   */
  private void reportIncompleteLogin(Login login, String unknownKeys) {
    String problem = "is missing, and the secret has unknown keys: " + unknownKeys + ". ";
    if (login instanceof Login.AppRole && !hasKey("secret_id")) {
      addProblem(
          "secret_id",
          problem + "Add secret_id, or remove those keys if the AppRole needs no secret ID");
    } else if (login instanceof Login.Aws
        && Stream.of("method", "server_id", "sts_region").noneMatch(this::hasKey)) {
      addProblem(
          "method",
          problem
              + "For IAM authentication, set method to aws. Other auth methods need role_id, username, client_cert, jwt or token");
    }
  }

  private ClusterSecret readSecretWithLogin(Login login) {
    Pem.Bundle caBundle =
        consumeText("ca_cert")
            .map(pem -> Pem.parseCaBundle(displayNameOf.apply("ca_cert"), pem, problems))
            .orElse(Pem.Bundle.EMPTY);
    return new ClusterSecret(
        login,
        caBundle.certificates(),
        new IgnoredSettings(caBundle.skipReasons(), Optional.empty(), List.of()),
        // Drop the dot of a fully qualified name, which neither SNI nor certificates contain.
        consumeText(
                "tls_server_name", "[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?\\.?", "a host name")
            .map(name -> name.replaceFirst("\\.$", "")),
        consumeText("allowed_hosts").stream()
            .flatMap(hosts -> Stream.of(hosts.split(",")))
            .flatMap(host ->
                HostPattern.read(displayNameOf.apply("allowed_hosts"), host.strip(), problems)
                    .stream())
            .toList(),
        consumeClientCertificate(login instanceof Login.Cert),
        consumeText("headers")
            .map(headers -> GatewayHeaders.read(displayNameOf.apply("headers"), headers, problems))
            .orElse(GatewayHeaders.NONE),
        // Keep this argument last, because evaluating the arguments above removes the keys that
        // they read from the map "unused".
        unreadKeys.values().stream().map(this::safeDisplayName).toList());
  }

  private Optional<ClientCertificate> consumeClientCertificate(boolean isRequired) {
    List<X509Certificate> chain =
        consumeText("client_cert")
            .map(
                pem -> Pem.parseCertificateChain(displayNameOf.apply("client_cert"), pem, problems))
            .orElse(List.of());
    Optional<String> key = consumeText("client_key");
    if (!hasKey("client_cert") && key.isEmpty() && !isRequired) {
      return Optional.empty();
    }
    for (String name : List.of("client_cert", "client_key")) {
      if (!hasKey(name)) {
        addProblem(
            name,
            "is missing. A client certificate requires both the certificate and its private key");
      }
    }
    return key.flatMap(pem ->
            Pem.parsePrivateKey(displayNameOf.apply("client_key"), new Secret(pem), problems))
        .filter(_ -> !chain.isEmpty())
        .map(privateKey -> new ClientCertificate(chain, privateKey));
  }

  private Login consumeLogin(String method) {
    String mount = consumeText("mount").orElse(method).replaceFirst("^/?auth/", "");
    Optional<AuthMethod> known = AuthMethod.findByName(method);
    if (known.isEmpty()) {
      addProblem("method", "must be " + AuthMethod.describeChoices());
      unreadKeys.clear();
      return new Login.Token(new Secret(""));
    }
    return switch (known.get()) {
      case TOKEN ->
          new Login.Token(
              new Secret(
                  consumeText("token", HEADER_VALUE_PATTERN, "a token without spaces")
                      .orElseGet(() -> reportMissing("token", method))));
      case APPROLE ->
          new Login.AppRole(
              mount,
              consumeRequiredText("role_id", method),
              consumeText("secret_id").map(Secret::new));
      case USERPASS ->
          new Login.Userpass(
              mount, consumeRequiredText("username", method), consumePassword(method));
      case LDAP ->
          new Login.Ldap(mount, consumeRequiredText("username", method), consumePassword(method));
      case CERT -> new Login.Cert(mount, consumeText("role"));
      case AWS ->
          new Login.Aws(
              mount,
              consumeText("role"),
              consumeText("server_id", HEADER_VALUE_PATTERN, "a string without spaces"),
              consumeText(
                  "sts_region", "[a-z]{2,4}(-[a-z]+)+-[0-9]{1,2}", "a Region such as eu-west-1"),
              blankCredentialKeys());
      case JWT ->
          new Login.Jwt(mount, consumeText("role"), new Secret(consumeRequiredText("jwt", method)));
    };
  }

  /** Returns the credentials that are blank, unless another key shows that aws is intended. */
  private List<String> blankCredentialKeys() {
    if (hasKey("method") || AuthMethod.AWS.keys().anyMatch(this::hasKey)) {
      return List.of();
    }
    return AuthMethod.selectingKeys().filter(key -> blankKeys.contains(normalize(key))).toList();
  }

  /**
   * Returns the password with its leading and trailing spaces, which may be part of it. Removes
   * trailing line breaks, which come from files and command output.
   */
  private Secret consumePassword(String method) {
    consumeRequiredText("password", method);
    return new Secret(Json.text(json, "password").orElse("").replaceFirst("[\\r\\n]+$", ""));
  }

  private String consumeRequiredText(String key, String method) {
    return consumeText(key).orElseGet(() -> reportMissing(key, method));
  }

  private String reportMissing(String key, String method) {
    if (!hasKey(key)) {
      addProblem(key, "is missing. The " + method + " auth method requires it");
    }
    return "";
  }

  private Optional<String> consumeText(String key, String pattern, String expectedForm) {
    Optional<String> text = consumeText(key);
    if (text.isPresent() && !text.get().matches(pattern)) {
      addProblem(key, "must be " + expectedForm);
      return Optional.empty();
    }
    return text;
  }

  private Optional<String> consumeText(String key) {
    requestedKeys.add(key);
    unreadKeys.remove(normalize(key));
    Optional<String> text = Json.text(json, normalize(key)).map(String::strip);
    if (hasKey(key) && text.isEmpty()) {
      addProblem(key, "must be a string");
    }
    return text;
  }

  private void addProblem(String key, String description) {
    problems.add(displayNameOf.apply(key), description);
  }
}
