package vaultsnapshot.support.servers.proxies;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** An HTTP proxy that leads to one server and requires a password. */
public final class ConnectProxy implements AutoCloseable {
  private static final String CREDENTIALS = "me:pass";

  private final TcpListener listener = TcpListener.onLoopback();
  private final String allowedRequest;
  private final URI server;

  /** Starts a proxy that connects clients of {@code name} to {@code server}. */
  public ConnectProxy(URI name, URI server) {
    this("CONNECT " + name.getRawAuthority() + " ", server);
  }

  private ConnectProxy(String allowedRequest, URI server) {
    this.allowedRequest = allowedRequest;
    this.server = server;
    listener.start(this::serve);
  }

  /** Starts a proxy that connects every client to {@code server}, whatever host it asks for. */
  public static ConnectProxy forAllNames(URI server) {
    return new ConnectProxy("CONNECT ", server);
  }

  /** Returns the value for {@code HTTPS_PROXY}. */
  public String variable() {
    return "http://" + CREDENTIALS + "@127.0.0.1:" + listener.port();
  }

  @Override
  public void close() {
    listener.close();
  }

  private void serve(Socket client) throws IOException {
    while (true) {
      String request = readHeaders(client.getInputStream());
      String credentials =
          Base64.getEncoder().encodeToString(CREDENTIALS.getBytes(StandardCharsets.UTF_8));
      if (!request.contains("Proxy-Authorization: Basic " + credentials)) {
        answer(
            client,
            "407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm=\"test\"\r\nContent-Length: 0");
      } else if (!request.startsWith(allowedRequest)) {
        answer(client, "403 Forbidden\r\nContent-Length: 0");
      } else {
        answer(client, "200 Connection established");
        connect(client);
        return;
      }
    }
  }

  private void connect(Socket client) throws IOException {
    try (Socket upstream = listener.connect(server.getPort())) {
      listener.runInBackground(() -> {
        try (client;
            upstream) {
          client.getInputStream().transferTo(upstream.getOutputStream());
        }
      });
      upstream.getInputStream().transferTo(client.getOutputStream());
    }
  }

  static String readHeaders(InputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("The client closed the connection");
      }
      text.append((char) next);
    }
    return text.toString();
  }

  private static void answer(Socket client, String response) throws IOException {
    OutputStream out = client.getOutputStream();
    out.write(("HTTP/1.1 " + response + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
    out.flush();
  }
}
