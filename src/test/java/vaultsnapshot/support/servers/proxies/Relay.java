package vaultsnapshot.support.servers.proxies;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A TCP relay in front of a server. It can delay requests and cut connections. */
public final class Relay implements AutoCloseable {
  private static final int BUFFER_BYTES = 16 * 1024;

  private final TcpListener listener;
  private final AtomicReference<Interruption> ofRequest = new AtomicReference<>(Interruption.NEVER);
  private final AtomicReference<Interruption> ofAnswer = new AtomicReference<>(Interruption.NEVER);
  private volatile Supplier<URI> server;
  private volatile boolean open;

  /**
   * What happens when a connection has transferred a number of bytes.
   *
   * @param action runs while the connection waits
   * @param cut whether to close all connections afterwards
   */
  private record Interruption(long afterBytes, Runnable action, boolean cut) {
    static final Interruption NEVER = new Interruption(Long.MAX_VALUE, () -> {}, false);
  }

  private Relay(TcpListener listener, Supplier<URI> server, boolean open) {
    this.listener = listener;
    this.server = server;
    this.open = open;
    listener.start(this::serve);
  }

  /** Starts a relay to a server. */
  public static Relay to(URI server) {
    return new Relay(TcpListener.onLoopback(), () -> server, true);
  }

  /** Starts a load balancer that connects each client to the next server. */
  public static Relay balancing(List<URI> servers) {
    Iterator<URI> next = Stream.generate(() -> servers).flatMap(List::stream).iterator();
    return new Relay(
        TcpListener.onLoopback(),
        () -> {
          synchronized (next) {
            return next.next();
          }
        },
        true);
  }

  /** Starts a relay that closes every connection until you call {@link #open}. */
  public static Relay closed(URI server) {
    return new Relay(TcpListener.onLoopback(), () -> server, false);
  }

  /**
   * Starts a relay at another address of this machine. It closes every connection until you call
   * {@link #switchTo} and {@link #open}.
   *
   * @param port 0 chooses a free port
   */
  public static Relay closedAt(InetAddress address, int port) throws IOException {
    return new Relay(
        TcpListener.on(address, port),
        () -> {
          throw new IllegalStateException("No server");
        },
        false);
  }

  /** Starts a relay at another address of this machine. */
  static Relay at(InetAddress address, URI server) throws IOException {
    return new Relay(TcpListener.on(address), () -> server, true);
  }

  /** Returns the https address of the relay. */
  public URI address() {
    return URI.create("https://" + listener.host() + ":" + listener.port());
  }

  /** Connects new clients to another server. */
  public void switchTo(URI other) {
    server = () -> other;
  }

  /** Closes all connections, as load balancers do with idle ones. */
  public void drop() {
    listener.drop();
  }

  /** Accepts connections from now on. */
  public void open() {
    open = true;
  }

  /**
   * Interrupts the first answer that is longer than a number of bytes. The relay runs an action,
   * then closes all connections and accepts no new ones.
   */
  public Relay cutAnswerAfter(long bytes, Runnable action) {
    ofAnswer.set(new Interruption(bytes, action, true));
    return this;
  }

  /** Delays the first request that is longer than a number of bytes until an action has run. */
  public Relay delayRequestAfter(long bytes, Runnable action) {
    ofRequest.set(new Interruption(bytes, action, false));
    return this;
  }

  /** Closes all connections when a request is longer than a number of bytes. */
  public Relay cutRequestAfter(long bytes) {
    ofRequest.set(new Interruption(bytes, () -> {}, true));
    return this;
  }

  @Override
  public void close() {
    listener.close();
  }

  private void serve(Socket client) throws IOException {
    if (!open) {
      return;
    }
    try (Socket upstream = listener.connect(server.get().getPort())) {
      listener.runInBackground(() -> {
        try (client;
            upstream) {
          copy(client.getInputStream(), upstream.getOutputStream(), ofRequest);
        }
      });
      copy(upstream.getInputStream(), client.getOutputStream(), ofAnswer);
    }
  }

  private void copy(InputStream from, OutputStream to, AtomicReference<Interruption> interruption)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long copied = 0;
    for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
      to.write(buffer, 0, count);
      copied += count;
      if (copied > interruption.get().afterBytes()) {
        Interruption now = interruption.getAndSet(Interruption.NEVER);
        now.action().run();
        if (now.cut()) {
          open = false;
          listener.drop();
          return;
        }
      }
    }
  }
}
