package vaultsnapshot.support.fakes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import vaultsnapshot.support.Unchecked;

/** A port that refuses connections. The test holds it, so no other program can listen on it. */
public final class RefusingPort implements AutoCloseable {
  private final Socket socket = new Socket();

  public RefusingPort() {
    Unchecked.run(() -> socket.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0)));
  }

  public URI address() {
    return URI.create("https://127.0.0.1:" + socket.getLocalPort());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
