package vaultsnapshot.support.fakes;

import static vaultsnapshot.support.fakes.LoopbackServer.inOrder;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okio.Buffer;

/**
 * A server on loopback that imitates a Vault node. Tests set the response for each path, mostly
 * from {@link RecordedResponses}, and read the requests.
 */
public final class FakeVault implements AutoCloseable {
  public static final String HEALTH = "/v1/sys/health";
  public static final String SEAL_STATUS = "/v1/sys/seal-status";
  public static final String LEADER = "/v1/sys/leader";
  public static final String SNAPSHOT = "/v1/sys/storage/raft/snapshot";
  public static final String CAPABILITIES = "/v1/sys/capabilities-self";
  public static final String REVOKE = "/v1/auth/token/revoke-self";
  public static final String CLUSTER_ID = "1e3305cd-e447-355c-e88c-1b9573f8ca9a";

  /** The token that each login returns. */
  public static final String TOKEN = "hvs.fake-vault-token";

  /** The example from Vault's documentation of {@code /sys/seal-status}. */
  private static final String SEAL_STATUS_EXAMPLE =
      """
      {"type":"shamir","initialized":true,"sealed":false,"t":3,"n":5,"progress":0,"nonce":"",
      "version":"1.21.4","build_date":"2026-03-04T17:40:05Z","migration":false,
      "cluster_name":"vault-cluster-837ca443","cluster_id":"%s","recovery_seal":false,
      "storage_type":"raft"}
      """
          .formatted(CLUSTER_ID);

  private final MockWebServer server;
  private final Map<String, LoopbackServer.Handler> handlers = new ConcurrentHashMap<>();
  private final List<RecordedRequest> requests = new CopyOnWriteArrayList<>();

  private FakeVault(Optional<SSLContext> tls) {
    server =
        LoopbackServer.start(
            tls,
            request -> {
              requests.add(request);
              return handlers
                  .getOrDefault(request.getTarget(), _ -> json(404, "{\"errors\":[]}"))
                  .answer(request);
            });
  }

  /** Starts a node that answers 404 to all requests. */
  public static FakeVault start() {
    return start(SharedCertificates.SERVER);
  }

  public static FakeVault start(SSLContext tls) {
    return new FakeVault(Optional.of(tls));
  }

  public static FakeVault startWithoutTls() {
    return new FakeVault(Optional.empty());
  }

  public static FakeVault startLeader() {
    return start().asLeader();
  }

  public FakeVault asLeader() {
    return answer(HEALTH, RecordedResponses.answer("leader-health"))
        .answer(REVOKE, RecordedResponses.answer("revoke-self"))
        .answer(SEAL_STATUS, json(200, SEAL_STATUS_EXAMPLE))
        .applied(135);
  }

  /** Makes the node a standby, which redirects snapshot requests to {@code leader}. */
  public FakeVault asStandbyOf(URI leader) {
    return answer(HEALTH, RecordedResponses.answer("standby-health"))
        .answer(LEADER, RecordedResponses.answer("standby-leader", leader))
        .answer(SEAL_STATUS, json(200, SEAL_STATUS_EXAMPLE))
        .answer(SNAPSHOT, RecordedResponses.answer("standby-snapshot-307", leader));
  }

  public FakeVault asSealed() {
    return answer(HEALTH, RecordedResponses.answer("sealed-health"))
        .answer(LEADER, RecordedResponses.answer("sealed-leader"));
  }

  /** Gives all requests for the health, seal and leader status the same response. */
  public FakeVault answerStatusRequests(MockResponse response) {
    return answer(HEALTH, response).answer(SEAL_STATUS, response).answer(LEADER, response);
  }

  /** Changes the Raft index that the leader has applied. */
  public FakeVault applied(long index) {
    return answer(LEADER, leader(true, address().toString(), index, index));
  }

  public static MockResponse leader(boolean self, String address, long committed, long applied) {
    return json(
        200,
        """
        {"ha_enabled":true,"is_self":%s,"leader_address":"%s","raft_committed_index":%d,
        "raft_applied_index":%d}
        """
            .formatted(self, address, committed, applied));
  }

  /** Replaces a text in the seal status that the node reports. */
  public FakeVault replaceInSealStatus(String value, String replacement) {
    return answer(SEAL_STATUS, json(200, SEAL_STATUS_EXAMPLE.replace(value, replacement)));
  }

  /** Serves these snapshots to clients with the right token, and repeats the last one. */
  public FakeVault serveSnapshot(byte[]... snapshots) {
    Supplier<MockResponse> archives =
        inOrder(
            Stream.of(snapshots)
                .map(snapshot ->
                    new MockResponse.Builder()
                        .setHeader("Content-Type", "application/gzip")
                        .chunkedBody(new Buffer().write(snapshot), 32 << 10)
                        .build())
                .toArray(MockResponse[]::new));
    return answer(
        SNAPSHOT,
        request ->
            TOKEN.equals(request.getHeaders().get("X-Vault-Token"))
                ? archives.get()
                : error(403, "permission denied"));
  }

  /**
   * Sets the response to logins.
   *
   * @param path the path after {@code auth/}, such as {@code approle/login}
   * @param check returns whether the login succeeds
   * @param error the message for refused logins
   */
  public FakeVault login(String path, Predicate<RecordedRequest> check, String error) {
    return answer(
        "/v1/auth/" + path,
        request ->
            check.test(request) ? RecordedResponses.answer("approle-login") : error(400, error));
  }

  /** Sets the next responses for {@code path}. The node repeats the last one. */
  public FakeVault answer(String path, MockResponse... next) {
    Supplier<MockResponse> responses = inOrder(next);
    return answer(path, _ -> responses.get());
  }

  /** Sets the handler for {@code path}. */
  public FakeVault answer(String path, LoopbackServer.Handler handler) {
    handlers.put(path, handler);
    return this;
  }

  public URI address() {
    return addressAt("127.0.0.1");
  }

  /** Returns the node's address with another name of this machine. */
  public URI addressAt(String host) {
    String scheme = server.url("/").scheme();
    return URI.create(scheme + "://" + host + ":" + server.getPort());
  }

  public List<RecordedRequest> requests() {
    return List.copyOf(requests);
  }

  /** Returns all requests to exactly this path. */
  public List<RecordedRequest> requests(String path) {
    return requests.stream().filter(request -> request.getTarget().equals(path)).toList();
  }

  /** Returns how many times the token of a login was revoked. */
  public int revocations() {
    return (int)
        requests(REVOKE).stream()
            .filter(request -> TOKEN.equals(request.getHeaders().get("X-Vault-Token")))
            .count();
  }

  @Override
  public void close() {
    server.close();
  }

  /** Returns the body of {@code request}, or an empty text. */
  public static String body(RecordedRequest request) {
    return request.getBody() == null ? "" : request.getBody().utf8();
  }

  public static MockResponse json(int status, String body) {
    return text(status, body).newBuilder().setHeader("Content-Type", "application/json").build();
  }

  /** Returns an error in Vault's format. */
  public static MockResponse error(int status, String message) {
    return json(status, "{\"errors\":[\"" + message + "\"]}");
  }

  public static MockResponse redirect(int status, String location) {
    return new MockResponse.Builder().code(status).setHeader("Location", location).build();
  }
}
