package vaultsnapshot.recovery.restore.check;

import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.MountTableSize;
import vaultsnapshot.recovery.snapshot.seal.SealServices;

/** What {@link TargetCheck} must know about the snapshot that a server will get. */
public sealed interface IncomingSnapshot {
  /** Returns the product and version of the server that wrote the snapshot. */
  ServerVersion version();

  /**
   * A snapshot that is sent as it is, with its own seal.
   *
   * @param readTableSize a task that reads the size of the snapshot's mount table, which matters
   *     for Vault but not for OpenBao
   * @param sealServices the auto-unseal services, such as KMS, as accessed with the user's
   *     credentials
   * @param isTargetSealProven whether the target server has just sent a complete snapshot, which
   *     proves that its seal works
   */
  record SameSeal(
      ClusterComparison comparison,
      IoSupplier<MountTableSize> readTableSize,
      SealServices sealServices,
      boolean isTargetSealProven)
      implements IncomingSnapshot {
    @Override
    public ServerVersion version() {
      return comparison.reportedVersionOr(comparison.snapshotOrigin().highestVersionRun());
    }
  }

  /**
   * A snapshot that was rewritten for the target server: by {@code restore}, in a pause, or by
   * {@code open}. It has that server's own seal and nodes.
   *
   * @param targetSnapshot a complete snapshot that the target server has just sent
   */
  record Rewritten(
      ServerVersion version, MountTableSize mountTableSize, UnsealedSnapshot targetSnapshot)
      implements IncomingSnapshot {}
}
