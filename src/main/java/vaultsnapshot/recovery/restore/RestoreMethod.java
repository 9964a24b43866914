package vaultsnapshot.recovery.restore;

import java.util.function.Predicate;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/** How {@code restore} sends a snapshot to a cluster. */
public enum RestoreMethod {
  /**
   * The snapshot is sent unchanged, with its own seal. This needs no keys, and the cluster gets the
   * snapshot's keys and tokens.
   */
  PLAIN,
  /** Changed for the cluster, which keeps its keys and root tokens. */
  REWRITTEN;

  /**
   * Chooses by what is known so far.
   *
   * @param mayUseKey whether the user's credentials can decrypt with a seal's key
   */
  public static RestoreMethod choose(
      ClusterComparison comparison, OldCluster oldCluster, Predicate<Seal> mayUseKey) {
    if (comparison.needsRewriting() || PLAIN.with(oldCluster) == REWRITTEN) {
      return REWRITTEN;
    }
    if (comparison.newCluster() || comparison.source() == ClusterComparison.Source.TARGET) {
      return PLAIN;
    }
    // A cluster with the same KMS key would take the snapshot as it is, but lose its root tokens.
    // That remains the way for users who may not use the key.
    return mayUseKey.test(comparison.origin().seal()) ? REWRITTEN : PLAIN;
  }

  /** Chooses again after the user has said whether the snapshot's cluster still runs. */
  public RestoreMethod with(OldCluster oldCluster) {
    // A copy must lose the leases, or it would delete the original's database users.
    return oldCluster == OldCluster.RUNS ? REWRITTEN : this;
  }
}
