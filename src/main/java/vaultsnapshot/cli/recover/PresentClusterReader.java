package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.restore.PresentData;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.recover.paused.PresentCluster;

/** Takes a snapshot of the cluster when a plan first needs it, and keeps it until it is closed. */
final class PresentClusterReader implements Task<PresentCluster>, AutoCloseable {
  private final RecoverDialog dialog;
  private Optional<StagedFile> file = Optional.empty();
  private Optional<PresentCluster> cluster = Optional.empty();

  PresentClusterReader(RecoverDialog dialog) {
    this.dialog = dialog;
  }

  @Override
  public PresentCluster run() throws IOException, InterruptedException {
    if (cluster.isEmpty()) {
      VaultSession session = dialog.logIn();
      StagedFile fresh = StagedFile.createIn(dialog.context().temporaryFolder());
      file = Optional.of(fresh);
      cluster =
          Optional.of(
              PresentCluster.read(
                  session,
                  TargetCluster.read(session),
                  () ->
                      dialog
                          .input()
                          .withKeysFirst(() ->
                              PresentData.open(
                                  dialog.context(), session, fresh, dialog.unsealer()))));
    }
    return cluster.orElseThrow();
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
