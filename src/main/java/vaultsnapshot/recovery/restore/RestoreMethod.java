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
  /** The snapshot is rewritten for the target, which keeps its own unseal keys and root tokens. */
  REWRITTEN;

  /**
   * Chooses the method from what is known before the user is asked anything.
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
    // A cluster with the same KMS key would accept the snapshot unchanged, but lose its root
    // tokens. That is the fallback for users without permission to use the key.
    return mayUseKey.test(comparison.origin().seal()) ? REWRITTEN : PLAIN;
  }

  /** Chooses again after the user has said whether the snapshot's cluster still runs. */
  public RestoreMethod with(OldCluster oldCluster) {
    // A copy must not get the leases, or it would delete the source cluster's database users.
    return oldCluster == OldCluster.RUNS ? REWRITTEN : this;
  }
}
