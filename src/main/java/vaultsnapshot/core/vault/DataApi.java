package vaultsnapshot.core.vault;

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
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.http.RequestSender;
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
 * <p>Each call has its own time limit, because thousands of them can take hours.
 *
 * @param namespace the namespace of all paths; empty for the root namespace
 */
public record DataApi(
    RequestSender sender, URI node, VaultToken token, String namespace, Duration timeout) {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final Pattern NON_ASCII = Pattern.compile("\\P{ASCII}+");

  DataApi(RequestSender sender, URI node, VaultToken token, String namespace) {
    this(sender, node, token, namespace, TIMEOUT);
  }

  /** Returns a copy for another namespace. */
  public DataApi in(String other) {
    return new DataApi(sender, node, token, other, timeout);
  }

  /** Returns the last arguments of a {@code vault} command for this path, with the namespace. */
  public String arguments(String path) {
    return (namespace.isEmpty() ? "" : "-namespace=" + Printable.shellWord(namespace) + " ")
        + Printable.shellWord(path);
  }

  /** Returns how many calls may be in flight at once. Further ones wait. */
  public int parallelism() {
    return sender.transport().parallelism();
  }

  /** Returns a copy with another timeout for each call. */
  public DataApi within(Duration limit) {
    return new DataApi(sender, node, token, namespace, limit);
  }

  /** Returns the response's {@code data}, or empty if Vault says that the path has no data. */
  public Optional<JsonObject> read(String path) throws VaultException, InterruptedException {
    return read(request(VaultOperation.READ_SECRET, path, ""));
  }

  /**
   * Returns whether the server is OpenBao. OpenBao's versions start at 2, and its health response
   * has no {@code enterprise} field.
   */
  public boolean isOpenBao() throws VaultException, InterruptedException {
    VaultRequest request = VaultRequest.of(VaultOperation.PRODUCT);
    // Ignore the HTTP status, which only reports the node's state, such as 474 for a standby that
    // has missed a heartbeat.
    JsonObject health =
        send(request)
            .json()
            .filter(json -> json.has("initialized"))
            .orElseThrow(() -> VaultOperation.HEALTH.missing(node, "health status"));
    return !health.has("enterprise") && !Json.text(health, "version").orElse("").startsWith("1.");
  }

  /** Returns the path's data, or an empty object if it has none or the token may not read it. */
  public JsonObject readIfAllowed(String path) throws IOException, InterruptedException {
    return Task.unlessRefused(() -> read(path).orElse(Json.of())).orElse(Json.of());
  }

  /** Fails if the node doesn't serve requests at all. A missing permission is no failure. */
  public void ping() throws IOException, InterruptedException {
    readIfAllowed("auth/token/lookup-self");
  }

  /** Looks up the token, or returns {@link TokenStatus#UNKNOWN} if Vault refuses that. */
  public TokenStatus ownToken() throws IOException, InterruptedException {
    return TokenStatus.read(readIfAllowed("auth/token/lookup-self"));
  }

  /** Returns the keys of a LIST request, or an empty list if the path has none. */
  public List<String> list(String path) throws VaultException, InterruptedException {
    return read(request(VaultOperation.READ_SECRET, path, "?list=true"))
        .map(data -> Json.texts(data, "keys"))
        .orElse(List.of());
  }

  /** Returns false if the token may not read the path, and fails after any other error. */
  public boolean tryToRead(String path) throws VaultException, InterruptedException {
    VaultResponse response = send(request(VaultOperation.READ_SECRET, path, ""));
    if (response.status() == 403) {
      return false;
    }
    if (response.status() != 200 && !response.isNotFound()) {
      throw response.failure("");
    }
    return true;
  }

  /** Like {@link #read}, but returns the raw response, whatever its status. */
  public VaultResponse answerTo(String path) throws VaultException, InterruptedException {
    return send(request(VaultOperation.READ_SECRET, path, ""));
  }

  /** Fails unless the secrets engine or auth method at this path returns its help. */
  public void requireHelp(String mount) throws VaultException, InterruptedException {
    VaultResponse response = send(request(VaultOperation.READ_SECRET, mount, "?help=1"));
    if (response.status() != 200) {
      throw response.failure("");
    }
  }

  /** Like {@link #read}, for a specific version of the secret or other item. */
  public Optional<JsonObject> read(String path, String version)
      throws VaultException, InterruptedException {
    return read(
        request(
            VaultOperation.READ_SECRET,
            path,
            "?version=" + URLEncoder.encode(version, StandardCharsets.UTF_8)));
  }

  /** Returns the paths of all namespaces below this one, each with a slash. Only for OpenBao. */
  public List<String> namespaces() throws VaultException, InterruptedException {
    try {
      return read(request(VaultOperation.READ_SECRET, "sys/namespaces", "?scan=true"))
          .map(data -> Json.texts(data, "keys"))
          .orElse(List.of());
    } catch (VaultException refused) {
      // Fall back to LIST, because many admin policies predate the "scan" capability.
      return listNamespaces("");
    }
  }

  private List<String> listNamespaces(String parent) throws VaultException, InterruptedException {
    List<String> all = new ArrayList<>();
    for (String child : list(parent + "sys/namespaces")) {
      all.add(parent + child);
      all.addAll(listNamespaces(parent + child));
    }
    return all;
  }

  private Optional<JsonObject> read(VaultRequest request)
      throws VaultException, InterruptedException {
    VaultResponse response = send(request);
    return response.isNotFound()
        ? Optional.empty()
        : Optional.of(requireSuccess(response).requireData());
  }

  /** Writes settings, which aren't secret. */
  public JsonObject write(String path, JsonObject body)
      throws VaultException, InterruptedException {
    return write(path, body, Json.of());
  }

  /**
   * Writes data, and returns the response's {@code data}, if there is any.
   *
   * @param data the part of {@code body} whose values no error message may contain
   */
  public JsonObject write(String path, JsonObject body, JsonObject data)
      throws VaultException, InterruptedException {
    List<Secret> secrets = new ArrayList<>();
    addValues(data, secrets);
    VaultRequest request =
        request(VaultOperation.WRITE_SECRET, path, "")
            .withBody(body, secrets.toArray(Secret[]::new));
    VaultResponse response = requireSuccess(send(request));
    AcceptedWrites.add();
    return response.json().flatMap(json -> Json.object(json, "data")).orElseGet(JsonObject::new);
  }

  /** Deletes a path. Vault also reports success if it doesn't exist. */
  public void delete(String path) throws VaultException, InterruptedException {
    requireSuccess(send(request(VaultOperation.DELETE, path, "")));
    AcceptedWrites.add();
  }

  private VaultResponse send(VaultRequest request) throws VaultException, InterruptedException {
    return sender.until(Instant.now().plus(timeout)).send(node, request);
  }

  private static void addValues(JsonElement data, List<Secret> values) {
    switch (data) {
      case JsonObject object -> object.asMap().values().forEach(value -> addValues(value, values));
      case JsonArray array -> array.forEach(value -> addValues(value, values));
      case JsonPrimitive value when !value.isBoolean() ->
          values.add(new Secret(value.getAsString()));
      default -> {
        // true, false and null aren't secret.
      }
    }
  }

  private VaultRequest request(VaultOperation operation, String path, String query) {
    String root = namespace.isEmpty() ? "" : namespace + "/";
    try {
      // URI.toASCIIString() normalizes letters such as u + \u0308, which makes another path.
      String encoded =
          NON_ASCII
              .matcher(new URI(null, null, "/v1/" + root + path, null).getRawPath())
              .replaceAll(letters -> URLEncoder.encode(letters.group(), StandardCharsets.UTF_8));
      return VaultRequest.of(operation, encoded + query).withToken(token.value());
    } catch (URISyntaxException invalid) {
      throw new IllegalArgumentException(invalid);
    }
  }

  private static VaultResponse requireSuccess(VaultResponse response) throws VaultException {
    if (response.status() == 403) {
      throw response.failure(
          response.body().contains("invalid token")
              ? VaultErrorHints.INVALID_TOKEN
              : "If your token has expired, run 'vault login'. Otherwise, check that its policy allows this request. Recovering an item requires read and write access to it, and for a KV v2 secret, read access to its metadata. Vault also returns 403 for a mount that doesn't exist, so check the path with 'vault secrets list'");
    }
    if (response.status() == 404) {
      throw response.failure("Check the path, and that 'vault secrets list' shows its engine");
    }
    return response.requireSuccess();
  }
}
