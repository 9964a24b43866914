package vaultsnapshot.support.servers.proxies;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.support.servers.LocalCa;

/** A TLS proxy in front of a real server that breaks the connection of one chosen request. */
public final class TlsBreaker implements AutoCloseable {
  private static final Pattern LENGTH = Pattern.compile("(?i)\r\nContent-Length: (\\d+)");

  /** A TLS record of 32 zeros, which fails its integrity check. */
  private static final byte[] BAD_RECORD =
      ("\027\3\3\0\040" + "\0".repeat(32)).getBytes(ISO_8859_1);

  private final TcpListener listener = TcpListener.onLoopback();
  private final AtomicReference<@Nullable Fault> next = new AtomicReference<>();
  private final URI server;
  private final SSLContext tls;

  /** How much of the request the server gets. */
  public enum Moment {
    BEFORE,
    DURING,
    /** The server has processed the request, and its response is lost. */
    AFTER
  }

  /** What the client sees. */
  public enum Damage {
    /** A TLS error without an I/O error. */
    BAD_RECORD,
    CLOSED
  }

  private record Fault(String request, Moment moment, Damage damage) {}

  public TlsBreaker(URI server, LocalCa ca) {
    this.server = server;
    this.tls = ca.sslContext(ca.serverCertificate());
    listener.start(this::serve);
  }

  public URI address() {
    return URI.create("https://127.0.0.1:" + listener.port());
  }

  /** Breaks the next request that starts with a text, such as "POST /v1/kv/". */
  public void breakOnce(String request, Moment moment, Damage damage) {
    next.set(new Fault(request, moment, damage));
  }

  public boolean hasBroken() {
    return next.get() == null;
  }

  private void serve(Socket raw) throws IOException {
    raw.setTcpNoDelay(true);
    SSLSocket client = (SSLSocket) tls.getSocketFactory().createSocket(raw, null, false);
    Socket toServer = listener.connect(server.getPort());
    toServer.setTcpNoDelay(true);
    Socket upstream =
        tls.getSocketFactory().createSocket(toServer, server.getHost(), server.getPort(), false);
    AtomicReference<@Nullable Damage> ofResponse = new AtomicReference<>();
    AtomicBoolean isBroken = new AtomicBoolean();
    listener.runInBackground(() -> {
      byte[] buffer = new byte[16 << 10];
      InputStream in = upstream.getInputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        Damage damage = ofResponse.get();
        if (damage != null) {
          apply(damage, raw);
          return;
        }
        client.getOutputStream().write(buffer, 0, count);
      }
      if (!isBroken.get()) {
        raw.close();
      }
    });
    try (toServer) {
      InputStream in = client.getInputStream();
      OutputStream out = upstream.getOutputStream();
      while (true) {
        String head = ConnectProxy.readHeaders(in);
        Fault fault = next.get();
        boolean isHit =
            fault != null && head.startsWith(fault.request()) && next.compareAndSet(fault, null);
        Matcher length = LENGTH.matcher(head);
        int bodyBytes = length.find() ? Integer.parseInt(length.group(1)) : 0;
        if (fault == null || !isHit) {
          out.write(head.getBytes(ISO_8859_1));
          copy(in, out, bodyBytes);
        } else if (fault.moment() == Moment.AFTER) {
          // The server's "100 Continue" must still reach the client.
          ofResponse.set(head.contains("100-continue") ? null : fault.damage());
          out.write(head.getBytes(ISO_8859_1));
          byte[] body = in.readNBytes(bodyBytes);
          ofResponse.set(fault.damage());
          out.write(body);
        } else {
          isBroken.set(true);
          if (fault.moment() == Moment.DURING) {
            out.write(head.getBytes(ISO_8859_1), 0, head.length() / (bodyBytes == 0 ? 2 : 1));
            copy(in, out, bodyBytes / 8);
          }
          apply(fault.damage(), raw);
          return;
        }
      }
    }
  }

  private static void copy(InputStream in, OutputStream out, int bytes) throws IOException {
    byte[] buffer = new byte[16 << 10];
    for (int left = bytes; left > 0; ) {
      int count = in.read(buffer, 0, Math.min(left, buffer.length));
      if (count < 0) {
        throw new EOFException();
      }
      out.write(buffer, 0, count);
      left -= count;
    }
  }

  private static void apply(Damage damage, Socket raw) throws IOException {
    if (damage == Damage.BAD_RECORD) {
      raw.getOutputStream().write(BAD_RECORD);
    }
    raw.close();
  }

  @Override
  public void close() {
    listener.close();
  }
}
