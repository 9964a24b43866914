package vaultsnapshot.support.fakes;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.recovery.cluster.ClusterContents;
import vaultsnapshot.recovery.cluster.PluginCatalog;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.origin.KeyFingerprints;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.vault.VaultVariables;

/**
 * Answers what a restore and a pause ask, in a time that only passes while they wait. It is for the
 * endings that take minutes with real servers, or that those can't be made to produce.
 */
public final class SimulatedCluster implements AutoCloseable {
  private static final String CONFIG = "sys/quotas/config";
  private static final String LIMITS = "sys/quotas/rate-limit";
  private static final String MARK = "cubbyhole/vault-snapshot";

  private final List<HttpServer> nodes = new ArrayList<>();
  private final Set<Integer> sealed = ConcurrentHashMap.newKeySet();
  private final Set<Integer> silent = ConcurrentHashMap.newKeySet();
  private final Map<String, JsonObject> data = new ConcurrentHashMap<>();
  private final Map<String, Function<JsonObject, Optional<JsonObject>>> writeRules =
      new ConcurrentHashMap<>();
  private final Map<String, String> running = new ConcurrentHashMap<>();
  private final AtomicLong index = new AtomicLong();
  private final AtomicInteger restores = new AtomicInteger();
  private final NavigableMap<Instant, Runnable> events = new ConcurrentSkipListMap<>();
  private final VaultClient client;
  private volatile Instant now = Instant.parse("2026-12-01T00:00:00Z");
  private volatile byte[] snapshot = OpenableSnapshots.read("snapshot.snap");
  private volatile String version = "2.7.2";
  private volatile Optional<Function<Instant, Long>> vaultTicks = Optional.empty();
  private volatile int autopilotStatus = 200;
  private volatile int uploadStatus = 200;
  private volatile JsonObject uploadResponse = Json.of();
  private volatile int leader;
  private volatile Duration roundTrip = Duration.ZERO;
  private volatile Duration timePerByte = Duration.ZERO;
  private volatile boolean acceptsConflicts = true;
  private volatile boolean refusesOnConflict = true;
  private volatile Runnable beforeProbe = () -> {};
  private final AtomicInteger activations = new AtomicInteger();
  private volatile boolean auditFails;
  private volatile String deniedRequest = "";
  private volatile String limitedRequest = "";
  private volatile boolean showsRequests = true;
  private volatile Runnable onRestore = this::applySnapshot;
  private volatile Runnable onDownload = () -> {};

  /** Starts the nodes. The first one leads. */
  public SimulatedCluster(int count) {
    for (int i = 0; i < count; i++) {
      nodes.add(start(i));
    }
    data.put(CONFIG, Json.of("rate_limit_exempt_paths", List.of("own/path")));
    data.put("auth/token/lookup-self", Json.of("display_name", "root", "ttl", 0, "num_uses", 0));
    Environment address =
        new Environment(Map.of("VAULT_ADDR", address(0).toString()), new InputProblems());
    client =
        new VaultClient(
            VaultVariables.readSettings(address), Instant.now().plus(Duration.ofMinutes(5)));
  }

  private HttpServer start(int node) {
    try {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
      server.createContext(
          "/v1/",
          exchange -> {
            try (exchange) {
              answer(node, exchange);
            }
          });
      server.start();
      return server;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  public URI address(int node) {
    return URI.create("http://127.0.0.1:" + nodes.get(node).getAddress().getPort());
  }

  public void upgradeTo(String newVersion) {
    version = newVersion;
  }

  /** Turns OpenBao into a Vault whose autopilot ticks at this time, and once in each period. */
  public void becomeVault(Instant tick, Duration period) {
    vaultTicks =
        Optional.of(
            time -> Math.floorDiv(Duration.between(tick, time).toMillis(), period.toMillis()));
  }

  public void refuseAutopilotState(int status) {
    autopilotStatus = status;
  }

  private JsonObject autopilotState() {
    JsonObject node = Json.of("last_contact", vaultTicks.orElseThrow().apply(now));
    return Json.of("data", Json.of("servers", Json.of("node0", node, "node1", node)));
  }

  public VaultSession session() {
    return new VaultSession(
        client,
        new ActiveNode(address(0), "id", version, 0, "shamir", 1, 1),
        VaultToken.fromUser(new Secret("token")));
  }

  public TargetCluster target() throws IOException, InterruptedException {
    Map<String, URI> standbys = new LinkedHashMap<>();
    IntStream.range(1, nodes.size()).forEach(node -> standbys.put("node" + node, address(node)));
    return new TargetCluster(
        session().node(),
        address(0),
        standbys,
        Set.of(),
        List.of("127.0.0.1"),
        new ClusterContents(Map.of(), true, Set.of()),
        new Seal("shamir", "", ByteBuffer.allocate(0)),
        KeyFingerprints.NONE,
        new ServerVersion(vaultTicks.isEmpty(), Optional.empty()),
        Set.of(),
        Map.of(),
        new PluginCatalog(session()));
  }

  /**
   * Returns the simulated time. A pause of 200 ms, as in {@link PollTimer#pollUntil}, lasts a
   * second longer, so that long waits need few requests.
   */
  public PollTimer timer() {
    return new PollTimer(
        () -> now,
        duration -> {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          now = now.plus(duration).plusSeconds(duration.toMillis() == 200 ? 1 : 0);
          while (!events.isEmpty() && !events.firstKey().isAfter(now)) {
            events.pollFirstEntry().getValue().run();
          }
        });
  }

  public void after(Duration delay, Runnable event) {
    events.put(now.plus(delay), event);
  }

  /** Lets each request take simulated time. */
  public void slowDown(Duration perRequest, Duration perUploadedByte) {
    roundTrip = perRequest;
    timePerByte = perUploadedByte;
  }

  public void skip(Duration time) {
    now = now.plus(time);
  }

  /** Replaces what a node does when it has accepted a whole snapshot. */
  public void onRestore(Runnable action) {
    onRestore = action;
  }

  /** Sets the response to a whole snapshot, which a proxy may send whatever the node has done. */
  public void answerUpload(int status, JsonObject response) {
    uploadStatus = status;
    uploadResponse = response;
  }

  public void onDownload(Runnable action) {
    onDownload = action;
  }

  public void applySnapshot() {
    data.remove(MARK);
  }

  /** Returns how many whole snapshots the nodes have accepted. */
  public int restores() {
    return restores.get();
  }

  public void seal(int node) {
    sealed.add(node);
  }

  public void unseal(int node) {
    sealed.remove(node);
  }

  /** Lets only a load balancer answer for the node. */
  public void stop(int node) {
    silent.add(node);
  }

  public void elect(int node) {
    activations.incrementAndGet();
    leader = node;
  }

  /** Returns the stored data by its paths in the API. */
  public Map<String, JsonObject> data() {
    return data;
  }

  /** Returns the paths of the running requests by their IDs. */
  public Map<String, String> running() {
    return running;
  }

  /** Lets each request fail that would be audited. */
  public void failAudit() {
    auditFails = true;
  }

  /** Responds with 403 to the requests that begin with a match, such as {@code GET sys/quotas}. */
  public void deny(String regex) {
    deniedRequest = regex + ".*";
  }

  /** Ends the effects of {@link #deny} and {@link #failAudit}. */
  public void allowAll() {
    auditFails = false;
    deniedRequest = "";
  }

  /** Like {@link #deny}, but answers as a rate limit quota does. */
  public void rateLimit(String regex) {
    limitedRequest = regex;
  }

  public void hideRequests() {
    showsRequests = false;
  }

  /** Refuses a second quota for a path, even if both are written at once. A future server may. */
  public void preventConflictingQuotas() {
    acceptsConflicts = false;
  }

  /** Serves requests despite two global quotas. A future server may. */
  public void ignoreConflictingQuotas() {
    refusesOnConflict = false;
  }

  /** Runs before the server responds to the pause's probe. */
  public void beforeProbe(Runnable action) {
    beforeProbe = action;
  }

  /** The server writes without a request, as for an expiry. */
  public void writeByItself() {
    index.incrementAndGet();
  }

  /** Replaces the snapshot that the nodes send. */
  public void serve(byte[] archive) {
    snapshot = archive;
  }

  /** Decides what is stored when this path is written. Nothing means that Vault refuses it. */
  public void onWrite(String path, Function<JsonObject, Optional<JsonObject>> rule) {
    writeRules.put(path, rule);
  }

  private void answer(int node, HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().substring("/v1/".length());
    boolean get = exchange.getRequestMethod().equals("GET");
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (path.equals("sys/vault-snapshot-probe")) {
      beforeProbe.run();
    }
    if (roundTrip.isPositive()) {
      skip(roundTrip.plus(timePerByte.multipliedBy(body.length)));
    }
    if (silent.contains(node)) {
      send(exchange, 502, Json.of());
    } else if (path.equals("sys/seal-status")) {
      send(
          exchange,
          200,
          Json.of("sealed", sealed.contains(node), "type", "shamir", "cluster_id", "id"));
    } else if (path.equals("sys/unseal")) {
      unseal(node);
      send(exchange, 200, Json.of());
    } else if (sealed.contains(node)) {
      send(exchange, 503, Json.of("initialized", true, "errors", List.of("Vault is sealed")));
    } else if ((exchange.getRequestMethod() + " " + path).matches(deniedRequest)) {
      send(exchange, 403, Json.of("errors", List.of("permission denied")));
    } else if ((exchange.getRequestMethod() + " " + path).matches(limitedRequest)) {
      send(exchange, 429, Json.of("errors", List.of("rate limit quota exceeded")));
    } else if (path.equals("sys/storage/raft/snapshot")) {
      if (get || body.length > 0) {
        transfer(exchange, get);
      } else {
        send(exchange, 400, error());
      }
    } else {
      switch (path) {
        case "sys/health" ->
            send(
                exchange,
                node == leader ? 200 : 429,
                Json.of("initialized", true, "server_time_utc", now.getEpochSecond()));
        case "sys/vault-snapshot-probe" -> {
          boolean isClosed = refusesOnConflict && quotasFor("").size() > 1;
          String error = isClosed ? "conflicting quota definitions detected" : "unsupported path";
          send(exchange, isClosed ? 500 : 404, Json.of("errors", List.of(error)));
        }
        case "sys/leader" ->
            send(
                exchange,
                200,
                Json.of(
                    "is_self",
                    node == leader,
                    "leader_address",
                    address(leader).toString(),
                    "active_time",
                    activations.get(),
                    "raft_applied_index",
                    index.get()));
        case "sys/capabilities-self" ->
            send(
                exchange,
                200,
                Json.of(Json.textList(json(body), "paths").getFirst(), List.of("root")));
        case "sys/in-flight-req" ->
            send(exchange, showsRequests ? 200 : 403, showsRequests ? requests() : error());
        case "sys/storage/raft/autopilot/state" ->
            send(exchange, autopilotStatus, autopilotStatus == 200 ? autopilotState() : error());
        case LIMITS -> send(exchange, 200, Json.of("data", Json.of("keys", limitNames())));
        default -> store(exchange, path, body);
      }
    }
  }

  private void transfer(HttpExchange exchange, boolean download) throws IOException {
    if (!download) {
      restores.incrementAndGet();
      onRestore.run();
      send(exchange, uploadStatus, uploadResponse);
      return;
    }
    index.set(ArchiveVerifier.verify(new ByteArrayInputStream(snapshot)).meta().index());
    onDownload.run();
    exchange.getResponseHeaders().add("Content-Type", "application/gzip");
    exchange.sendResponseHeaders(200, snapshot.length);
    exchange.getResponseBody().write(snapshot);
  }

  private void store(HttpExchange exchange, String path, byte[] body) throws IOException {
    if (auditFails) {
      send(exchange, 500, error());
      return;
    }
    switch (exchange.getRequestMethod()) {
      case "GET" ->
          send(
              exchange,
              data.containsKey(path) ? 200 : 404,
              data.containsKey(path) ? Json.of("data", data.get(path)) : error());
      case "DELETE" -> {
        data.remove(path);
        send(exchange, 200, Json.of());
      }
      default -> {
        Optional<JsonObject> stored = write(path, json(body));
        // The recorded snapshots have a fixed index, which a pause's many quotas would exceed.
        if (!path.startsWith(LIMITS)) {
          writeByItself();
        }
        send(exchange, stored.isPresent() ? 200 : 400, stored.isPresent() ? Json.of() : error());
      }
    }
  }

  private synchronized Optional<JsonObject> write(String path, JsonObject body) {
    boolean conflicts =
        path.startsWith(LIMITS)
            && quotasFor(Json.text(body, "path").orElse("")).stream()
                .anyMatch(other -> !other.equals(path));
    if (conflicts && !acceptsConflicts) {
      return Optional.empty();
    }
    Optional<JsonObject> stored = writeRules.getOrDefault(path, Optional::of).apply(body);
    stored.ifPresent(value -> data.put(path, value));
    return stored;
  }

  private List<String> quotasFor(String limitedPath) {
    return data.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(LIMITS))
        .filter(quota -> Json.text(quota.getValue(), "path").orElse("").equals(limitedPath))
        .map(Map.Entry::getKey)
        .toList();
  }

  private JsonObject requests() {
    JsonObject all =
        Json.of("own", Json.of("request_method", "GET", "request_path", "/v1/sys/in-flight-req"));
    running.forEach(
        (id, path) -> all.add(id, Json.of("request_method", "PUT", "request_path", "/v1/" + path)));
    return all;
  }

  private List<String> limitNames() {
    return data.keySet().stream()
        .filter(path -> path.startsWith(LIMITS))
        .map(path -> path.substring(LIMITS.length() + 1))
        .toList();
  }

  private static JsonObject error() {
    return Json.of("errors", List.of("refused"));
  }

  private static JsonObject json(byte[] body) {
    return Json.parseObject(new String(body, StandardCharsets.UTF_8)).orElseThrow();
  }

  private static void send(HttpExchange exchange, int status, JsonObject body) throws IOException {
    byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
    // On a connection that stays open, this server delays each answer by 40 ms.
    exchange.getResponseHeaders().add("Connection", "close");
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    client.close();
    nodes.forEach(node -> node.stop(0));
  }
}
