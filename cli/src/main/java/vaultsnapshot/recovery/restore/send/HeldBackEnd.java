package vaultsnapshot.recovery.restore.send;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import vaultsnapshot.core.stream.BulkReadInputStream;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.vault.RaftApi;

/**
 * Streams an archive, and runs a callback before it releases the last bytes. Vault doesn't restore
 * an archive until it has them.
 */
final class HeldBackEnd extends BulkReadInputStream {
  private final InputStream archive;
  private final IoRunnable beforeEnd;
  private long bytesUntilEnd;
  private boolean released;

  /** Wraps an archive of the given size. The caller closes {@code archive}. */
  HeldBackEnd(InputStream archive, long sizeBytes, IoRunnable beforeEnd) {
    this.archive = archive;
    this.bytesUntilEnd = sizeBytes - RaftApi.END_BYTES;
    this.beforeEnd = beforeEnd;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    if (bytesUntilEnd > 0) {
      int count = archive.read(buffer, offset, (int) Math.min(bytesUntilEnd, length));
      bytesUntilEnd -= Math.max(0, count);
      return count;
    }
    if (!released) {
      try {
        beforeEnd.run();
      } catch (InterruptedException interrupted) {
        throw new InterruptedIOException("Interrupted.");
      }
      released = true;
    }
    return archive.read(buffer, offset, length);
  }
}
