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
   * Creates a stream that reports its progress.
   *
   * @param onBytes the callback that receives the total number of bytes read so far, on the reading
   *     thread. This constructor calls it with 0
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
