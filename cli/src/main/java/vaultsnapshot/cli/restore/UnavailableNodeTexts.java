package vaultsnapshot.cli.restore;

import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.restore.RestorePlan;

/**
 * The advice about nodes that may miss a restore. It predicts nothing for a single node, because a
 * healthy node that the CLI can't reach is listed too. An empty text means "doesn't apply".
 */
final class UnavailableNodeTexts {
  /** The running nodes switch to the snapshot's keys, and such a node can't fetch them any more. */
  private static final String STAYS_BEHIND_RISK =
      "The snapshot may have other TLS keys for traffic between nodes, so a node that is down or sealed during the restore may never catch up, although autopilot calls it healthy.";

  private UnavailableNodeTexts() {}

  static String planWarning(RestorePlan plan) {
    return describe(plan, "Start and unseal such a node before you confirm.");
  }

  static String stepBeforeRestarts(RestorePlan plan) {
    return describe(
        plan,
        "Once such a node is unsealed, run '%s status' against it and the active node, and compare 'Raft Applied Index'. If it stays behind for a minute, replace it before you restart any node."
            .formatted(plan.target().vaultOrBao()));
  }

  private static String describe(RestorePlan plan, String adviceIfKeysDiffer) {
    if (plan.unavailableNodes().isEmpty()) {
      return "";
    }
    String quorumWarning =
        "These nodes are down, sealed or unreachable from this machine: %s. While a node is down or sealed, restarting another one can cost the cluster its quorum. Before you restart any other node, make sure that these are running and unsealed, or replace them (docs/outage/node-lost.md)."
            .formatted(TerminalText.escapeLine(String.join(", ", plan.unavailableNodes())));
    return plan.mayReplaceRaftTlsKeys()
        ? "%s\n%s %s".formatted(quorumWarning, STAYS_BEHIND_RISK, adviceIfKeysDiffer)
        : quorumWarning;
  }
}
