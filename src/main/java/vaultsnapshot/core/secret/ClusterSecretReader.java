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
 *
 * <p>Each {@code consume} method marks its keys as read. The keys that remain once all settings are
 * consumed are the unknown ones.
 */
final class ClusterSecretReader {

  /** Lets the reader continue after a problem that leaves the auth method unknown. */
  private static final Login PLACEHOLDER_LOGIN = new Login.Token(new Secret(""));

  private static final String HEADER_VALUE = "[!-~]+";

  /** Older secrets may still have these keys, which are ignored. VAULT_ADDR sets the address. */
  private static final Set<String> OBSOLETE_KEYS = Set.of("address", "namespace");

  private static final Set<String> ARRAY_VALUED_KEYS =
      Set.of(normalize("allowed_hosts"), normalize("ca_cert"));

  /** The values by normalized key, because users also write role_id as roleId or ROLE_ID. */
  private final JsonObject json = new JsonObject();

  /** The keys that haven't been read yet: from the normalized key to the user's spelling. */
  private final Map<String, String> unreadKeys = new LinkedHashMap<>();

  /** The keys that were looked up, present or not, in their documented spelling. */
  private final Set<String> lookedUpKeys = new TreeSet<>();

  /** The normalized keys whose values are null or blank. */
  private final Set<String> blankKeys = new HashSet<>();

  /** Names a key in errors. The CLI shows its variable instead, such as VAULT_CACERT. */
  private final UnaryOperator<String> displayNameOf;

  private final InputProblems problems;

  private ClusterSecretReader(UnaryOperator<String> displayNameOf, InputProblems problems) {
    this.displayNameOf = displayNameOf;
    this.problems = problems;
  }

  static ClusterSecret read(
      String text, UnaryOperator<String> displayNameOf, InputProblems problems) {
    ClusterSecretReader reader = new ClusterSecretReader(displayNameOf, problems);
    Optional<JsonObject> json = Json.parseHandWritten(text);
    if (json.isEmpty()) {
      problems.add(
          "The Secrets Manager secret",
          JsonSyntax.findErrorPosition(text)
                  .map("has a JSON syntax error near "::concat)
                  .orElse("isn't a JSON object, or has a duplicate key")
              + ". Use a value such as {\"role_id\": \"...\", \"secret_id\": \"...\"}. Store it from a file, because some shells strip the quotes");
      return reader.consumeSettings(PLACEHOLDER_LOGIN);
    }

    json.get().entrySet().forEach(reader::addMember);
    return reader.readSecret();
  }

  /** Null and blank values count as absent, because Terraform writes them for unset values. */
  private void addMember(Map.Entry<String, JsonElement> member) {
    String spelling = member.getKey();
    if (OBSOLETE_KEYS.contains(spelling)) {
      return;
    }

    String normalizedKey = normalize(spelling);
    JsonElement value = flattenToString(normalizedKey, member.getValue());
    if (value.isJsonNull() || (value.isJsonPrimitive() && value.getAsString().isBlank())) {
      blankKeys.add(normalizedKey);
      return;
    }
    if (SecretKeyNames.isKnown(spelling)
        && json.has(normalizedKey)
        && !json.get(normalizedKey).equals(value)) {
      problems.add(safeDisplayName(spelling), "is set twice, with different values. Remove one");
    }
    json.add(normalizedKey, value);
    unreadKeys.put(normalizedKey, spelling);
  }

  private static JsonElement flattenToString(String normalizedKey, JsonElement value) {
    if (value.isJsonPrimitive()) {
      return new JsonPrimitive(value.getAsString());
    } else if (value.isJsonObject() && normalizedKey.equals("headers")) {
      return new JsonPrimitive(value.toString());
    } else if (value.isJsonArray() && ARRAY_VALUED_KEYS.contains(normalizedKey)) {
      return new JsonPrimitive(
          value.getAsJsonArray().asList().stream()
              .map(item -> item.isJsonPrimitive() ? item.getAsString() : item.toString())
              .collect(Collectors.joining(",")));
    }
    return value;
  }

  private String safeDisplayName(String spelling) {
    return SecretKeyNames.isSafeToLog(spelling) ? displayNameOf.apply(spelling) : "(hidden)";
  }

  private boolean hasKey(String key) {
    return json.has(normalize(key));
  }

  private ClusterSecret readSecret() {
    String method =
        consumeText("method")
            .map(name -> name.toLowerCase(Locale.ROOT))
            .orElseGet(() -> AuthMethod.infer(this::hasKey).id());
    ClusterSecret secret = consumeSettings(consumeLogin(method));

    List<String> unknownKeyNames = new ArrayList<>();
    for (String spelling : unreadKeys.values()) {
      if (SecretKeyNames.isCommentKey(spelling)) {
        continue;
      }
      findKeyProblem(spelling, method)
          .ifPresentOrElse(
              mistake -> problems.add(safeDisplayName(spelling), mistake),
              () -> unknownKeyNames.add(safeDisplayName(spelling)));
    }
    if (!unknownKeyNames.isEmpty()) {
      checkMisnamedLogin(secret.login(), InputProblems.joinFirstTen(unknownKeyNames, ", "));
    }
    return secret;
  }

  private Optional<String> findKeyProblem(String extraKey, String method) {
    if (SecretKeyNames.isKnown(extraKey)) {
      return Optional.of(
          "isn't used by the %s auth method, which reads %s. Remove the key, or set 'method' to an auth method that uses it"
              .formatted(method, String.join(", ", lookedUpKeys)));
    }
    return SecretKeyNames.knownKeysSimilarTo(extraKey)
        .filter(known -> lookedUpKeys.contains(known) && !hasKey(known))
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
  private void checkMisnamedLogin(Login login, String unknownKeys) {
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

  private ClusterSecret consumeSettings(Login login) {
    Pem.Bundle caBundle =
        consumeText("ca_cert")
            .map(pem -> Pem.parseCaBundle(displayNameOf.apply("ca_cert"), pem, problems))
            .orElse(Pem.Bundle.EMPTY);
    Optional<String> tlsServerName =
        consumeText(
                "tls_server_name", "[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?\\.?", "a host name")
            // Drop the dot of a fully qualified name, which neither SNI nor certificates contain.
            .map(name -> name.replaceFirst("\\.$", ""));
    List<HostPattern> allowedHosts =
        consumeText("allowed_hosts").stream()
            .flatMap(hosts -> Stream.of(hosts.split(",")))
            .flatMap(host ->
                HostPattern.parse(displayNameOf.apply("allowed_hosts"), host.strip(), problems)
                    .stream())
            .toList();
    Optional<ClientCertificate> clientCertificate =
        consumeClientCertificate(/* isRequired= */ login instanceof Login.Cert);
    GatewayHeaders headers =
        consumeText("headers")
            .map(text -> GatewayHeaders.parse(displayNameOf.apply("headers"), text, problems))
            .orElse(GatewayHeaders.NONE);

    List<String> unknownKeys = unreadKeys.values().stream().map(this::safeDisplayName).toList();
    return new ClusterSecret(
        login,
        caBundle.certificates(),
        new IgnoredSettings(
            caBundle.skipReasons(),
            /* emptyCaFile= */ Optional.empty(),
            /* variableNames= */ List.of()),
        tlsServerName,
        allowedHosts,
        clientCertificate,
        headers,
        unknownKeys);
  }

  private Optional<ClientCertificate> consumeClientCertificate(boolean isRequired) {
    List<X509Certificate> chain =
        consumeText("client_cert")
            .map(
                pem -> Pem.parseCertificateChain(displayNameOf.apply("client_cert"), pem, problems))
            .orElse(List.of());
    Optional<String> privateKeyPem = consumeText("client_key");
    if (!hasKey("client_cert") && privateKeyPem.isEmpty() && !isRequired) {
      return Optional.empty();
    }
    for (String name : List.of("client_cert", "client_key")) {
      if (!hasKey(name)) {
        addProblem(
            name,
            "is missing. A client certificate requires both the certificate and its private key");
      }
    }
    return privateKeyPem
        .flatMap(pem ->
            Pem.parsePrivateKey(displayNameOf.apply("client_key"), new Secret(pem), problems))
        .filter(_ -> !chain.isEmpty())
        .map(privateKey -> new ClientCertificate(chain, privateKey));
  }

  private Login consumeLogin(String method) {
    String mount = consumeText("mount").orElse(method).replaceFirst("^/?auth/", "");
    Optional<AuthMethod> known = AuthMethod.findByName(method);
    if (known.isEmpty()) {
      addProblem("method", "must be " + AuthMethod.describeChoices());
      // Without a valid method, its credentials would all be reported as unused keys.
      unreadKeys.clear();
      return PLACEHOLDER_LOGIN;
    }
    return switch (known.get()) {
      case TOKEN ->
          new Login.Token(
              new Secret(
                  consumeText("token", HEADER_VALUE, "a token without spaces")
                      .orElseGet(() -> reportMissing("token", method))));
      case APPROLE ->
          new Login.AppRole(
              mount, consumeRequired("role_id", method), consumeText("secret_id").map(Secret::new));
      case USERPASS ->
          new Login.Userpass(mount, consumeRequired("username", method), consumePassword(method));
      case LDAP ->
          new Login.Ldap(mount, consumeRequired("username", method), consumePassword(method));
      case CERT -> new Login.Cert(mount, consumeText("role"));
      case AWS ->
          new Login.Aws(
              mount,
              consumeText("role"),
              consumeText("server_id", HEADER_VALUE, "a string without spaces"),
              consumeText(
                  "sts_region", "[a-z]{2,4}(-[a-z]+)+-[0-9]{1,2}", "a Region such as eu-west-1"),
              blankLoginKeys());
      case JWT ->
          new Login.Jwt(mount, consumeText("role"), new Secret(consumeRequired("jwt", method)));
    };
  }

  /** Returns the blank credentials that caused the fallback to aws, for a failed login's error. */
  private List<String> blankLoginKeys() {
    if (hasKey("method") || AuthMethod.AWS.keys().anyMatch(this::hasKey)) {
      return List.of();
    }
    return AuthMethod.inferenceKeys().filter(key -> blankKeys.contains(normalize(key))).toList();
  }

  /** Keeps spaces, which may be part of it, but not the line breaks that end files and output. */
  private Secret consumePassword(String method) {
    consumeRequired("password", method);
    return new Secret(Json.text(json, "password").orElse("").replaceFirst("[\\r\\n]+$", ""));
  }

  private String consumeRequired(String key, String method) {
    return consumeText(key).orElseGet(() -> reportMissing(key, method));
  }

  private String reportMissing(String key, String method) {
    // If the key is present, its value is invalid, which has already been reported.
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
    lookedUpKeys.add(key);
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
