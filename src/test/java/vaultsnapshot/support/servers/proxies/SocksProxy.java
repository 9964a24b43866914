package vaultsnapshot.support.servers.proxies;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;

/** A SOCKS5 proxy that resolves one name to loopback, and refuses other names. */
public final class SocksProxy implements AutoCloseable {
  public static final String NAME = "vault.invalid";

  private final TcpListener listener = TcpListener.onLoopback();

  /** Starts the proxy. A client that offers a password must send "me" and "pass". */
  public SocksProxy() {
    listener.start(this::serve);
  }

  public String authority() {
    return "127.0.0.1:" + listener.port();
  }

  private void serve(Socket client) throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    OutputStream out = client.getOutputStream();
    in.skipNBytes(1);
    boolean offersPassword = text(in).contains("\2");
    out.write(new byte[] {5, (byte) (offersPassword ? 2 : 0)});
    if (offersPassword) {
      in.skipNBytes(1);
      boolean isRight = (text(in) + ":" + text(in)).equals("me:pass");
      out.write(new byte[] {1, (byte) (isRight ? 0 : 1)});
    }
    in.skipNBytes(3);
    boolean isKnown = in.read() == 3 ? text(in).equals(NAME) : in.readInt() == 0x7f000001;
    int port = in.readUnsignedShort();
    out.write(new byte[] {5, (byte) (isKnown ? 0 : 4), 0, 1, 0, 0, 0, 0, 0, 0});
    if (!isKnown) {
      return;
    }
    try (Socket upstream = listener.connect(port)) {
      listener.runInBackground(() -> {
        try (client;
            upstream) {
          in.transferTo(upstream.getOutputStream());
        }
      });
      upstream.getInputStream().transferTo(out);
    }
  }

  private static String text(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.readUnsignedByte()), UTF_8);
  }

  @Override
  public void close() {
    listener.close();
  }
}
