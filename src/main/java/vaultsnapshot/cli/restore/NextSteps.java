package vaultsnapshot.cli.restore;

import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.account.AwsProfileChoice;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.cluster.PauseState;
import vaultsnapshot.recovery.restore.Access;
import vaultsnapshot.recovery.restore.ClusterComparison;
import vaultsnapshot.recovery.restore.Node;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.RestoreResult;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/** Texts that {@code restore} prints after the user has confirmed. */
final class NextSteps {
  static final String NEW_SPARE_KEY =
      "The spare key that you used doesn't open this cluster's new snapshots. After its first backup, create one for it: vault-snapshot spare-key";

  private NextSteps() {}

  /** Returns how to undo the restore. */
  static String undo(ClusterComparison comparison, String backup) {
    if (comparison.target().contents().isEmpty()) {
      return "This cluster is new, so there is nothing to go back to. Its backup %s has no secrets engines, login methods or policies."
          .formatted(backup);
    }
    // The data of another cluster will hide that the backup was taken from this one.
    String move = comparison.source() == ClusterComparison.Source.OTHER_CLUSTER ? " --move" : "";
    return """
    Backed up the present data. To bring it back later, run:
      VAULT_ADDR=%s vault-snapshot restore %s%s%s\
    """
        .formatted(
            word(comparison.target().addressForCommands()),
            Printable.shellWord(backup),
            move,
            AwsProfileChoice.typedOptions());
  }

  /** Returns how to find the snapshots from before a restore that began at this time. */
  static String otherSnapshot(ClusterComparison comparison, Instant begin) {
    // A scheduled backup may already have stored the new cluster's empty data.
    String limit =
        comparison.target().contents().isEmpty()
            ? "the old cluster was lost"
            : begin.truncatedTo(ChronoUnit.SECONDS).toString();
    return "If this was the wrong snapshot, don't restore 'newest', which soon has this data too. Take one from before %s in 'vault-snapshot list'."
        .formatted(limit);
  }

  /** Returns the result, the nodes to restart, and how to check the cluster. */
  static String after(RestorePlan plan, RestoreResult result, Folding folding) {
    ClusterComparison comparison = plan.comparison();
    boolean rewritten = plan.isRewritten();
    if (comparison.newCluster() && !rewritten) {
      return RestoreTexts.report(plan.replacement().report(), folding)
          + RestoreTexts.reminders(plan)
          + completeNewCluster(comparison, plan.nodes().getLast(), result.sealed())
          + "\n"
          + (result.sealed() ? "" : checks(result, folding))
          + pause(plan, result).stripTrailing();
    }
    String report = RestoreTexts.report(plan.replacement().report(), folding);
    return """
    %s%s
    %s To check the cluster, run:
      export VAULT_ADDR=%s
      %s operator raft list-peers\
    """
        .formatted(
            headline(result, report)
                + report
                + checks(result, folding)
                + pause(plan, result)
                + RestoreTexts.reminders(plan)
                + (plan.sealable().isEmpty() ? "" : RestoreTexts.sealable(plan) + "\n"),
            restarts(comparison, result.nodesToRestart()),
            login(plan),
            word(comparison.target().addressForCommands()),
            comparison.target().program());
  }

  private static String login(RestorePlan plan) {
    List<String> kept = new ArrayList<>();
    if (plan.review().access().filter(Access::keepsKeys).isPresent()) {
      kept.add(plan.target().seal().isShamir() ? "unseal keys" : "recovery keys");
    }
    if (plan.review().access().filter(Access::keepsRootTokens).isPresent()) {
      kept.add("root tokens");
    }
    String old =
        "The snapshot's root tokens and users work again, also those that were revoked or deleted after it.";
    return kept.isEmpty()
        ? "Log in with a token or user from before the snapshot. " + old
        : "The cluster's own %s still work. %s".formatted(String.join(" and ", kept), old);
  }

  private static String checks(RestoreResult result, Folding folding) {
    return RestoreTexts.mounts(result.mounts(), folding)
        + RestoreTexts.policies(result.policies(), folding);
  }

  private static String headline(RestoreResult result, String report) {
    if (!result.isUsable()) {
      return "The cluster has the snapshot's data, but clients can't use all of it yet.\n";
    }
    return report.isEmpty()
        ? "Restored.\n"
        : "Restored, with these differences from the snapshot:\n";
  }

  /** Returns whole lines about a pause of {@code recover} that the snapshot contains. */
  private static String pause(RestorePlan plan, RestoreResult result) {
    if (result.sealed()) {
      return "If clients then get the error 429, the snapshot was taken while 'recover' had paused them. Run: vault-snapshot end-pause\n";
    }
    if (result.pause().equals(PauseState.NONE)) {
      return "";
    }
    return (result.pause().equals(PauseState.UNKNOWN)
            ? "The cluster refuses requests. The snapshot may have been taken while 'recover' had paused the clients. "
            : "The snapshot was taken while 'recover' had paused the clients. ")
        + StageTexts.state(result.pause(), plan.target().program())
        + "\n";
  }

  static String restarts(ClusterComparison comparison, List<Node> nodes) {
    Seal seal = comparison.target().seal();
    if (nodes.isEmpty()) {
      return "No node needs a restart.";
    }
    return "Restart these nodes in this order, so that each uses the restored data. Each must be unsealed before you restart the next one."
        + (seal.isShamir() ? " Repeat its unseal command for each key." : "")
        + (comparison.target().openBao()
            ? " A node that was down must first run and catch up, and then be restarted."
            : "")
        + (nodes.stream().anyMatch(Node::sharesAddress)
            ? " Replace PORT with the port of the node's own listener. Don't use the nodes' shared api_addr, because a load balancer answers for another node."
            : "")
        + nodes.stream()
            .map(node ->
                "\n  %s:\n    %s\n    %s"
                    .formatted(
                        name(node), restart(comparison, node), unseal(comparison, node, seal)))
            .collect(Collectors.joining());
  }

  static String name(Node node) {
    return Printable.line("%s (Raft address %s)".formatted(node.id(), node.raftAddress()));
  }

  private static String completeNewCluster(
      ClusterComparison comparison, Node node, boolean sealed) {
    Seal seal = comparison.origin().seal();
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
            (RestoreTexts.newSeal(comparison) + " Restart Vault on " + name(node) + ":").strip(),
            restart(comparison, node),
            seal.isShamir()
                ? "Unseal it with the keys that were valid when the snapshot was taken"
                : "Check that it has unsealed itself",
            unseal(comparison, node, seal),
            seal.isShamir() ? ", and unseal it with the same keys" : "",
            word(node.address()));
  }

  private static String restart(ClusterComparison comparison, Node node) {
    return // Unlike a URL, ssh takes an IPv6 address without brackets.
    "ssh "
        + Printable.shellWord(node.host().replaceAll("[\\[\\]]", ""))
        + " sudo systemctl restart "
        + (comparison.target().openBao() ? "openbao" : "vault");
  }

  /** Returns the command that unseals the node, or shows whether it has unsealed itself. */
  private static String unseal(ClusterComparison comparison, Node node, Seal seal) {
    return comparison.target().program()
        + (seal.isShamir() ? " operator unseal -address=" : " status -address=")
        + (node.sharesAddress()
            ? Printable.shellWord(node.address().getScheme() + "://" + node.host() + ":PORT")
            : word(node.address()));
  }

  private static String word(URI node) {
    return Printable.shellWord(node.toString());
  }
}
