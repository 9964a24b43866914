package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.PauseState;
import vaultsnapshot.recovery.cluster.SealableNamespace;
import vaultsnapshot.recovery.cluster.TargetCluster;

/**
 * What {@code restore} will do. Computing it changes nothing.
 *
 * @param sealable the namespaces whose children won't answer afterwards
 */
public record RestorePlan(
    ClusterComparison comparison,
    OldCluster oldCluster,
    Replacement replacement,
    List<SealableNamespace> sealable) {
  /** Asks the cluster for the rest of the plan. */
  public static RestorePlan of(
      VaultSession cluster,
      ClusterComparison comparison,
      OldCluster oldCluster,
      Replacement replacement)
      throws IOException, InterruptedException {
    // The namespaces of another cluster's snapshot arrive sealed, and unsealing loads their
    // children.
    List<SealableNamespace> sealable =
        comparison.source() == ClusterComparison.Source.OTHER_CLUSTER
            ? List.of()
            : SealableNamespace.findAll(cluster, comparison.target());
    return new RestorePlan(comparison, oldCluster, replacement, sealable);
  }

  public TargetCluster target() {
    return comparison.target();
  }

  /** Returns whether the cluster keeps its own unseal keys and root tokens. */
  public boolean isRewritten() {
    return replacement instanceof RewrittenRestore;
  }

  /** Does what the plan says. After a failure, {@code restore} has the effect so far. */
  public RestoreResult run(Restore restore) throws IOException, InterruptedException {
    replacement.run(restore);
    boolean sealed = restore.sealedItself() && restore.effect() != Effect.APPLIED;
    PauseState pause =
        sealed ? PauseState.NONE : PauseState.afterRestore(restore.session().data(""));
    return new RestoreResult(sealed, restore.nodesToRestart(), pause);
  }
}
