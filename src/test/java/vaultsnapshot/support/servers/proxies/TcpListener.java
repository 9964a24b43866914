package vaultsnapshot.support.servers.proxies;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import vaultsnapshot.support.Unchecked;

/** Accepts TCP connections for a proxy. Each connection has its own thread. */
public final class TcpListener implements AutoCloseable {
  private static final int BACKLOG = 64;

  private final ServerSocket socket;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  /** Handles a connection. */
  @FunctionalInterface
  public interface Service {
    /** Handles a connection, which is closed afterwards. */
    void serve(Socket client) throws IOException, InterruptedException;
  }

  /** A task that can fail because a connection was closed. */
  @FunctionalInterface
  public interface Work {
    /** Runs the task. */
    void run() throws IOException, InterruptedException;
  }

  private TcpListener(ServerSocket socket) {
    this.socket = socket;
  }

  /** Listens on a free port of 127.0.0.1. */
  public static TcpListener onLoopback() {
    return Unchecked.get(() -> on(InetAddress.ofLiteral("127.0.0.1")));
  }

  /** Listens on a free port of an address. */
  static TcpListener on(InetAddress address) throws IOException {
    return on(address, 0);
  }

  static TcpListener on(InetAddress address, int port) throws IOException {
    return new TcpListener(new ServerSocket(port, BACKLOG, address));
  }

  /** Starts to accept connections. */
  public void start(Service service) {
    threads.execute(() -> accept(service));
  }

  String host() {
    return socket.getInetAddress().getHostAddress();
  }

  public int port() {
    return socket.getLocalPort();
  }

  /** Runs a task on another thread. */
  public void runInBackground(Work work) {
    threads.execute(() -> run(work));
  }

  /** Connects to a server on 127.0.0.1. {@link #drop} also closes this connection. */
  public Socket connect(int port) throws IOException {
    Socket upstream = new Socket();
    open.add(upstream);
    upstream.connect(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
    return upstream;
  }

  /** Closes all open connections. */
  public void drop() {
    for (Socket connection : open) {
      Unchecked.run(connection::close);
    }
    open.clear();
  }

  @Override
  public void close() {
    Unchecked.run(socket::close);
    drop();
    threads.shutdownNow();
  }

  private void accept(Service service) {
    try {
      while (true) {
        Socket client = socket.accept();
        open.removeIf(Socket::isClosed);
        open.add(client);
        runInBackground(() -> {
          try (client) {
            service.serve(client);
          }
        });
      }
    } catch (IOException closed) {
      // close() was called.
    }
  }

  private static void run(Work work) {
    try {
      work.run();
    } catch (IOException broken) {
      // The client, the server or drop() closed the connection.
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }
}
