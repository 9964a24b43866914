package vaultsnapshot.support.servers.vault;

import com.google.gson.JsonObject;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.Waiting;

/**
 * Administers an OpenBao node over its HTTP API. Paths don't include {@code /v1/}.
 *
 * <p>All methods except {@link #call} and {@link #statusOf} throw if the status isn't 2xx.
 */
public final class BaoApi {
  /** Sealing waits until running snapshot downloads end. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

  /** A frozen node never answers. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

  private final URI address;
  private final HttpClient client;
  private final Optional<String> token;
  private final Duration timeout;
  private final Optional<String> wrapTtl;

  private BaoApi(URI address, HttpClient client, Optional<String> token, Duration timeout) {
    this(address, client, token, timeout, Optional.empty());
  }

  private BaoApi(
      URI address,
      HttpClient client,
      Optional<String> token,
      Duration timeout,
      Optional<String> wrapTtl) {
    this.wrapTtl = wrapTtl;
    this.address = address;
    this.client = client;
    this.token = token;
    this.timeout = timeout;
  }

  public static BaoApi at(URI address, SSLContext tls) {
    return at(address, HttpClient.newBuilder().sslContext(tls));
  }

  /** Returns a client for a server without TLS. */
  public static BaoApi withoutTls(URI address) {
    return at(address, HttpClient.newBuilder());
  }

  private static BaoApi at(URI address, HttpClient.Builder client) {
    return new BaoApi(
        address,
        // Handing each step of a request to another thread costs more than the step.
        client
            .version(HttpClient.Version.HTTP_1_1)
            .executor(Runnable::run)
            .connectTimeout(Duration.ofSeconds(5))
            .build(),
        Optional.empty(),
        REQUEST_TIMEOUT);
  }

  /** Returns the same client for another server, such as a load balancer. */
  public BaoApi through(URI other) {
    return new BaoApi(other, client, token, timeout);
  }

  /** Returns a client for the same node that sends a token. */
  public BaoApi withToken(String newToken) {
    return new BaoApi(address, client, Optional.of(newToken), timeout);
  }

  /**
   * Returns the same client at another address, which the rate limits count separately.
   *
   * @param number chooses one of the loopback addresses that Linux has, from 2 to 65,000
   */
  public BaoApi fromAddress(int number) {
    InetAddress source = InetAddress.ofLiteral("127.0.%d.%d".formatted(number / 250, number % 250));
    HttpClient.Builder other =
        HttpClient.newBuilder().sslContext(client.sslContext()).localAddress(source);
    return new BaoApi(address, at(address, other).client, token, timeout);
  }

  /** Returns the token that wraps the answer to a POST request, as with {@code -wrap-ttl}. */
  public String wrapped(String path, JsonObject body) {
    BaoApi wrapping = new BaoApi(address, client, token, timeout, Optional.of("5m"));
    return wrapping.post(path, body).body().getAsJsonObject("wrap_info").get("token").getAsString();
  }

  /** Creates a child token with this policy and {@code default}. */
  public String createTokenWithPolicy(String policy) {
    return createToken(Json.of("policies", List.of(policy)));
  }

  /** Creates a child token. */
  public String createToken(JsonObject settings) {
    return post("auth/token/create", settings).token();
  }

  /** Sends a GET request. */
  public BaoAnswer get(String path) {
    return checked("GET", path, Optional.empty());
  }

  /** Returns the keys under a path, or an empty list if the path doesn't exist. */
  public List<String> list(String path) {
    BaoAnswer answer = call("LIST", path, Optional.empty());
    return answer.status() == 404
        ? List.of()
        : BaoAnswer.strings(checked("LIST", path, answer).data().getAsJsonArray("keys"));
  }

  /** Sends a POST request. */
  public BaoAnswer post(String path, JsonObject body) {
    return checked("POST", path, Optional.of(body));
  }

  /** Sends a POST request with an empty JSON object. */
  public BaoAnswer post(String path) {
    return post(path, new JsonObject());
  }

  /** Sends a PUT request. */
  public BaoAnswer put(String path, JsonObject body) {
    return checked("PUT", path, Optional.of(body));
  }

  /** Sends a JSON merge patch. */
  public BaoAnswer patch(String path, JsonObject body) {
    return checked("PATCH", path, Optional.of(body));
  }

  /** Sends a DELETE request. */
  public BaoAnswer delete(String path) {
    return checked("DELETE", path, Optional.empty());
  }

  /**
   * Sends a request and returns the answer, whatever its status is.
   *
   * @throws TestServerException if the node doesn't answer
   */
  public BaoAnswer call(String method, String path, Optional<JsonObject> body) {
    return send(
        method,
        path,
        body.map(json -> HttpRequest.BodyPublishers.ofString(json.toString()))
            .orElseGet(HttpRequest.BodyPublishers::noBody));
  }

  /** Returns whether the node answers a health check with 200, within 3 seconds. */
  public boolean isHealthy(String query) {
    BaoApi probe = new BaoApi(address, client, token, PROBE_TIMEOUT);
    return probe.statusOf("sys/health" + query).equals(Optional.of(200));
  }

  /** Returns the status of a GET request, or nothing if the node doesn't answer. */
  public Optional<Integer> statusOf(String path) {
    try {
      return Optional.of(call("GET", path, Optional.empty()).status());
    } catch (TestServerException unreachable) {
      return Optional.empty();
    }
  }

  /** Waits until a GET request for the path gets this status. */
  public void awaitStatus(String path, int status) {
    Waiting.until(
        "%d from %s/v1/%s".formatted(status, address, path),
        REQUEST_TIMEOUT,
        () -> statusOf(path).equals(Optional.of(status)));
  }

  /** Sends a GET request whose answer has no end. The caller closes it. */
  public InputStream open(String path) {
    return send(
            "GET",
            path,
            HttpRequest.BodyPublishers.noBody(),
            HttpResponse.BodyHandlers.ofInputStream())
        .body();
  }

  /** Downloads a snapshot of the cluster into a file. */
  public Path snapshot(Path file) {
    String path = "sys/storage/raft/snapshot";
    HttpResponse<Path> response =
        send(
            "GET",
            path,
            HttpRequest.BodyPublishers.noBody(),
            HttpResponse.BodyHandlers.ofFile(file));
    checked("GET", path, new BaoAnswer(response.statusCode(), new JsonObject()));
    return file;
  }

  /**
   * Restores a snapshot.
   *
   * @param force whether to accept a snapshot of another cluster
   */
  public BaoAnswer restore(Path file, boolean force) {
    String path = "sys/storage/raft/snapshot" + (force ? "-force" : "");
    try {
      return checked("POST", path, send("POST", path, HttpRequest.BodyPublishers.ofFile(file)));
    } catch (FileNotFoundException missing) {
      throw new UncheckedIOException(missing);
    }
  }

  private BaoAnswer checked(String method, String path, Optional<JsonObject> body) {
    BaoAnswer answer = call(method, path, body);
    // A static role's rotation can collide with the engine's own pass over its rotation queue.
    if (path.contains("/rotate-role/") && answer.body().toString().contains("duplicate item")) {
      answer = call(method, path, body);
    }
    return checked(method, path, answer);
  }

  private BaoAnswer checked(String method, String path, BaoAnswer answer) {
    if (!answer.isSuccess()) {
      throw new TestServerException(
          "%s %s/v1/%s failed: %d %s"
              .formatted(method, address, path, answer.status(), answer.body()));
    }
    return answer;
  }

  private BaoAnswer send(String method, String path, HttpRequest.BodyPublisher body) {
    HttpResponse<String> response = send(method, path, body, HttpResponse.BodyHandlers.ofString());
    return new BaoAnswer(
        response.statusCode(), Json.parseObject(response.body()).orElseGet(JsonObject::new));
  }

  private <T> HttpResponse<T> send(
      String method,
      String path,
      HttpRequest.BodyPublisher body,
      HttpResponse.BodyHandler<T> handler) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address.resolve("/v1/" + path))
            .timeout(timeout)
            .method(method, body);
    token.ifPresent(value -> request.header("X-Vault-Token", value));
    if (method.equals("PATCH")) {
      request.header("Content-Type", "application/merge-patch+json");
    }
    wrapTtl.ifPresent(value -> request.header("X-Vault-Wrap-TTL", value));
    try {
      return client.send(request.build(), handler);
    } catch (IOException failure) {
      throw new TestServerException(
          "%s %s/v1/%s got no answer: %s".formatted(method, address, path, failure), failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new TestServerException("Interrupted while calling " + address, interrupted);
    }
  }
}
