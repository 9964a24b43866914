package vaultsnapshot.recovery.restore;

import java.util.List;
import vaultsnapshot.recovery.cluster.MountCheck;
import vaultsnapshot.recovery.cluster.PolicyCheck;
import vaultsnapshot.recovery.gate.PauseState;

/**
 * What a restore has done.
 *
 * @param isSealed whether the node has sealed itself, so that nothing could be checked
 * @param nodesToRestart the nodes that need a restart, in the order in which to restart them
 * @param pauseState whether clients are still paused, which can happen if the snapshot was taken
 *     during a pause
 */
public record RestoreResult(
    boolean isSealed,
    List<Node> nodesToRestart,
    PauseState pauseState,
    MountCheck mountCheck,
    PolicyCheck policyCheck) {
  public boolean isClusterUsable() {
    return !pauseState.mayBePaused()
        && mountCheck.errorsByMount().isEmpty()
        && policyCheck.errorsByPolicy().isEmpty();
  }
}
