package vaultsnapshot.support.fakes;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okio.Buffer;
import okio.ByteString;

/**
 * A TLS proxy on loopback that passes requests to a real server and applies faults.
 *
 * <pre>{@code
 * AtomicInteger left = proxy.fault(1, request -> true, request -> LoopbackServer.lostAnswer());
 * ...
 * assertThat(left).hasValue(0);
 * }</pre>
 */
public final class FaultProxy implements AutoCloseable {
  private static final Set<String> CONNECTION_HEADERS =
      Set.of("connection", "content-length", "expect", "host", "transfer-encoding", "upgrade");

  private final List<URI> servers;
  private final AtomicInteger forwarded = new AtomicInteger();
  private final HttpClient client;
  private final MockWebServer proxy;
  private final List<Fault> faults = new CopyOnWriteArrayList<>();
  private final List<RecordedRequest> requests = new CopyOnWriteArrayList<>();

  private record Fault(
      Predicate<RecordedRequest> condition, AtomicInteger left, LoopbackServer.Handler handler) {}

  /**
   * Starts a proxy.
   *
   * @param server the real server
   * @param trust trusts the server's certificate
   * @param certificate contains the proxy's certificate
   */
  public FaultProxy(URI server, SSLContext trust, SSLContext certificate) {
    this(List.of(server), trust, certificate);
  }

  /** Starts a load balancer that passes each request to the next server. */
  public FaultProxy(List<URI> servers, SSLContext trust, SSLContext certificate) {
    this.servers = servers;
    this.client =
        HttpClient.newBuilder()
            .sslContext(trust)
            .version(HttpClient.Version.HTTP_1_1)
            .executor(Runnable::run)
            .build();
    this.proxy = LoopbackServer.start(Optional.of(certificate), this::answer);
  }

  public URI address() {
    return URI.create("https://localhost:" + proxy.getPort());
  }

  /**
   * Lets {@code handler} answer the next {@code times} requests that match. It can {@link #forward}
   * them.
   *
   * @return how many more requests get the fault
   */
  public AtomicInteger fault(
      int times, Predicate<RecordedRequest> condition, LoopbackServer.Handler handler) {
    AtomicInteger left = new AtomicInteger(times);
    faults.add(new Fault(condition, left, handler));
    return left;
  }

  /** Removes all faults, and clears {@link #requests}. */
  public void reset() {
    faults.clear();
    requests.clear();
  }

  /** Returns all requests since the last {@link #reset}. */
  public List<RecordedRequest> requests() {
    return List.copyOf(requests);
  }

  /** Sends the request to the server, and returns its response. */
  public MockResponse forward(RecordedRequest request) throws IOException, InterruptedException {
    return forward(request, Optional.ofNullable(request.getBody()).orElse(ByteString.EMPTY));
  }

  /** Sends the request with another body. */
  public MockResponse forward(RecordedRequest request, ByteString body)
      throws IOException, InterruptedException {
    URI server = servers.get(forwarded.getAndIncrement() % servers.size());
    HttpRequest.Builder copy =
        HttpRequest.newBuilder(server.resolve(request.getTarget()))
            .method(
                request.getMethod(), HttpRequest.BodyPublishers.ofByteArray(body.toByteArray()));
    request
        .getHeaders()
        .forEach(header -> {
          if (!CONNECTION_HEADERS.contains(header.getFirst().toLowerCase(Locale.ROOT))) {
            copy.header(header.getFirst(), header.getSecond());
          }
        });
    HttpResponse<byte[]> response =
        client.send(copy.build(), HttpResponse.BodyHandlers.ofByteArray());
    MockResponse.Builder answer = new MockResponse.Builder().code(response.statusCode());
    if (response.body().length > 0) {
      answer.body(new Buffer().write(response.body()));
    }
    response
        .headers()
        .map()
        .forEach((name, values) -> {
          if (request.getMethod().equals("HEAD") || !CONNECTION_HEADERS.contains(name)) {
            values.forEach(value -> answer.setHeader(name, value));
          }
        });
    return answer.build();
  }

  @Override
  public void close() {
    proxy.close();
    client.shutdownNow();
  }

  private MockResponse answer(RecordedRequest request) throws IOException, InterruptedException {
    requests.add(request);
    for (Fault fault : faults) {
      if (fault.condition().test(request)
          && fault.left().getAndUpdate(left -> Math.max(left - 1, 0)) > 0) {
        return fault.handler().answer(request);
      }
    }
    return forward(request);
  }
}
