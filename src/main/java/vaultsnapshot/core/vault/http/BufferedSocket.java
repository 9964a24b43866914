package vaultsnapshot.core.vault.http;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A socket with a buffered input stream. Without the buffer, Java's TLS makes two system calls for
 * each TLS record, which holds at most 16 KB.
 */
final class BufferedSocket extends Socket {
  private @Nullable InputStream buffered;
  private final AtomicLong received = new AtomicLong();

  /** Returns the number of bytes that were read from the network. */
  long received() {
    return received.get();
  }

  @Override
  public synchronized InputStream getInputStream() throws IOException {
    InputStream plain = super.getInputStream();
    if (buffered == null) {
      buffered =
          new BufferedInputStream(
              new FilterInputStream(plain) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                  int count = super.read(bytes, offset, length);
                  received.addAndGet(Math.max(count, 0));
                  return count;
                }
              },
              128 << 10);
    }
    return buffered;
  }
}
