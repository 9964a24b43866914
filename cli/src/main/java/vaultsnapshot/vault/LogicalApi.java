package vaultsnapshot.vault;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.ActiveNodePin;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.RequestThrottle;
import vaultsnapshot.core.vault.http.VaultErrorHints;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.core.vault.login.VaultToken;

/**
 * Reads and writes secrets, keys, policies and other data with the user's token. Paths are API
 * paths without {@code /v1/}.
 *
 * <p>Each call has its own timeout instead of the client's deadline, because a recovery with
 * thousands of calls can take hours. Several threads may share one instance.
 *
 * @param namespace the Vault namespace to which all paths are relative, without a trailing slash;
 *     empty for the root namespace
 */
public record LogicalApi(
    RequestSender sender,
    URI node,
    VaultToken token,
    String namespace,
    Duration timeout,
    Map<String, String> headers) {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

  private static final Pattern NON_ASCII = Pattern.compile("\\P{ASCII}+");

  /** Returns the API at the session's active node, with the session's token. */
  public static LogicalApi of(VaultSession session, String namespace) {
    RequestSender sender = session.client().sender();
    URI node = session.node().address();
    return new LogicalApi(sender, node, session.token(), namespace, DEFAULT_TIMEOUT, Map.of());
  }

  /** Returns the API at the client's first configured address. */
  public static LogicalApi of(VaultClient vault, Secret token, String namespace) {
    return of(vault, vault.addresses().getFirst(), token, namespace);
  }

  /** Returns the API at {@code address}, which must be trusted. */
  public static LogicalApi of(VaultClient vault, URI address, Secret token, String namespace) {
    return new LogicalApi(
        vault.sender(), address, VaultToken.fromUser(token), namespace, DEFAULT_TIMEOUT, Map.of());
  }

  public LogicalApi inNamespace(String newNamespace) {
    return new LogicalApi(sender, node, token, newNamespace, timeout, headers);
  }

  /**
   * Returns the shell-quoted arguments that address this path in a suggested {@code vault} command,
   * such as {@code -namespace=team secret/app}. The option is omitted in the root namespace.
   */
  public String vaultCliArguments(String path) {
    return (namespace.isEmpty() ? "" : "-namespace=" + TerminalText.shellQuote(namespace) + " ")
        + TerminalText.shellQuote(path);
  }

  /** Returns how many requests may be in flight at once. Further requests wait for their turn. */
  public int parallelism() {
    return ConcurrencyLimit.of(sender).parallelism();
  }

  /** Affects all clients of this run. The prefix includes its namespace. */
  public void stopOverlappingUnder(String fullPathPrefix) {
    ConcurrencyLimit.of(sender).stopOverlappingUnder(fullPathPrefix);
  }

  /** Returns a copy whose requests never wait for their turn, whatever the parallelism is. */
  public LogicalApi withoutThrottle() {
    RequestSender unthrottled = sender.withThrottle(RequestThrottle.NONE);
    return new LogicalApi(unthrottled, node, token, namespace, timeout, headers);
  }

  public LogicalApi withTimeout(Duration newTimeout) {
    return new LogicalApi(sender, node, token, namespace, newTimeout, headers);
  }

  /**
   * Makes standbys forward each request, so that its response is current. OpenBao's standbys serve
   * reads from their own data, which can lag. From 2.7, they forward a request that asks for a Raft
   * index which they haven't reached. Older versions ignore these headers, but Vault refuses them.
   */
  public LogicalApi servedByActiveNode(String clusterId) {
    JsonObject futureIndex = Json.of("cluster", clusterId, "value", Long.toString(Long.MAX_VALUE));
    String index =
        Base64.getEncoder().encodeToString(futureIndex.toString().getBytes(StandardCharsets.UTF_8));
    Map<String, String> forwarding =
        Map.of("X-Vault-Index", index, "X-Vault-Inconsistent", "forward-active-node");
    return new LogicalApi(sender, node, token, namespace, timeout, forwarding);
  }

  /**
   * Sends each request to the active node itself, for servers whose standbys don't forward reads.
   * The address may be a load balancer's, so each new connection is checked first.
   */
  public LogicalApi sentToActiveNode(URI address) {
    RequestSender pinned = sender.withPin(Optional.of(ActiveNodePin.toAnyActiveNode()));
    return new LogicalApi(pinned, address, token, namespace, timeout, headers);
  }

  /** Returns the response's {@code data}, or empty if Vault reports that the path has none. */
  public Optional<JsonObject> read(String path) throws VaultException, InterruptedException {
    return readData(path, /* query= */ "");
  }

  /** OpenBao's versions start at 2, and its health response has no {@code enterprise} field. */
  public boolean isOpenBao() throws VaultException, InterruptedException {
    JsonObject health = readHealth();
    return !health.has("enterprise") && !Json.text(health, "version").orElse("").startsWith("1.");
  }

  /** Returns the server's version, or an empty string if the listener hides it. */
  public String readServerVersion() throws VaultException, InterruptedException {
    return Json.text(readHealth(), "version").orElse("");
  }

  private JsonObject readHealth() throws VaultException, InterruptedException {
    // Ignore the HTTP status. It only reports the node's state, such as 474 for a standby that has
    // missed a heartbeat, and the body has the version in either case.
    return send(VaultRequest.of(CliOperations.READ_VERSION))
        .json()
        .filter(json -> json.has("initialized"))
        .orElseThrow(() -> VaultOperation.HEALTH.missingContentError(node, "health status"));
  }

  /**
   * Returns the path's data, or an empty object if the path has no data or the read fails
   * permanently, for example with 403. Transient failures are thrown.
   */
  public JsonObject readOrEmpty(String path) throws IOException, InterruptedException {
    return IoSupplier.emptyOnPermanentFailure(() -> read(path).orElse(Json.of())).orElse(Json.of());
  }

  /** Throws only transient failures, such as a connection error or a sealed node. */
  public void requireReachable() throws IOException, InterruptedException {
    readOrEmpty("auth/token/lookup-self");
  }

  /** Looks up this token. Returns {@link TokenStatus#UNKNOWN} if Vault refuses the lookup. */
  public TokenStatus lookUpToken() throws IOException, InterruptedException {
    return TokenStatus.fromJson(readOrEmpty("auth/token/lookup-self"));
  }

  /** Sends a LIST request. Returns an empty list if nothing is under the path. */
  public List<String> list(String path) throws VaultException, InterruptedException {
    return readKeys(path, "?list=true");
  }

  /** Tests it with a read. Returns false after a 403, and true even if the path has no data. */
  public boolean isReadAllowed(String path) throws VaultException, InterruptedException {
    VaultResponse response = readResponse(path);
    if (response.status() == 403) {
      return false;
    }
    if (response.status() != 200 && !response.isNotFound()) {
      throw response.toException("");
    }
    return true;
  }

  /** Returns the response whatever its status. */
  public VaultResponse readResponse(String path) throws VaultException, InterruptedException {
    return send(request(CliOperations.READ_SECRET, path, ""));
  }

  /** Tests that the backend of a secrets engine or auth method works, by requesting its help. */
  public void requireMountResponds(String mount) throws VaultException, InterruptedException {
    VaultResponse response = send(request(CliOperations.READ_SECRET, mount, "?help=1"));
    if (response.status() != 200) {
      throw response.toException("");
    }
  }

  /** Like {@link #read(String)}, for one version of a KV v2 secret or another versioned item. */
  public Optional<JsonObject> readVersion(String path, String version)
      throws VaultException, InterruptedException {
    return readData(path, "?version=" + URLEncoder.encode(version, StandardCharsets.UTF_8));
  }

  /**
   * Returns the relative paths of all namespaces below this object's namespace, at any depth, each
   * with a trailing slash. Call this only for OpenBao.
   */
  public List<String> listNamespaces() throws VaultException, InterruptedException {
    try {
      return readKeys("sys/namespaces", "?scan=true");
    } catch (VaultException refused) {
      // Fall back to LIST, because many admin policies predate the "scan" capability.
      return listNamespaces("");
    }
  }

  private List<String> listNamespaces(String parent) throws VaultException, InterruptedException {
    List<String> namespaces = new ArrayList<>();
    for (String child : list(parent + "sys/namespaces")) {
      namespaces.add(parent + child);
      namespaces.addAll(listNamespaces(parent + child));
    }
    return namespaces;
  }

  private List<String> readKeys(String path, String query)
      throws VaultException, InterruptedException {
    return readData(path, query).map(json -> Json.textList(json, "keys")).orElse(List.of());
  }

  private Optional<JsonObject> readData(String path, String query)
      throws VaultException, InterruptedException {
    VaultResponse response = send(request(CliOperations.READ_SECRET, path, query));
    return response.isNotFound()
        ? Optional.empty()
        : Optional.of(requireSuccess(response).requireData());
  }

  /**
   * Writes a body that has no secret values, so error messages may quote it. Returns the response's
   * {@code data}, or an empty object.
   */
  public JsonObject write(String path, JsonObject body)
      throws VaultException, InterruptedException {
    return writeRedacting(path, body, Json.of());
  }

  /** Writes a body, and redacts the values in its {@code secretPart} from errors. */
  public JsonObject writeRedacting(String path, JsonObject body, JsonObject secretPart)
      throws VaultException, InterruptedException {
    List<Secret> secrets = new ArrayList<>();
    collectSecrets(secretPart, secrets);
    VaultRequest request =
        request(CliOperations.WRITE_SECRET, path, "")
            .withBody(body, secrets.toArray(Secret[]::new));
    VaultResponse response = sendTrackedWrite(request);
    return response.json().flatMap(json -> Json.object(json, "data")).orElseGet(JsonObject::new);
  }

  /** Deletes a path. Vault also reports success if the path doesn't exist. */
  public void delete(String path) throws VaultException, InterruptedException {
    sendTrackedWrite(request(CliOperations.DELETE, path, ""));
  }

  /** Reports the outcome to this thread's {@link WriteTracker}, if its task has one. */
  private VaultResponse sendTrackedWrite(VaultRequest request)
      throws VaultException, InterruptedException {
    try {
      VaultResponse response = send(request);
      // Search the body, because redacting a short secret can garble the exception's message.
      if (response.status() == 400 && response.body().contains("check-and-set")) {
        WriteTracker.recordCasConflict();
      }
      requireSuccess(response);
      WriteTracker.recordAcceptedWrite();
      return response;
    } catch (VaultException failure) {
      WriteTracker.recordFailedWrite(failure);
      throw failure;
    }
  }

  private VaultResponse send(VaultRequest request) throws VaultException, InterruptedException {
    return sender.withDeadline(Instant.now().plus(timeout)).send(node, request);
  }

  private static void collectSecrets(JsonElement json, List<Secret> values) {
    switch (json) {
      case JsonObject object ->
          object.asMap().values().forEach(value -> collectSecrets(value, values));
      case JsonArray array -> array.forEach(value -> collectSecrets(value, values));
      case JsonPrimitive value when !value.isBoolean() ->
          values.add(new Secret(value.getAsString()));
      default -> {
        // true, false and null aren't secret.
      }
    }
  }

  private VaultRequest request(VaultOperation operation, String path, String query) {
    String namespacePrefix = namespace.isEmpty() ? "" : namespace + "/";
    try {
      // Percent-encode non-ASCII characters here. URI.toASCIIString() would first normalize them,
      // for example "u" and a combining diaeresis into one letter, and so address a different Vault
      // path.
      String encodedPath =
          NON_ASCII
              .matcher(new URI(null, null, "/v1/" + namespacePrefix + path, null).getRawPath())
              .replaceAll(letters -> URLEncoder.encode(letters.group(), StandardCharsets.UTF_8));
      return VaultRequest.of(operation, encodedPath + query)
          .withToken(token.value())
          .withHeaders(headers);
    } catch (URISyntaxException invalid) {
      throw new IllegalArgumentException(invalid);
    }
  }

  private VaultResponse requireSuccess(VaultResponse response) throws VaultException {
    if (response.status() == 503
        && response.body().contains(VaultErrorHints.SEALED_NAMESPACE_ERROR)
        && !namespace.isEmpty()) {
      throw response.toException(
          "Unseal the namespace %s%s with its own keys"
              .formatted(
                  TerminalText.shellQuote(namespace),
                  namespace.contains("/") ? ", or its sealed parent," : ""));
    }
    if (response.status() == 403) {
      throw response.toException(
          response.body().contains("invalid token")
              ? VaultErrorHints.INVALID_TOKEN_ADVICE
              : "If your token has expired, run 'vault login'. Otherwise, check that its policy allows this request. Vault also returns 403 for a mount that doesn't exist, so check the path with 'vault secrets list'");
    }
    if (response.status() == 404) {
      throw response.toException("Check the path, and that 'vault secrets list' shows its engine");
    }
    return response.requireSuccess();
  }
}
