package vaultsnapshot.recovery.write.pause;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import vaultsnapshot.core.stream.BulkReadInputStream;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.Step;
import vaultsnapshot.core.vault.RaftApi;

/** Reads an archive, and runs a check before it returns the end, without which Vault ignores it. */
final class HeldBackEnd extends BulkReadInputStream {
  private final InputStream in;
  private final Runnable onRead;
  private final Step check;
  private long beforeEnd;
  private boolean checked;

  HeldBackEnd(StagedFile archive, Runnable onRead, Step check) throws IOException {
    this.in = archive.open();
    this.beforeEnd = archive.sizeBytes() - RaftApi.END_BYTES;
    this.onRead = onRead;
    this.check = check;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    onRead.run();
    if (beforeEnd > 0) {
      int count = in.read(buffer, offset, (int) Math.min(beforeEnd, length));
      beforeEnd -= count;
      return count;
    }
    if (!checked) {
      try {
        check.run();
      } catch (InterruptedException interrupted) {
        throw new InterruptedIOException("Interrupted.");
      }
      checked = true;
    }
    return in.read(buffer, offset, length);
  }
}
