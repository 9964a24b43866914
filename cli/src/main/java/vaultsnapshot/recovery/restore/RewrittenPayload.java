package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.edit.RewrittenArchive;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;

/**
 * Restores a snapshot that is rewritten for a cluster. Afterwards, the cluster still has its unseal
 * keys and root tokens.
 *
 * @param keepsRecord tests whether the snapshot's record at a storage key is uploaded unchanged
 */
public record RewrittenPayload(
    RewrittenArchive archive,
    long sizeBytes,
    RewriteReport report,
    IncomingSnapshot.Rewritten incomingSnapshot,
    Predicate<String> keepsRecord,
    RootTokens.KeptTokens keptTokens)
    implements RestorePayload {
  /**
   * Changes no cluster. {@code version} is that of the server that wrote the snapshot. {@code
   * operatorAccessor} identifies the CLI's token, which a copy keeps if it is a root token.
   */
  public static RewrittenPayload prepare(
      UnsealedSnapshot snapshot,
      ServerVersion version,
      UnsealedSnapshot target,
      SnapshotRewriter.Purpose purpose,
      Plugin.Catalog plugins,
      Optional<String> operatorAccessor)
      throws IOException {
    SnapshotRewriter rewriter =
        new SnapshotRewriter(snapshot, target, purpose, plugins, operatorAccessor);
    RewrittenArchive archive = rewriter.archive();
    IncomingSnapshot.Rewritten incoming =
        new IncomingSnapshot.Rewritten(version, rewriter.mountTableSize(), target);
    return new RewrittenPayload(
        archive,
        archive.sizeBytes(),
        rewriter.report(),
        incoming,
        rewriter::keepsSourceRecord,
        rewriter.rootTokens());
  }

  @Override
  public void restoreWith(Restore restore, IoRunnable beforeLastBytes)
      throws IOException, InterruptedException {
    restore.sendAndWait(archive::open, sizeBytes, /* force= */ false, beforeLastBytes);
    restore.unsealIfSealed(incomingSnapshot.targetSnapshot().enteredKeys());
  }
}
