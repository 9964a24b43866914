package vaultsnapshot.vault;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.stream.CopyingInputStream;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.tasks.BoundedCall;
import vaultsnapshot.core.vault.SnapshotDownload;
import vaultsnapshot.core.vault.VaultSession;

/** Takes a fresh snapshot of the running cluster, and verifies it during the download. */
public record SnapshotApi(VaultSession session) {
  /** Downloads and verifies a snapshot. {@code onProgress} receives the byte count so far. */
  public VerifiedSnapshot downloadTo(OutputStream out, LongConsumer onProgress)
      throws IOException, InterruptedException {
    return download(
        onProgress, archive -> ArchiveVerifier.verify(new CopyingInputStream(archive, out)));
  }

  @FunctionalInterface
  public interface Reader<T> {
    T read(InputStream archive) throws IOException;
  }

  /** Downloads a snapshot, and passes it to {@code reader}. Aborts at the session's deadline. */
  public <T> T download(LongConsumer onProgress, Reader<T> reader)
      throws IOException, InterruptedException {
    try (SnapshotDownload download = session.startDownload()) {
      InputStream archive = new ProgressInputStream(download, onProgress);
      return BoundedCall.run(
          () -> reader.read(archive), session.vault().sender().deadline(), download::abort);
    } catch (DamagedArchiveException damaged) {
      throw damaged.rewordForLiveSnapshot();
    }
  }
}
