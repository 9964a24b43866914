package vaultsnapshot.recovery.restore;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;

/** The data that a restore uploads: a snapshot, either unchanged or rewritten for the target. */
public interface RestorePayload {
  /** Reports what was removed or converted, and so won't work as it did in the source cluster. */
  RewriteReport report();

  long sizeBytes();

  IncomingSnapshot incomingSnapshot();

  /** Replaces the cluster's data with {@link Restore#sendAndWait}, which describes the callback. */
  void restoreWith(Restore restore, IoRunnable beforeLastBytes)
      throws IOException, InterruptedException;
}
