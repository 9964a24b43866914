package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealServices;

/**
 * Restores a snapshot as it is. Afterwards, the cluster has the snapshot's keys and tokens.
 *
 * @param oldVersionFailure why the command couldn't decrypt with the old version of the seal's key
 *     that the next start needs
 */
public record PlainRestore(
    ClusterComparison comparison,
    Task<InputStream> snapshot,
    long sizeBytes,
    Optional<String> oldVersionFailure)
    implements Replacement {
  /**
   * Changes nothing. A node checks only the archive's checksums with its seal. The root key in the
   * archive can have an older version of the seal's key, which the node first needs when it starts
   * again.
   *
   * @throws ExplainedException if the cluster would then stay sealed
   */
  public static PlainRestore prepare(
      ClusterComparison comparison,
      Task<InputStream> snapshot,
      long sizeBytes,
      SealServices services)
      throws ExplainedException {
    Seal present = comparison.target().seal();
    Seal old = comparison.origin().seal();
    if (!present.hasOtherVersionThan(old)) {
      return new PlainRestore(comparison, snapshot, sizeBytes, Optional.empty());
    }
    Optional<String> refusal = services.whyNotOpened(old);
    // A refusal counts only if the user's credentials work for the present version.
    // A new cluster can get another key afterwards.
    if (refusal.isPresent() && !comparison.newCluster() && services.opens(present)) {
      throw new ExplainedException(
          "The seal doesn't decrypt the snapshot's root key, so the cluster would stay sealed after a restart. The cluster was not changed. "
              + refusal.get());
    }
    return new PlainRestore(comparison, snapshot, sizeBytes, refusal);
  }

  @Override
  public RewriteReport report() {
    return new RewriteReport();
  }

  @Override
  public void run(Restore restore) throws IOException, InterruptedException {
    restore.apply(snapshot, sizeBytes, comparison.newCluster());
    if (!comparison.mayEndSealed()) {
      restore.requireActiveNode();
    }
  }
}
