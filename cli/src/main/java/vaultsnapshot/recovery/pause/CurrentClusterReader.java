package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;
import vaultsnapshot.vault.DataApi;

/**
 * Takes a snapshot of the running cluster when a plan first needs one, and returns the same one
 * until {@link #discardSnapshot}. After {@link #deleteSnapshotFile} or {@link #close}, it is still
 * returned, but its records can't be read.
 */
public final class CurrentClusterReader implements Task<CurrentCluster>, AutoCloseable {
  private final ClusterConnection connection;
  private Optional<StagedFile> file = Optional.empty();
  private Optional<CurrentCluster> cluster = Optional.empty();

  private long raftIndex;

  public CurrentClusterReader(ClusterConnection connection) {
    this.connection = connection;
  }

  @Override
  public CurrentCluster run() throws IOException, InterruptedException {
    return read(/* checksPausePermission= */ true);
  }

  /**
   * Like {@link #run}, but doesn't check that the token can pause clients. Only the call that takes
   * the snapshot checks anything, so a later {@code run} doesn't either.
   */
  public CurrentCluster readWithoutTokenCheck() throws IOException, InterruptedException {
    return read(/* checksPausePermission= */ false);
  }

  private CurrentCluster read(boolean checksPausePermission)
      throws IOException, InterruptedException {
    if (cluster.isPresent()) {
      return cluster.get();
    }
    VaultSession session = connection.logIn();
    RequiredCapabilities required =
        checksPausePermission ? RequiredCapabilities.PAUSE : RequiredCapabilities.UNDO;
    PermissionCheck check = new PermissionCheck(session, required);
    TargetCluster target = check.runExplainingDenial(() -> TargetCluster.read(session));
    RateLimits limits = check.runExplainingDenial(() -> RateLimits.read(DataApi.of(session, "")));
    if (checksPausePermission) {
      check.runExplainingDenial(() -> ClientPause.requireCapableToken(session, limits));
    }
    // A plan reads the snapshot many times, so it is unpacked, with an index.
    file = Optional.of(StagedFile.createIn(connection.temporaryDirectory()));
    Instant start = connection.clock().instant();
    UnpackedArchive archive = connection.takeSnapshot(session, file.get());
    raftIndex = archive.raftIndex();
    Duration downloadTime = Duration.between(start, connection.clock().instant());
    OpenSnapshot decryptedSnapshot =
        connection.decrypt(
            () -> archive.startPass(/* onPosition= */ _ -> {}, /* onClose= */ () -> {}));
    SnapshotMounts mounts = mountsWithDamageHidden(decryptedSnapshot);
    cluster =
        Optional.of(
            new CurrentCluster(session, target, limits, mounts, downloadTime, archive.sizeBytes()));
    return cluster.get();
  }

  private SnapshotMounts mountsWithDamageHidden(OpenSnapshot freshSnapshot) throws IOException {
    try {
      KnownDamage damage = KnownDamage.findInCluster(freshSnapshot);
      if (!damage.isEmpty()) {
        connection.reportDamage(damage.records());
      }
      return new SnapshotMounts(damage.viewWithoutDamage(freshSnapshot));
    } catch (DamagedArchiveException damagedTable) {
      freshSnapshot.close();
      throw damagedTable.rewordForLiveSnapshot();
    }
  }

  /** Discards the cluster's snapshot if the cluster has written anything since it was taken. */
  public void discardSnapshotIfOutdated() throws IOException, InterruptedException {
    VaultSession session = cluster.orElseThrow().session();
    if (session.vault().requireStillActive(session.node()).raftAppliedIndex() != raftIndex) {
      discardSnapshot();
    }
  }

  public boolean hasSnapshot() {
    return cluster.isPresent();
  }

  public void discardSnapshot() throws IOException {
    close();
    cluster = Optional.empty();
  }

  /**
   * Deletes the snapshot's temporary file, to free disk space for the snapshots that the pause
   * takes. The decryption keys stay in memory.
   */
  public void deleteSnapshotFile() throws IOException {
    if (file.isPresent()) {
      file.get().close();
    }
  }

  @Override
  public void close() throws IOException {
    cluster.ifPresent(current -> current.snapshot().close());
    deleteSnapshotFile();
  }
}
