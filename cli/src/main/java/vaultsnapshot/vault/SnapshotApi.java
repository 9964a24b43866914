package vaultsnapshot.vault;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.stream.TeeInputStream;
import vaultsnapshot.core.tasks.DeadlineCall;
import vaultsnapshot.core.vault.SnapshotDownload;
import vaultsnapshot.core.vault.VaultSession;

/** Takes a fresh snapshot of the running cluster, and verifies it during the download. */
public record SnapshotApi(VaultSession session) {
  /** Downloads and verifies a snapshot. {@code onProgress} receives the byte count so far. */
  public VerifiedSnapshot downloadTo(OutputStream out, LongConsumer onProgress)
      throws IOException, InterruptedException {
    return download(
        onProgress, archive -> ArchiveVerifier.verify(new TeeInputStream(archive, out)));
  }

  @FunctionalInterface
  public interface Verifier<T> {
    T read(InputStream archive) throws IOException;
  }

  /** Downloads a snapshot, and passes it to {@code verifier}. Aborts at the session's deadline. */
  public <T> T download(LongConsumer onProgress, Verifier<T> verifier)
      throws IOException, InterruptedException {
    try (SnapshotDownload download = session.startDownload()) {
      InputStream archive = new ProgressInputStream(download, onProgress);
      return DeadlineCall.run(
          () -> verifier.read(archive), session.client().sender().deadline(), download::abort);
    } catch (DamagedArchiveException damaged) {
      throw damaged.rewordForFreshSnapshot();
    }
  }
}
