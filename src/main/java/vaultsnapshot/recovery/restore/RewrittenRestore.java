package vaultsnapshot.recovery.restore;

import java.io.IOException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.edit.RewrittenArchive;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;

/**
 * Restores a snapshot that is rewritten for a cluster. Afterwards, the cluster still has its own
 * unseal keys and root tokens.
 *
 * @param target a fresh snapshot of the cluster
 */
public record RewrittenRestore(
    RewrittenArchive archive, long sizeBytes, RewriteReport report, OpenSnapshot target)
    implements Replacement {
  /**
   * Rewrites a snapshot, and changes nothing. The parameters are those of {@link SnapshotRewriter}.
   */
  public static RewrittenRestore prepare(
      OpenSnapshot snapshot,
      OpenSnapshot target,
      SnapshotRewriter.Purpose purpose,
      Plugin.Catalog plugins)
      throws IOException {
    SnapshotRewriter rewriter = new SnapshotRewriter(snapshot, target, purpose, plugins);
    RewrittenArchive archive = rewriter.archive();
    return new RewrittenRestore(archive, archive.sizeBytes(), rewriter.report(), target);
  }

  @Override
  public void run(Restore restore) throws IOException, InterruptedException {
    restore.apply(archive::open, sizeBytes, false);
    restore.unseal(target.unsealKeys());
  }
}
