package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.io.InputStream;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;

/** Restores a snapshot as it is. Afterwards, the cluster has the snapshot's keys and tokens. */
public record PlainRestore(Incoming.Unchanged incoming, Task<InputStream> snapshot, long sizeBytes)
    implements Replacement {
  @Override
  public RewriteReport report() {
    return new RewriteReport();
  }

  @Override
  public void run(Restore restore) throws IOException, InterruptedException {
    ClusterComparison comparison = incoming.comparison();
    restore.apply(snapshot, sizeBytes, comparison.newCluster());
    if (!comparison.mayEndSealed()) {
      restore.requireActiveNode();
    }
  }
}
