package vaultsnapshot.core.vault.http;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/**
 * A socket with a buffered input stream. Without the buffer, Java's TLS makes two system calls for
 * each TLS record, which holds at most 16 KB.
 */
final class BufferedSocket extends Socket {
  private @Nullable InputStream buffered;

  @Override
  public synchronized InputStream getInputStream() throws IOException {
    InputStream plain = super.getInputStream();
    if (buffered == null) {
      buffered = new BufferedInputStream(plain, 128 << 10);
    }
    return buffered;
  }
}
