package vaultsnapshot.recovery.restore.send;

import java.time.Duration;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.TargetCluster;

/** The errors for a restore that has gone wrong after a node accepted the snapshot. */
record RestoreErrors(TargetCluster target) {
  private static final String FULL_DISK_CAUSE = "a full disk ('no space left on device')";

  ExplainedException applyTimeoutError(Duration timeout) {
    return new ExplainedException(
        "The node accepted the snapshot but didn't apply it within %s minutes. To find the cause in the node's log, see docs/outage/restore-hangs.md"
            .formatted(timeout.toMinutes()));
  }

  ExplainedException notReplicatedError(String newLeader) {
    return new ExplainedException(
        "%s failed before it replicated the snapshot. %s The cluster still has its old data, and %s is active now.%s"
            .formatted(
                target.advertisedAddress(),
                logAdvice(FULL_DISK_CAUSE),
                TerminalText.escapeLine(newLeader),
                oldLeaderAdvice()));
  }

  ExplainedException stillServesOldDataError() {
    return new ExplainedException(
        "%s accepted the snapshot, but the cluster is still serving its old data. %s%s"
            .formatted(target.advertisedAddress(), logAdvice(FULL_DISK_CAUSE), oldLeaderAdvice()));
  }

  ExplainedException rejectsRequestsError(VaultException failure) {
    return new ExplainedException(
        ("The node is active, but rejects requests: %s. This happens when Vault can't"
                + " write to any audit device, for example because the log collector is down. Fix"
                + " the audit device, then check whether the cluster has the snapshot's data.")
            .formatted(failure.getMessage()),
        failure);
  }

  ExplainedException noActiveNodeError() {
    return new ExplainedException(
        "%s accepted the snapshot, but no node is active yet. Once its log shows that the snapshot is applied, restart the nodes, and unseal them with the unseal keys that this cluster had before the restore. If that doesn't help, check their logs for the cause, such as an audit device that can't write its file."
            .formatted(target.advertisedAddress()));
  }

  ExplainedException nodeSealedError() {
    String advice = logAdvice("a failed audit device, lost leadership, or " + FULL_DISK_CAUSE);
    // With Shamir, a node can't reload a keyring that its own keys don't decrypt, and seals itself.
    return new ExplainedException(
        target.seal().isShamir()
            ? "%s is sealed after accepting the snapshot, and no other node is active. That is expected if the encryption key was rotated after an earlier restore. Unseal each node with the cluster's unseal keys, and check whether the cluster has the snapshot's data:\n  %s operator unseal -address=%s\nIf a node doesn't stay unsealed, the restore may have failed. %s"
                .formatted(
                    target.advertisedAddress(),
                    target.vaultOrBao(),
                    TerminalText.shellQuote(target.addressForCommands().toString()),
                    advice)
            : "%s is sealed after accepting the snapshot, and no other node is active. %s Then restart and unseal all nodes, and check whether the cluster has the snapshot's data."
                .formatted(target.advertisedAddress(), advice));
  }

  /** From outside, a node that was killed after a deadlock looks like one that failed by itself. */
  private String logAdvice(String otherCauses) {
    return target.isOpenBao()
        ? "Find the cause in the node's log, such as %s, and fix it.".formatted(otherCauses)
        : "If the node's log has 'stopping raft active node' with no 'applying snapshot' after it, Vault deadlocked: see docs/outage/restore-hangs.md. Otherwise, fix the error in that log, such as %s."
            .formatted(otherCauses);
  }

  /**
   * If a failed leader applied a snapshot that the others never got, it rejects the new leader's
   * Raft log, although {@code sys/health} reports a standby.
   */
  private String oldLeaderAdvice() {
    return target.standbyAddresses().isEmpty()
        ? ""
        : "\nThe failed node may have applied the snapshot on its own. It then looks like a healthy standby, but doesn't catch up%s. Keep clients away from it, restart and unseal it, and run '%s status' against it and the active node. If its 'Raft Applied Index' doesn't follow the active node's within a minute, replace it: see docs/outage/node-lost.md. Then run this command again."
            .formatted(
                target.isOpenBao() ? ", and serves outdated secrets" : "", target.vaultOrBao());
  }
}
