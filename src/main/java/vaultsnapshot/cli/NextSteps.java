package vaultsnapshot.cli;

import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.core.config.VaultAddressParser;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.contents.Seal;
import vaultsnapshot.recovery.restore.Replacement;
import vaultsnapshot.recovery.restore.Restore;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.RewrittenRestore;

/** Texts that {@code restore} prints after the user has confirmed. */
final class NextSteps {
  private NextSteps() {}

  /** Returns how to undo the restore. */
  static String undo(RestorePlan plan, String backup) {
    if (plan.target().contents().isEmpty()) {
      return "This cluster is new, so there is nothing to go back to. Its backup %s has no secrets engines, login methods or policies."
          .formatted(backup);
    }
    // The data of another cluster will hide that the backup was taken from this one.
    String move = plan.source() == RestorePlan.Source.OTHER_CLUSTER ? " --move" : "";
    return """
    Backed up the present data. To bring it back later, run:
      VAULT_ADDR=%s vault-snapshot restore %s%s\
    """
        .formatted(word(plan.target().address()), Printable.shellWord(backup), move);
  }

  /** Returns how to find the snapshots from before a restore that began at this time. */
  static String otherSnapshot(RestorePlan plan, Instant begin) {
    // A scheduled backup may already have stored the new cluster's empty data.
    String limit =
        plan.target().contents().isEmpty()
            ? "the old cluster was lost"
            : begin.truncatedTo(ChronoUnit.SECONDS).toString();
    return "If this was the wrong snapshot, don't restore 'newest', which soon has this data too. Take one from before %s in 'vault-snapshot list'."
        .formatted(limit);
  }

  /** Returns the result, the nodes to restart, and how to check the cluster. */
  static String after(RestorePlan plan, Replacement replacement, Restore restore) {
    boolean rewritten = replacement instanceof RewrittenRestore;
    if (plan.newCluster() && !rewritten) {
      return completeNewCluster(plan, restore.sealedItself());
    }
    String report = RestoreTexts.report(replacement.report());
    return """
    %s%s
    %s To check the cluster, run:
      export VAULT_ADDR=%s
      %s operator raft list-peers\
    """
        .formatted(
            report.isEmpty() ? "Restored.\n" : "Restored, except for this:\n" + report,
            restarts(plan, restore.nodesToRestart()),
            rewritten
                ? "The cluster's own unseal keys and root tokens still work, and so do the snapshot's users."
                : "Log in with a token or user from before the snapshot.",
            word(plan.target().address()),
            plan.target().program());
  }

  private static String restarts(RestorePlan plan, List<URI> nodes) {
    Seal seal = plan.target().seal();
    if (nodes.isEmpty()) {
      return "No node needs a restart.";
    }
    return "Restart these nodes in this order, so that each uses the restored data. Each must be unsealed before you restart the next one."
        + (seal.isShamir() ? " Repeat its unseal command for each key." : "")
        + nodes.stream()
            .map(node -> "\n  " + restart(plan, node) + "\n  " + unseal(plan, node, seal))
            .collect(Collectors.joining());
  }

  private static String completeNewCluster(RestorePlan plan, boolean sealed) {
    URI node = plan.target().address();
    Seal seal = plan.origin().seal();
    return """
    %s Next:
    1. %s
         %s
    2. %s. If that fails, the node's log says whether it could apply the snapshot.
         %s
    3. Start Vault on each other node with an empty data directory. Let the node join%s:
         VAULT_ADDR=https://OTHER_NODE:8200 vault-snapshot raft join %s\
    """
        .formatted(
            sealed ? "The node took the snapshot and sealed itself." : "Restored.",
            (RestoreTexts.newSeal(plan) + " Restart Vault:").strip(),
            restart(plan, node),
            seal.isShamir()
                ? "Unseal it with the keys that were valid when the snapshot was taken"
                : "Check that it has unsealed itself",
            unseal(plan, node, seal),
            seal.isShamir() ? ", and unseal it with the same keys" : "",
            word(node));
  }

  private static String restart(RestorePlan plan, URI node) {
    return "ssh "
        + Printable.shellWord(VaultAddressParser.host(node))
        + " sudo systemctl restart "
        + (plan.target().openBao() ? "openbao" : "vault");
  }

  /** Returns the command that unseals the node, or shows whether it has unsealed itself. */
  private static String unseal(RestorePlan plan, URI node, Seal seal) {
    return plan.target().program()
        + (seal.isShamir() ? " operator unseal -address=" : " status -address=")
        + word(node);
  }

  private static String word(URI node) {
    return Printable.shellWord(node.toString());
  }
}
