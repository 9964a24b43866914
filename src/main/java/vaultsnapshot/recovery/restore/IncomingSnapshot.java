package vaultsnapshot.recovery.restore;

import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.edit.MountTableSize;
import vaultsnapshot.recovery.snapshot.seal.SealServices;

/** What {@link TargetCheck} must know about the snapshot that a server will get. */
public sealed interface IncomingSnapshot {
  /** Returns the server that wrote the data. */
  ServerVersion version();

  /**
   * A snapshot that is sent as it is.
   *
   * @param mountTable reads the size, which only matters for Vault
   * @param services the seals that the user's credentials reach
   * @param sealHasWorked whether the server has just sent a complete snapshot, which needs its seal
   */
  record Unchanged(
      ClusterComparison comparison,
      Task<MountTableSize> mountTable,
      SealServices services,
      boolean sealHasWorked)
      implements IncomingSnapshot {
    @Override
    public ServerVersion version() {
      return comparison.reported(comparison.origin().newestVersion());
    }
  }

  /**
   * A snapshot that was rewritten for the server: by {@code restore}, in a pause, or by {@code
   * open}. It has the server's own seal and nodes.
   *
   * @param fresh a complete snapshot that the server has just sent
   */
  record MadeForTarget(ServerVersion version, MountTableSize mountTable, OpenSnapshot fresh)
      implements IncomingSnapshot {}
}
