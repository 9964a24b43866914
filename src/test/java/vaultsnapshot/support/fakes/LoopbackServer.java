package vaultsnapshot.support.fakes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import okio.Buffer;
import vaultsnapshot.support.Unchecked;

/** Starts HTTP servers on loopback, whose responses the tests compute. */
public final class LoopbackServer {
  private LoopbackServer() {}

  /** Responds to a request. */
  @FunctionalInterface
  public interface Handler {
    MockResponse answer(RecordedRequest request) throws IOException, InterruptedException;
  }

  /**
   * Starts a server.
   *
   * @param tls contains the server's certificate; without it, the server uses plain HTTP
   */
  public static MockWebServer start(Optional<SSLContext> tls, Handler handler) {
    MockWebServer server = new MockWebServer();
    server.setServerSocketFactory(new PromptSockets());
    // Like the function, all clients then use HTTP/1.1.
    server.setProtocolNegotiationEnabled(false);
    tls.ifPresent(context -> server.useHttps(context.getSocketFactory()));
    server.requestClientAuth();
    server.setDispatcher(
        new Dispatcher() {
          @Override
          public MockResponse dispatch(RecordedRequest request) throws InterruptedException {
            // Otherwise, the server keeps all requests in memory.
            server.takeRequest(0, TimeUnit.SECONDS);
            try {
              return handler.answer(request);
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
          }

          @Override
          public MockResponse peek() {
            // Clients wait for this before they send a large body.
            return new MockResponse.Builder().add100Continue().build();
          }
        });
    Unchecked.run(() -> server.start(InetAddress.getLoopbackAddress(), 0));
    return server;
  }

  /** Returns one response after the other, and repeats the last one. */
  public static Supplier<MockResponse> inOrder(MockResponse... responses) {
    Deque<MockResponse> next = new ArrayDeque<>(List.of(responses));
    return () -> {
      synchronized (next) {
        return next.size() > 1 ? next.remove() : next.element();
      }
    };
  }

  public static MockResponse text(int status, String body) {
    return new MockResponse.Builder().code(status).body(body).build();
  }

  /** Receives the request, and closes the connection without an answer. */
  public static MockResponse lostAnswer() {
    return new MockResponse.Builder().onResponseStart(new SocketEffect.CloseSocket()).build();
  }

  /** Receives the request, and keeps the connection open without an answer. */
  public static MockResponse noAnswer() {
    return new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE).build();
  }

  /** Sends the first bytes of a body, and then closes the connection or nothing more. */
  public static MockResponse cut(MockResponse whole, long afterBytes, SocketEffect end) {
    Buffer body = new Buffer();
    Unchecked.run(() -> Objects.requireNonNull(whole.getBody()).writeTo(body));
    Buffer start = new Buffer();
    start.write(body, afterBytes);
    return whole
        .newBuilder()
        .body(start)
        .setHeader("Content-Length", afterBytes + body.size())
        .onResponseEnd(end)
        .build();
  }
}
