package vaultsnapshot.core.stream;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Reports how many bytes were read from a stream. */
public final class ProgressInputStream extends BulkReadInputStream {
  private final InputStream in;
  private final LongConsumer onProgress;
  private long bytesRead;

  /** Reports 0 at once, and later the total number of bytes read, on the reading thread. */
  public ProgressInputStream(InputStream in, LongConsumer onProgress) {
    this.in = in;
    this.onProgress = onProgress;
    onProgress.accept(0);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = in.read(buffer, offset, length);
    if (count > 0) {
      bytesRead += count;
      onProgress.accept(bytesRead);
    }
    return count;
  }
}
