package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.io.InputStream;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.Declarations;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.edit.RewrittenArchive;

/**
 * Restores a snapshot that keeps its own seal. Afterwards, the cluster has the unseal or recovery
 * keys and the tokens of the snapshot.
 */
public record PlainRestore(
    IncomingSnapshot.Unchanged incoming,
    Task<InputStream> snapshot,
    long sizeBytes,
    RewriteReport report)
    implements Replacement {

  /**
   * Returns this restore without the snapshot's audit devices and plugins that conflict with the
   * server's configuration file.
   */
  PlainRestore fittedTo(Declarations declared, OpenSnapshot decrypted) throws IOException {
    Declarations.Fitted fitted = declared.fit(decrypted);
    if (fitted.archive().isEmpty()) {
      return new PlainRestore(incoming, snapshot, sizeBytes, fitted.report());
    }
    RewrittenArchive archive = fitted.archive().get();
    return new PlainRestore(incoming, archive::open, archive.sizeBytes(), fitted.report());
  }

  @Override
  public void run(Restore restore, IoRunnable beforeEnd) throws IOException, InterruptedException {
    ClusterComparison comparison = incoming.comparison();
    restore.apply(snapshot, sizeBytes, comparison.newCluster(), beforeEnd);
    if (!comparison.mayEndSealed()) {
      restore.requireActiveNode();
    }
  }
}
