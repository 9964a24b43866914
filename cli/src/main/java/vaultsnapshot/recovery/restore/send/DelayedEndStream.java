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
final class DelayedEndStream extends BulkReadInputStream {
  private final InputStream archive;
  private final IoRunnable beforeLastBytes;
  private long bytesUntilHoldBack;
  private boolean isEndReleased;

  /** Holds back the last {@link RaftApi#ARCHIVE_END_BYTES}. The caller closes {@code archive}. */
  DelayedEndStream(InputStream archive, long sizeBytes, IoRunnable beforeLastBytes) {
    this.archive = archive;
    this.bytesUntilHoldBack = sizeBytes - RaftApi.ARCHIVE_END_BYTES;
    this.beforeLastBytes = beforeLastBytes;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    if (bytesUntilHoldBack > 0) {
      int count = archive.read(buffer, offset, (int) Math.min(bytesUntilHoldBack, length));
      bytesUntilHoldBack -= Math.max(0, count);
      return count;
    }
    if (!isEndReleased) {
      try {
        beforeLastBytes.run();
      } catch (InterruptedException interrupted) {
        throw new InterruptedIOException("Interrupted.");
      }
      isEndReleased = true;
    }
    return archive.read(buffer, offset, length);
  }
}
