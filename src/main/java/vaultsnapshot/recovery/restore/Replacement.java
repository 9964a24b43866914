package vaultsnapshot.recovery.restore;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;

/** The data that replaces that of a cluster: a snapshot as it is, or rewritten for the cluster. */
public interface Replacement {
  /** Names what won't work as it did in the snapshot's cluster. */
  RewriteReport report();

  /** Returns the size of the archive to upload. */
  long sizeBytes();

  /** Returns what the checks of the target must know. */
  IncomingSnapshot incoming();

  /**
   * Replaces the cluster's data, and waits until the cluster has applied it.
   *
   * @param beforeEnd as in {@link Restore#apply}
   */
  void run(Restore restore, IoRunnable beforeEnd) throws IOException, InterruptedException;
}
