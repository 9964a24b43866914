package vaultsnapshot.core.vault.http;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.config.ProxySettings;

/**
 * A socket with a buffered input stream. Without the buffer, Java's TLS makes two system calls for
 * each TLS record, which holds at most 16 KB. The socket also counts received bytes, and tunnels
 * unresolved addresses through the SOCKS proxy.
 */
final class BufferedSocket extends Socket {
  private @Nullable InputStream bufferedInput;
  private final AtomicLong receivedBytes = new AtomicLong();
  private final ProxySettings proxy;

  BufferedSocket(ProxySettings proxy) {
    this.proxy = proxy;
  }

  @Override
  public void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
    if (!(proxy.isSocks()
        && endpoint instanceof InetSocketAddress target
        && target.isUnresolved())) {
      super.connect(endpoint, timeoutMillis);
      return;
    }
    URI proxyUri = proxy.proxyUrl().orElseThrow();
    connectToProxy(proxyUri, timeoutMillis);
    int readTimeout = getSoTimeout();
    setSoTimeout(timeoutMillis);
    new SocksHandshake(super.getInputStream(), getOutputStream()).connect(target, proxy.userInfo());
    setSoTimeout(readTimeout);
  }

  private void connectToProxy(URI proxyUri, int timeoutMillis) throws IOException {
    try {
      super.connect(new InetSocketAddress(proxyUri.getHost(), proxyUri.getPort()), timeoutMillis);
    } catch (ConnectException | SocketTimeoutException failure) {
      // The HTTP client's message would name only the target.
      throw new ConnectException("the proxy can't be reached: " + failure.getMessage());
    }
  }

  long receivedBytes() {
    return receivedBytes.get();
  }

  @Override
  public synchronized InputStream getInputStream() throws IOException {
    InputStream socketInput = super.getInputStream();
    if (bufferedInput == null) {
      bufferedInput =
          new BufferedInputStream(
              new FilterInputStream(socketInput) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                  int count = super.read(bytes, offset, length);
                  receivedBytes.addAndGet(Math.max(count, 0));
                  return count;
                }
              },
              128 << 10);
    }
    return bufferedInput;
  }
}
