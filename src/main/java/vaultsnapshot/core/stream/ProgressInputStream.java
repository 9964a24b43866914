package vaultsnapshot.core.stream;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Reports how many bytes were read from a stream. */
public final class ProgressInputStream extends BulkReadInputStream {
  private final InputStream in;
  private final LongConsumer onBytes;
  private long readBytes;

  /**
   * @param onBytes receives the number of bytes so far, in the thread that reads. It receives 0 at
   *     once.
   */
  public ProgressInputStream(InputStream in, LongConsumer onBytes) {
    this.in = in;
    this.onBytes = onBytes;
    onBytes.accept(0);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = in.read(buffer, offset, length);
    if (count > 0) {
      readBytes += count;
      onBytes.accept(readBytes);
    }
    return count;
  }
}
