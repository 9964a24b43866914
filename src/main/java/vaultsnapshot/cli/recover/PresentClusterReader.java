package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import vaultsnapshot.cli.restore.PresentData;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.archive.UnpackedArchive;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.recover.paused.PresentCluster;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/** Takes a snapshot of the cluster when a plan first needs it, and keeps it until it is closed. */
final class PresentClusterReader implements Task<PresentCluster>, AutoCloseable {
  private final ClusterAccess access;
  private Optional<StagedFile> file = Optional.empty();
  private Optional<PresentCluster> cluster = Optional.empty();

  PresentClusterReader(ClusterAccess access) {
    this.access = access;
  }

  @Override
  public PresentCluster run() throws IOException, InterruptedException {
    if (cluster.isEmpty()) {
      VaultSession session = access.logIn();
      cluster =
          Optional.of(
              PresentCluster.read(session, TargetCluster.read(session), () -> open(session)));
    }
    return cluster.orElseThrow();
  }

  /** A plan reads the snapshot many times, so it is unpacked, with an index. */
  private OpenSnapshot open(VaultSession session) throws IOException, InterruptedException {
    CommandContext context = access.context();
    StagedFile unpacked = StagedFile.createIn(context.temporaryFolder());
    file = Optional.of(unpacked);
    try (StagedFile packed = StagedFile.createIn(context.temporaryFolder());
        OpenSnapshot opened =
            access
                .input()
                .withKeysFirst(
                    () -> PresentData.open(context, session, packed, access.unsealer()));
        InputStream archive = packed.open()) {
      UnpackedArchive content = new UnpackedArchive(archive, unpacked);
      return opened.readingFrom(() -> content.open(_ -> {}, () -> {}));
    }
  }

  /** Frees the disk for the snapshots of the pause. The keys stay. */
  void deleteData() throws IOException {
    if (file.isPresent()) {
      file.get().close();
    }
  }

  @Override
  public void close() throws IOException {
    cluster.ifPresent(present -> present.snapshot().close());
    deleteData();
  }
}
