package vaultsnapshot.recovery.restore.check;

import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.edit.MountTableSize;
import vaultsnapshot.recovery.snapshot.seal.SealServices;

/** What {@link TargetCheck} must know about the snapshot that a server will get. */
public sealed interface IncomingSnapshot {
  /** Returns the product and version of the server that wrote the snapshot. */
  ServerVersion version();

  /**
   * A snapshot that is sent as it is, with its own seal.
   *
   * @param mountTableSizeReader a task that reads the size of the snapshot's mount table, which
   *     matters for Vault but not for OpenBao
   * @param sealServices the auto-unseal services, such as KMS, as accessed with the user's
   *     credentials
   * @param sealHasWorked whether the target server has just sent a complete snapshot, which proves
   *     that its seal works
   */
  record Unchanged(
      ClusterComparison comparison,
      Task<MountTableSize> mountTableSizeReader,
      SealServices sealServices,
      boolean sealHasWorked)
      implements IncomingSnapshot {
    @Override
    public ServerVersion version() {
      return comparison.reportedVersionOr(comparison.snapshotOrigin().newestVersion());
    }
  }

  /**
   * A snapshot that was rewritten for the target server: by {@code restore}, in a pause, or by
   * {@code open}. It has that server's own seal and nodes.
   *
   * @param targetSnapshot a complete snapshot that the target server has just sent
   */
  record MadeForTarget(
      ServerVersion version, MountTableSize mountTableSize, OpenSnapshot targetSnapshot)
      implements IncomingSnapshot {}
}
