package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.gate.PauseTokenCheck;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;
import vaultsnapshot.recovery.tasks.IoFunction;
import vaultsnapshot.vault.LogicalApi;

/**
 * Takes a snapshot of the running cluster when a plan first needs one, and returns the same one
 * until {@link #discardSnapshot}. After {@link #deleteSnapshotFile} or {@link #close}, it is still
 * returned, but its records can't be read.
 */
public final class CurrentClusterReader implements IoSupplier<ClusterWithSnapshot>, AutoCloseable {
  private final ClusterConnection connection;
  private final IoFunction<VaultSession, TargetCluster> targetReader;
  private Optional<TempFile> file = Optional.empty();
  private Optional<ClusterWithSnapshot> cluster = Optional.empty();

  private long raftIndex;

  public CurrentClusterReader(ClusterConnection connection) {
    this(connection, TargetCluster::readWithoutContents);
  }

  /** For a caller that only compares data, and so doesn't need the nodes to be described anew. */
  public CurrentClusterReader(ClusterConnection connection, TargetCluster knownTarget) {
    this(connection, _ -> knownTarget);
  }

  private CurrentClusterReader(
      ClusterConnection connection, IoFunction<VaultSession, TargetCluster> targetReader) {
    this.connection = connection;
    this.targetReader = targetReader;
  }

  @Override
  public ClusterWithSnapshot get() throws IOException, InterruptedException {
    return read(/* checksPausePermission= */ true);
  }

  /**
   * Like {@link #get}, but doesn't check that the token can pause clients. Only the call that takes
   * the snapshot checks anything, so a later {@code get} doesn't either.
   */
  public ClusterWithSnapshot readIgnoringPausePermission()
      throws IOException, InterruptedException {
    return read(/* checksPausePermission= */ false);
  }

  private ClusterWithSnapshot read(boolean checksPausePermission)
      throws IOException, InterruptedException {
    if (cluster.isPresent()) {
      return cluster.get();
    }
    VaultSession session = connection.logIn();
    // This checks nothing: it only chooses the policy that a denial suggests. It is undo that skips
    // the pause check, and its policy also covers a pause, which it may need later.
    RequiredCapabilities required =
        checksPausePermission ? RequiredCapabilities.PAUSE : RequiredCapabilities.UNDO;
    PermissionCheck check = new PermissionCheck(session, required);
    TargetCluster target = check.runExplainingDenial(() -> targetReader.apply(session));
    LogicalApi root = LogicalApi.of(session, "");
    RateLimits limits = check.runExplainingDenial(() -> RateLimits.read(root));
    limits.quotasByApiPath().values().forEach(quota -> RateLimits.avoidTripping(quota, root));
    if (checksPausePermission) {
      check.runExplainingDenial(() -> PauseTokenCheck.require(session, limits));
    }
    // A plan reads the snapshot many times, so it is unpacked, with an index.
    file = Optional.of(TempFile.createIn(connection.temporaryDirectory()));
    Instant start = connection.clock().instant();
    UnpackedArchive archive = connection.takeSnapshot(session, file.get());
    raftIndex = archive.raftIndex();
    Duration downloadTime = Duration.between(start, connection.clock().instant());
    UnsealedSnapshot snapshot =
        connection.decrypt(
            () -> archive.openCursor(/* onPosition= */ _ -> {}, /* onClose= */ () -> {}));
    SnapshotMounts mounts = mountsWithDamageHidden(snapshot);
    cluster =
        Optional.of(
            new ClusterWithSnapshot(
                session, target, limits, mounts, downloadTime, archive.stateSizeBytes()));
    return cluster.get();
  }

  private SnapshotMounts mountsWithDamageHidden(UnsealedSnapshot snapshot) throws IOException {
    try {
      DamagedRecords damage = DamagedRecords.findInCluster(snapshot);
      if (!damage.isEmpty()) {
        connection.reportDamage(damage.records());
      }
      return new SnapshotMounts(damage.filteredView(snapshot));
    } catch (DamagedArchiveException damagedTable) {
      snapshot.close();
      throw damagedTable.rewordForFreshSnapshot();
    }
  }

  public void discardSnapshotIfOutdated() throws IOException, InterruptedException {
    VaultSession session = cluster.orElseThrow().session();
    if (session.client().recheckActiveNode(session.node()).highestRaftIndex() != raftIndex) {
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
