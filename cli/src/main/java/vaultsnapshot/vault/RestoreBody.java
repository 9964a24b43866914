package vaultsnapshot.vault;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.commons.io.input.CloseShieldInputStream;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.io.entity.BasicHttpEntity;

/** The request body of a restore, which streams the snapshot and counts the bytes sent. */
final class RestoreBody extends BasicHttpEntity {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final InputStream snapshot;
  private final long sizeBytes;
  private final AtomicLong sentBytes = new AtomicLong();
  private volatile Optional<IOException> readFailure = Optional.empty();

  RestoreBody(InputStream snapshot, long sizeBytes) {
    // Don't close the snapshot's stream, which belongs to the caller.
    super(CloseShieldInputStream.wrap(snapshot), sizeBytes, ContentType.APPLICATION_OCTET_STREAM);
    this.snapshot = snapshot;
    this.sizeBytes = sizeBytes;
  }

  /** Returns the number of bytes that may have reached Vault. */
  long sentBytes() {
    return sentBytes.get();
  }

  /** Returns the error from reading the snapshot, which tells it apart from a network failure. */
  Optional<IOException> readFailure() {
    return readFailure;
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    while (sentBytes.get() < sizeBytes) {
      int count = read(buffer);
      // Count the bytes before writing them, because they can reach Vault even if the write fails.
      sentBytes.addAndGet(count);
      out.write(buffer, 0, count);
      // Flush, so that a closed connection fails here, before more bytes are counted as sent.
      out.flush();
    }
  }

  private int read(byte[] buffer) throws IOException {
    try {
      long remainingBytes = sizeBytes - sentBytes.get();
      int count = snapshot.read(buffer, 0, (int) Math.min(buffer.length, remainingBytes));
      if (count < 0) {
        throw new IOException("The snapshot ended " + remainingBytes + " bytes too early");
      }
      return count;
    } catch (IOException failure) {
      readFailure = Optional.of(failure);
      throw failure;
    }
  }
}
