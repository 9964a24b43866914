package vaultsnapshot.recovery.restore;

import java.util.function.Predicate;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.RestorePurpose;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/** How {@code restore} sends a snapshot to a cluster. */
public enum RestoreMethod {
  /**
   * The snapshot is sent unchanged, with its own seal. The CLI needs no keys for this, and the
   * cluster gets the snapshot's unseal or recovery keys and its tokens.
   */
  SAME_SEAL,
  /** The snapshot is rewritten for the target, which keeps its own unseal keys and root tokens. */
  REWRITTEN;

  /**
   * Chooses the method from what is known before the user is asked anything.
   *
   * @param canUseSealKey tests whether the user's credentials can decrypt with a seal's external
   *     key, such as a KMS key
   */
  public static RestoreMethod choose(
      ClusterComparison comparison, RestorePurpose purpose, Predicate<Seal> canUseSealKey) {
    if (comparison.needsRewriting() || purpose.dropsKeysAndTokens()) {
      return REWRITTEN;
    }
    if (comparison.forcesNewCluster()
        || comparison.sourceRelation() == ClusterComparison.SourceRelation.SAME_CLUSTER) {
      return SAME_SEAL;
    }
    // Another cluster with the same KMS key would accept the snapshot unchanged, but lose its root
    // tokens. So prefer rewriting, and send it unchanged only if the user may not use the KMS key.
    return canUseSealKey.test(comparison.snapshotOrigin().seal()) ? REWRITTEN : SAME_SEAL;
  }

  /** Returns the method to use once the user has said whether the source cluster still runs. */
  public RestoreMethod rewrittenIfCopy(RestorePurpose purpose) {
    // Rewriting removes the leases. A copy that had them would revoke them, and so delete the
    // source cluster's database users.
    return purpose == RestorePurpose.TEST_COPY ? REWRITTEN : this;
  }
}
