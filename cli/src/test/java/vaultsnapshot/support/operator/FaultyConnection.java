package vaultsnapshot.support.operator;

import com.google.gson.JsonObject;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import okio.Buffer;
import okio.ByteString;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Meeting;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.servers.LocalCa;

/** Reaches a real cluster through a proxy that can fail single writes. */
public final class FaultyConnection implements AutoCloseable {
  private final OperatedCluster vault;
  private final FaultProxy proxy;

  public enum Fault {
    UNAVAILABLE,
    DENIED,
    LOST_RESPONSE
  }

  public FaultyConnection(OperatedCluster vault) {
    LocalCa ca = vault.cluster().ca();
    this.vault = vault;
    this.proxy =
        new FaultProxy(
            vault.cluster().leader().address(),
            ca.sslContext(),
            ca.sslContext(ca.serverCertificate()));
  }

  public URI address() {
    return proxy.address();
  }

  public TestCommandLine cli() {
    return withToken(vault.variables().get("VAULT_TOKEN"));
  }

  public TestCommandLine withToken(String token) {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_TOKEN", token);
    variables.put("VAULT_ADDR", "https://127.0.0.1:" + proxy.address().getPort());
    return new TestCommandLine(variables);
  }

  /** Fails the first write whose path matches. The result drops to 0 when that happens. */
  public AtomicInteger failOnce(Predicate<String> path, Fault fault) {
    proxy.reset();
    return proxy.fault(
        1,
        request -> isWrite(request) && path.test(pathOf(request)),
        request ->
            switch (fault) {
              case UNAVAILABLE -> FakeVault.json(503, "{\"errors\":[\"unavailable\"]}");
              case DENIED -> FakeVault.json(403, "{\"errors\":[\"permission denied\"]}");
              case LOST_RESPONSE -> {
                proxy.forward(request);
                yield LoopbackServer.lostAnswer();
              }
            });
  }

  /**
   * Responds to the first write with a gateway's error page, optionally after Vault has applied it.
   */
  public void failAtGateway(int status, boolean forwards) {
    proxy.reset();
    proxy.fault(
        1,
        FaultyConnection::isWrite,
        request -> {
          if (forwards) {
            proxy.forward(request);
          }
          return LoopbackServer.text(status, "<html>Blocked</html>");
        });
  }

  /** Responds to the first write to a path with Vault's status 500 and this error. */
  public AtomicInteger failOnceWith(String path, String error) {
    proxy.reset();
    return proxy.fault(
        1,
        request -> isWrite(request) && pathOf(request).equals(path),
        _ -> FakeVault.json(500, "{\"errors\":[\"%s\"]}".formatted(error)));
  }

  /**
   * After the first write below a path, answers the next reads there as before that write, like a
   * lagging standby. Call it after {@link #failOnce}.
   */
  public void lag(String folder, int staleReads) {
    Map<String, MockResponse> earlier = new ConcurrentHashMap<>();
    AtomicBoolean isWritten = new AtomicBoolean();
    AtomicInteger left = new AtomicInteger(staleReads);
    proxy.fault(
        Integer.MAX_VALUE,
        request -> pathOf(request).startsWith(folder),
        request -> {
          String path = pathOf(request);
          if (isWrite(request)) {
            isWritten.set(true);
          } else if (!isWritten.get()) {
            earlier.put(path, proxy.forward(request));
          } else if (earlier.containsKey(path) && left.getAndDecrement() > 0) {
            return earlier.get(path);
          }
          return proxy.forward(request);
        });
  }

  /** Edits the JSON of each response from a path. */
  public void editResponses(String path, Consumer<JsonObject> edit) {
    proxy.fault(
        Integer.MAX_VALUE,
        request -> pathOf(request).equals(path),
        request -> {
          Buffer response = new Buffer();
          Objects.requireNonNull(proxy.forward(request).getBody()).writeTo(response);
          JsonObject body = Json.parseObject(response.readUtf8()).orElseThrow();
          edit.accept(body);
          return FakeVault.json(200, body.toString());
        });
  }

  /** Edits the JSON of each write below a path, before Vault receives it. */
  public void editWrites(String folder, Consumer<JsonObject> edit) {
    proxy.fault(
        Integer.MAX_VALUE,
        request -> isWrite(request) && pathOf(request).startsWith(folder),
        request -> {
          JsonObject body = Json.parseObject(FakeVault.body(request)).orElseThrow();
          edit.accept(body);
          return proxy.forward(request, ByteString.encodeUtf8(body.toString()));
        });
  }

  /** Delays each request below a path. The result is the most that were in flight at once. */
  public AtomicInteger delay(String folder, long millis) {
    return delay(request -> pathOf(request).startsWith(folder), millis);
  }

  public AtomicInteger delayWrites(String folder, long millis) {
    return delay(request -> isWrite(request) && pathOf(request).startsWith(folder), millis);
  }

  private AtomicInteger delay(Predicate<RecordedRequest> condition, long millis) {
    AtomicInteger inFlight = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    proxy.fault(
        Integer.MAX_VALUE,
        condition,
        request -> {
          most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
          Thread.sleep(millis);
          MockResponse response = proxy.forward(request);
          inFlight.decrementAndGet();
          return response;
        });
    return most;
  }

  /** Holds the next requests that match, such as {@code GET sys/.*}, until all have arrived. */
  public Meeting meet(int count, String pattern) {
    Meeting meeting = new Meeting(count);
    proxy.fault(
        count,
        request -> matches(request, pattern),
        request -> {
          meeting.attend();
          return proxy.forward(request);
        });
    return meeting;
  }

  /** Counts the requests that match, as in {@link #meet}. */
  public long count(String pattern) {
    return proxy.requests().stream().filter(request -> matches(request, pattern)).count();
  }

  /** The pattern may go on with a space and the body. */
  private static boolean matches(RecordedRequest request, String pattern) {
    return "%s %s %s"
        .formatted(request.getMethod(), pathOf(request), FakeVault.body(request))
        .matches("(?s)" + pattern + "( .*)?");
  }

  /** Passes on the path of each write, after Vault has applied it and before the CLI goes on. */
  public void afterEachWrite(Consumer<String> observer) {
    proxy.reset();
    proxy.fault(
        Integer.MAX_VALUE,
        FaultyConnection::isWrite,
        request -> {
          MockResponse response = proxy.forward(request);
          observer.accept(pathOf(request));
          return response;
        });
  }

  /** Runs an action just before Vault receives the first write to a path. */
  public void beforeWrite(String path, Runnable action) {
    proxy.fault(
        1,
        request -> isWrite(request) && pathOf(request).equals(path),
        request -> {
          action.run();
          return proxy.forward(request);
        });
  }

  private static String pathOf(RecordedRequest request) {
    return request.getTarget().substring("/v1/".length());
  }

  private static boolean isWrite(RecordedRequest request) {
    return !request.getMethod().equals("GET")
        && !pathOf(request)
            .matches(
                "sys/capabilities-self|sys/wrapping/lookup|identity/lookup/.*|[^/]+/verify/.*");
  }

  @Override
  public void close() {
    proxy.close();
  }
}
