package vaultsnapshot.recovery.restore;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;

/** The data that a restore uploads: a snapshot, either unchanged or rewritten for the target. */
public interface RestorePayload {
  /**
   * Returns the report of what was removed from or converted in the snapshot, and so won't work as
   * it did in the source cluster.
   */
  RewriteReport report();

  /** Returns the size of the archive to upload. */
  long sizeBytes();

  /** Returns what the pre-restore checks need to know about the snapshot. */
  IncomingSnapshot incomingSnapshot();

  /**
   * Replaces the cluster's data, and waits until the cluster has applied it.
   *
   * @param beforeLastBytes a callback that runs before the last bytes are sent. If it fails,
   *     nothing is restored. See {@link Restore#apply}
   */
  void run(Restore restore, IoRunnable beforeLastBytes) throws IOException, InterruptedException;
}
