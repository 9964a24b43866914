package vaultsnapshot.recover;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import vaultsnapshot.archive.ArchiveVerifier;
import vaultsnapshot.archive.VerifiedSnapshot;
import vaultsnapshot.contents.SealedSnapshot;
import vaultsnapshot.stream.CopyingInputStream;
import vaultsnapshot.stream.StagedFile;
import vaultsnapshot.tasks.BoundedCall;
import vaultsnapshot.vault.SnapshotDownload;
import vaultsnapshot.vault.VaultSession;

/**
 * A verified snapshot of the running cluster. Closing it deletes its temporary file.
 *
 * @param raftIndex the last write that it certainly contains
 */
public record FreshSnapshot(StagedFile file, long raftIndex) implements AutoCloseable {
  /** Downloads a snapshot into {@code folder}. */
  public static FreshSnapshot take(VaultSession cluster, Path folder)
      throws IOException, InterruptedException {
    StagedFile file = StagedFile.createIn(folder);
    try (SnapshotDownload download = cluster.download()) {
      VerifiedSnapshot verified =
          BoundedCall.run(
              () -> ArchiveVerifier.verify(new CopyingInputStream(download, file)),
              Instant.now().plus(Duration.ofHours(1)),
              download::abort);
      return new FreshSnapshot(file, verified.meta().index());
    } catch (IOException | InterruptedException failure) {
      file.close();
      throw failure;
    }
  }

  public SealedSnapshot read() throws IOException {
    return new SealedSnapshot(file::open);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
