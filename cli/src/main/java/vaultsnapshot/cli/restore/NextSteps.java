package vaultsnapshot.cli.restore;

import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.cluster.StageTexts;
import vaultsnapshot.cli.cluster.WarningTexts;
import vaultsnapshot.cli.plan.notes.AccessTexts;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.cluster.PauseState;
import vaultsnapshot.recovery.restore.Node;
import vaultsnapshot.recovery.restore.OperatorLogin;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.RestoreResult;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.SourceClusterState;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/** Texts that {@code restore} prints after the user has confirmed. */
final class NextSteps {
  private static final String NEW_SPARE_KEY =
      "Create a new spare key after this cluster's first backup, so that you can decrypt its snapshots if its KMS key is lost. Your old spare key works only for the old cluster's snapshots:";

  private static final String POSSIBLE_PAUSE =
      "If clients get HTTP 429, the snapshot may have been taken while 'recover' or 'undo' was blocking them with rate limit quotas. To unblock them, run:";

  private NextSteps() {}

  /** Returns the message that says where the pre-restore backup is, and how to roll back to it. */
  static String describeBackup(RestorePlan plan, String backup, CommandRenderer commands) {
    ClusterComparison comparison = plan.comparison();
    if (comparison.target().contents().isEmpty()) {
      return "Backed up this new cluster's current data (only the default mounts and policies) to %s"
          .formatted(backup);
    }
    // Warn that the snapshot's root tokens can survive a rollback. The rollback re-encrypts the
    // backup for this cluster, and such a restore keeps all root tokens that the cluster has at
    // that time.
    String rootTokens =
        comparison.source() == ClusterComparison.SourceRelation.TARGET
                || plan.sourceState() == SourceClusterState.RUNS
            ? ""
            : "\nIf the snapshot is from another cluster, its root tokens can still work here after a rollback. The rollback prints the commands that revoke them.";
    return "Backed up the current data. " + rollback(comparison, backup, commands) + rootTokens;
  }

  static String rollback(ClusterComparison comparison, String backup, CommandRenderer commands) {
    // The rollback command needs --move after restoring another cluster's snapshot, because the CLI
    // then can't tell that the backup was taken from this cluster.
    return "To roll back this restore, run:"
        + (comparison.source() == ClusterComparison.SourceRelation.OTHER_CLUSTER
            ? commands.line("restore", backup, "--move")
            : commands.line("restore", backup));
  }

  /**
   * Returns advice on choosing another snapshot, in case the user restored the wrong one.
   *
   * @param begin the time at which this restore began
   * @param historyOption the option that selected other tools' backups, or an empty string
   */
  static String otherSnapshotAdvice(
      ClusterComparison comparison, Instant begin, String historyOption) {
    // If the target cluster was empty, recommend a snapshot from before the old cluster was lost. A
    // scheduled backup may since have stored the new cluster's empty data.
    String limit =
        comparison.target().contents().isEmpty()
            ? "the old cluster was lost"
            : "this restore began (" + begin.truncatedTo(ChronoUnit.SECONDS) + ")";
    return "If this was the wrong snapshot, run 'vault-snapshot list%s' and restore another one taken before %s. Avoid 'newest': backups after that time may contain the data that you just restored."
        .formatted(historyOption, limit);
  }

  /**
   * Returns the result of a restore, followed by a numbered list of next steps.
   *
   * @param repairs the steps that save or recover what is newer than the snapshot, such as keys and
   *     passwords. They come before the steps for clients, which depend on them
   */
  static String resultAndSteps(
      RestorePlan plan,
      RestoreResult result,
      List<String> repairs,
      boolean needsSpareKey,
      CommandRenderer commands,
      ListLimit listLimit) {
    ClusterComparison comparison = plan.comparison();
    String report = WarningTexts.report(plan.payload().report(), listLimit);
    boolean newCluster = comparison.hasNewClusterOption() && !plan.isRewritten();
    String outcome =
        newCluster && result.sealed()
            ? "The node accepted the snapshot and sealed itself. This is expected with --new-cluster.\n"
                + report
            : headline(result, report)
                + report
                + checks(result, listLimit)
                + pause(plan, result, commands);
    outcome += RestoreTexts.reminders(plan);
    RevocationTexts revocations = new RevocationTexts(plan.target(), commands);
    List<String> steps = new ArrayList<>();
    if (newCluster) {
      steps.addAll(completeNewCluster(comparison, plan.nodes().getLast(), commands));
    } else {
      if (!result.nodesToRestart().isEmpty()) {
        steps.add(RestoreTexts.unavailableNodesWarning(plan));
        steps.add(restarts(comparison, result.nodesToRestart()));
      } else if (result.mounts().errorsByMount().isEmpty()) {
        // Say this only if all mounts respond, because repairing a mount can require a restart.
        outcome += "No node needs a restart.\n";
      }
      steps.add(checkCluster(plan));
      plan.impact()
          .operatorLogin()
          .ifPresent(access -> steps.add(revocations.revokeKeptRootTokens(access)));
      steps.add(RestoreTexts.selfSealedNamespacesWarning(plan));
    }
    if (result.sealed()) {
      VersionTexts.ifNoNodeIsActive(plan).ifPresent(steps::add);
      steps.add(POSSIBLE_PAUSE + commands.line("end-pause"));
    }
    steps.addAll(SettingsTexts.steps(plan, commands));
    steps.addAll(repairs);
    if (plan.sourceState() != SourceClusterState.RUNS) {
      steps.addAll(
          revocations.revokeRevivedTokens(
              plan.impact()
                  .consequences()
                  .filter(Consequences::isCompared)
                  .map(Consequences::leases),
              listLimit));
      plan.impact()
          .consequences()
          .flatMap(found ->
              AccessTexts.destroyAdvice(
                  found.accessChanges().stream().map(Consequences.AccessRow::change).toList(), ""))
          .ifPresent(steps::add);
      String lockout = ClientTexts.lockout(plan.target().cliProgram(), commands);
      steps.addAll(ClientTexts.steps(plan.impact().consequences(), lockout, listLimit));
    }
    if (needsSpareKey) {
      steps.add(NEW_SPARE_KEY + CommandRenderer.plain().line("spare-key"));
    }
    return outcome + numbered(steps);
  }

  /**
   * Formats the steps as a numbered list under "Next steps:", skipping empty ones. Continuation
   * lines are indented to align with their step's text.
   */
  static String numbered(List<String> steps) {
    StringBuilder text = new StringBuilder("Next steps:");
    int number = 1;
    for (String step : steps) {
      if (!step.isEmpty()) {
        String label = number++ + ". ";
        text.append('\n').append(label).append(step.indent(label.length()).strip());
      }
    }
    return text.toString();
  }

  private static String checkCluster(RestorePlan plan) {
    return """
    Check the cluster. %s
      export VAULT_ADDR=%s
      %s operator raft list-peers\
    """
        .formatted(
            login(plan), word(plan.target().addressForCommands()), plan.target().cliProgram());
  }

  private static String login(RestorePlan plan) {
    List<String> kept = new ArrayList<>();
    if (plan.impact().operatorLogin().filter(OperatorLogin::keepsKeys).isPresent()) {
      kept.add(plan.target().seal().isShamir() ? "unseal keys" : "recovery keys");
    }
    if (plan.impact().operatorLogin().filter(OperatorLogin::keepsRootTokens).isPresent()) {
      kept.add("root tokens");
    }
    if (plan.sourceState() == SourceClusterState.RUNS) {
      return (kept.isEmpty()
              ? ""
              : "This cluster kept its own %s. ".formatted(String.join(" and ", kept)))
          + "The source's passwords and secret IDs work here too, but its tokens don't.";
    }
    String old =
        "The snapshot's root tokens and users are valid again, including those that were"
            + " later revoked or deleted.";
    return kept.isEmpty()
        ? "Log in with a token or user that existed when the snapshot was taken. " + old
        : "This cluster kept its %s. %s".formatted(String.join(" and ", kept), old);
  }

  private static String checks(RestoreResult result, ListLimit listLimit) {
    return RestoreTexts.mounts(result.mounts(), listLimit)
        + RestoreTexts.policies(result.policies(), listLimit);
  }

  private static String headline(RestoreResult result, String report) {
    if (!result.isUsable()) {
      return "The cluster has the snapshot's data, but clients can't use all of it yet. Fix the problems listed here.\n";
    }
    return report.isEmpty()
        ? "Restored.\n"
        : "Restored, with these differences from the snapshot:\n";
  }

  /**
   * Returns the message for a snapshot that was taken during a pause, and so contains its rate
   * limit quotas.
   */
  private static String pause(RestorePlan plan, RestoreResult result, CommandRenderer commands) {
    if (result.pause().equals(PauseState.NONE)) {
      return "";
    }
    if (result.pause().equals(PauseState.UNKNOWN)) {
      return "The cluster is rejecting requests. The snapshot may have been taken while 'recover' or 'undo' was blocking clients with rate limit quotas. To unblock them, wait until a node is active, log in as an administrator and run: "
          + commands.inline("end-pause")
          + "\n";
    }
    if (result
        .pause()
        .equals(new PauseState(PauseState.Clients.PAUSE_ENDED, List.of(), List.of()))) {
      return "This snapshot was taken while 'recover' or 'undo' was blocking clients with rate limit quotas. The CLI has reset those quotas, so no action is needed.\n";
    }
    return "This snapshot was taken while 'recover' or 'undo' was blocking clients with rate limit quotas, so the restore brought those quotas back. "
        + StageTexts.describePauseState(result.pause(), plan.target().cliProgram())
        + "\n";
  }

  private static String restarts(ClusterComparison comparison, List<Node> nodes) {
    Seal seal = comparison.target().seal();
    return "Restart these nodes in this order, so that each uses the restored data. Each must be unsealed before you restart the next one."
        + (seal.isShamir() ? " Repeat the unseal command for each key share." : "")
        + (comparison.target().isOpenBao()
            ? " If a node was down during the restore, start it, let it catch up, and then restart it."
            : "")
        + (nodes.stream().anyMatch(Node::sharesAddress)
            ? " Replace PORT with the node's API port (usually 8200). Don't use the shared"
                + " api_addr, because the load balancer may route to a different node."
            : "")
        + nodes.stream()
            .map(node ->
                "\n  %s:\n    %s\n    %s"
                    .formatted(
                        name(node), restart(comparison, node), unseal(comparison, node, seal)))
            .collect(Collectors.joining());
  }

  static String name(Node node) {
    return Printable.escapeLine("%s (Raft address %s)".formatted(node.id(), node.raftAddress()));
  }

  private static List<String> completeNewCluster(
      ClusterComparison comparison, Node node, CommandRenderer commands) {
    Seal seal = comparison.snapshotOrigin().seal();
    return List.of(
        "%s Restart Vault on %s:\n  %s"
            .formatted(RestoreTexts.newSeal(comparison), name(node), restart(comparison, node)),
        "%s. If it stays sealed, check its log to see whether it applied the snapshot.\n  %s"
            .formatted(
                seal.isShamir()
                    ? "Unseal the node with the keys that were valid when the snapshot was taken"
                    : "Check that the node has unsealed itself",
                unseal(comparison, node, seal)),
        "Start Vault on each remaining node with an empty data directory. Join it to the cluster%s:%s"
            .formatted(
                seal.isShamir() ? ", and unseal it with the same keys" : "",
                commands
                    .withAddress(URI.create("https://OTHER_NODE:8200"))
                    .line("raft", "join", node.address().toString())));
  }

  private static String restart(ClusterComparison comparison, Node node) {
    return // Unlike a URL, ssh takes an IPv6 address without brackets.
    "ssh "
        + Printable.shellWord(node.host().replaceAll("[\\[\\]]", ""))
        + " sudo systemctl restart "
        + (comparison.target().isOpenBao() ? "openbao" : "vault");
  }

  /** Returns the command that unseals the node, or shows whether it has unsealed itself. */
  private static String unseal(ClusterComparison comparison, Node node, Seal seal) {
    return comparison.target().cliProgram()
        + (seal.isShamir() ? " operator unseal -address=" : " status -address=")
        + (node.sharesAddress()
            ? Printable.shellWord(node.address().getScheme() + "://" + node.host() + ":PORT")
            : word(node.address()));
  }

  private static String word(URI node) {
    return Printable.shellWord(node.toString());
  }
}
