package vaultsnapshot.support.production;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** A loopback port at which connections time out, because its backlog is full. */
final class FirewalledPort implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
  private final List<Socket> backlog = new ArrayList<>();

  FirewalledPort() throws IOException {
    try {
      for (int i = 0; i < 10; i++) {
        backlog.add(new Socket());
        backlog.getLast().connect(server.getLocalSocketAddress(), 200);
      }
    } catch (SocketTimeoutException full) {
      return;
    }
    throw new IOException("This system ignores a socket's backlog");
  }

  URI address() {
    return URI.create("https://127.0.0.1:" + server.getLocalPort());
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : backlog) {
      socket.close();
    }
    server.close();
  }
}
