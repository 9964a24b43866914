package vaultsnapshot.core.vault.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.config.Secret;

/**
 * Asks a SOCKS5 proxy for a connection (RFC 1928 and 1929). Java's own client isn't used, because
 * it takes passwords only from a JVM-wide authenticator, and falls back to SOCKS4.
 */
final class SocksHandshake {
  private static final int VERSION = 5;
  private static final int AUTH_NONE = 0;
  private static final int AUTH_PASSWORD = 2;
  private static final int CONNECT = 1;
  private static final int IPV4 = 1;
  private static final int DOMAIN_NAME = 3;
  private static final int IPV6 = 4;

  /** The meaning of each reply code, from 1. */
  private static final List<String> FAILURE_MESSAGES =
      List.of(
          "general failure",
          "not allowed",
          "network unreachable",
          "host unreachable",
          "connection refused",
          "TTL expired",
          "command not supported",
          "address type not supported");

  private final DataInputStream in;
  private final OutputStream out;

  SocksHandshake(InputStream in, OutputStream out) {
    this.in = new DataInputStream(in);
    this.out = out;
  }

  /** Connects to a target, whose name the proxy resolves. Credentials are "user:password". */
  void connect(InetSocketAddress target, Optional<Secret> credentials) throws IOException {
    try {
      logIn(credentials);
      out.write(buildConnectRequest(target));
      readReply();
    } catch (EOFException closed) {
      // OpenSSH does this if it can't reach the target.
      throw new ConnectException("the proxy closed the connection");
    }
  }

  private void logIn(Optional<Secret> credentials) throws IOException {
    // The second byte is the number of auth methods that follow.
    out.write(
        credentials.isPresent()
            ? new byte[] {VERSION, 2, AUTH_NONE, AUTH_PASSWORD}
            : new byte[] {VERSION, 1, AUTH_NONE});
    int method = readByteAfterVersion();
    if (method == AUTH_NONE) {
      return;
    }
    if (method != AUTH_PASSWORD || credentials.isEmpty()) {
      throw new ConnectException("the proxy requires a login that wasn't offered");
    }
    String[] userAndPassword = credentials.get().value().split(":", 2);
    ByteArrayOutputStream login = new ByteArrayOutputStream();
    login.write(1); // The version of the password exchange.
    writeText(login, userAndPassword[0]);
    writeText(login, userAndPassword.length > 1 ? userAndPassword[1] : "");
    login.writeTo(out);
    in.skipNBytes(1); // That version again.
    if (in.readUnsignedByte() != 0) {
      throw new ConnectException("the proxy rejected the user name or password");
    }
  }

  private static byte[] buildConnectRequest(InetSocketAddress target) throws ConnectException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes(new byte[] {VERSION, CONNECT, 0});
    try {
      byte[] address = InetAddress.ofLiteral(target.getHostString()).getAddress();
      request.write(address.length == 4 ? IPV4 : IPV6);
      request.writeBytes(address);
    } catch (IllegalArgumentException notAnIpAddress) {
      request.write(DOMAIN_NAME);
      writeText(request, target.getHostString());
    }
    request.write(target.getPort() >> Byte.SIZE);
    request.write(target.getPort());
    return request.toByteArray();
  }

  private void readReply() throws IOException {
    int code = readByteAfterVersion();
    if (code != 0) {
      boolean isKnown = code <= FAILURE_MESSAGES.size();
      String reason = isKnown ? "'" + FAILURE_MESSAGES.get(code - 1) + "'" : String.valueOf(code);
      throw new ConnectException("the proxy returned " + reason);
    }
    in.skipNBytes(1); // Reserved.
    int addressBytes =
        switch (in.readUnsignedByte()) {
          case IPV4 -> 4;
          case IPV6 -> 16;
          case DOMAIN_NAME -> in.readUnsignedByte();
          default -> throw notSocksError();
        };
    in.skipNBytes(addressBytes + Short.BYTES);
  }

  private int readByteAfterVersion() throws IOException {
    if (in.readUnsignedByte() != VERSION) {
      throw notSocksError();
    }
    return in.readUnsignedByte();
  }

  private static ConnectException notSocksError() {
    return new ConnectException("the proxy's response isn't SOCKS5");
  }

  private static void writeText(ByteArrayOutputStream message, String text)
      throws ConnectException {
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length > 255) {
      throw new ConnectException("SOCKS5 allows at most 255 bytes in a name or password");
    }
    message.write(bytes.length);
    message.writeBytes(bytes);
  }
}
