package vaultsnapshot.cli.restore;

import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.cluster.RestoreWarningTexts;
import vaultsnapshot.cli.plan.notes.AccessTexts;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.restore.AccessAfterRestore;
import vaultsnapshot.recovery.restore.Node;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.RestoreResult;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.RestorePurpose;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/** What {@code restore} prints after the confirmation: the backup, result and next steps. */
final class RestoreResultTexts {
  private static final String NEW_SPARE_KEY_STEP =
      "Create a new spare key after this cluster's first backup, so that you can decrypt its snapshots if its KMS key is lost. An old spare key works only for the old cluster's snapshots:";

  private static final String VAULT_ADDR_STEP =
      "If this cluster's address differs from the old one's, set the backup stack's parameter VaultAddr and deploy, or the next backup fails.";

  private static final String END_PAUSE_STEP =
      "If clients get HTTP 500 or 429, the snapshot may have been taken while 'recover' or 'undo' was blocking them with rate limit quotas. To unblock them, run:";

  private RestoreResultTexts() {}

  static String describeBackup(RestorePlan plan, String location, CommandRenderer commands) {
    ClusterComparison comparison = plan.comparison();
    if (comparison.target().contents().hasOnlyDefaults()) {
      return "Backed up this new cluster's current data (only the default mounts and policies) to %s"
          .formatted(location);
    }
    // Rolling back rewrites the backup, and so keeps the cluster's root tokens, which by then
    // include the snapshot's. With --copy or --new-keys, it never gets those.
    String rootTokenWarning =
        comparison.sourceRelation() == ClusterComparison.SourceRelation.SAME_CLUSTER
                || plan.purpose().dropsKeysAndTokens()
            ? ""
            : "\nIf the snapshot is from another cluster, its root tokens can still work here after a rollback. The rollback prints the commands that revoke them.";
    return "Backed up the current data. "
        + rollbackAdvice(comparison, location, commands)
        + rootTokenWarning;
  }

  static String rollbackAdvice(
      ClusterComparison comparison, String location, CommandRenderer commands) {
    // The rollback command needs --move after restoring another cluster's snapshot, because the CLI
    // then can't tell that the backup was taken from this cluster.
    return "To roll back this restore, run:"
        + (comparison.sourceRelation() == ClusterComparison.SourceRelation.OTHER_CLUSTER
            ? commands.onNewLine("restore", location, "--move")
            : commands.onNewLine("restore", location));
  }

  /** {@code historyOption} is the option that selected other tools' backups, or an empty string. */
  static String adviceIfWrongSnapshot(
      ClusterComparison comparison, Instant startedAt, String historyOption) {
    // If the target cluster was empty, recommend a snapshot from before the old cluster was lost. A
    // scheduled backup may since have stored the new cluster's empty data.
    String cutoffText =
        comparison.target().contents().hasOnlyDefaults()
            ? "the old cluster was lost"
            : "this restore began (" + startedAt.truncatedTo(ChronoUnit.SECONDS) + ")";
    return "If this was the wrong snapshot, run 'vault-snapshot list%s' and restore another one taken before %s. Avoid 'newest': backups after that time may contain the data that you just restored."
        .formatted(historyOption, cutoffText);
  }

  /**
   * Returns the result of a restore, followed by a numbered list of next steps.
   *
   * @param repairSteps the steps that save or recover what is newer than the snapshot, such as keys
   *     and passwords. They come before the steps for clients, which depend on them
   */
  static String resultAndSteps(
      RestorePlan plan,
      RestoreResult result,
      List<String> repairSteps,
      boolean needsSpareKey,
      CommandRenderer commands,
      ListLimit listLimit) {
    String outcome = describeResult(plan, result, commands, listLimit);
    List<String> steps = new ArrayList<>(clusterSteps(plan, result, commands));
    if (result.isSealed()) {
      VersionTexts.noActiveNodeAdvice(plan).ifPresent(steps::add);
      steps.add(END_PAUSE_STEP + commands.onNewLine("end-pause"));
    }
    steps.addAll(SettingsTexts.steps(plan, commands));
    steps.addAll(repairSteps);
    boolean isTestCopy = plan.purpose() == RestorePurpose.TEST_COPY;
    if (!isTestCopy) {
      steps.addAll(clientSteps(plan, commands, listLimit));
      if (plan.comparison().sourceRelation() != ClusterComparison.SourceRelation.SAME_CLUSTER) {
        steps.add(VAULT_ADDR_STEP);
      }
    }
    if (needsSpareKey) {
      steps.add(NEW_SPARE_KEY_STEP + CommandRenderer.standalone().onNewLine("spare-key"));
    }
    return outcome + formatSteps(steps);
  }

  /** With --new-cluster, a snapshot that isn't rewritten brings its own seal and keys. */
  private static boolean takesSnapshotSeal(RestorePlan plan) {
    return plan.comparison().forcesNewCluster() && !plan.isRewritten();
  }

  private static String describeResult(
      RestorePlan plan, RestoreResult result, CommandRenderer commands, ListLimit listLimit) {
    String rewriteRows =
        RestoreWarningTexts.formatRewriteReport(plan.payload().report(), listLimit);
    String text =
        takesSnapshotSeal(plan) && result.isSealed()
            ? "The node accepted the snapshot and sealed itself. This is expected with --new-cluster.\n"
                + rewriteRows
            : headline(result, rewriteRows)
                + rewriteRows
                + RestoreTexts.mountRows(result.mountCheck(), listLimit)
                + RestoreTexts.policyRows(result.policyCheck(), listLimit)
                + pauseMessage(plan, result, commands);
    text += RestoreTexts.lastingWarningsRow(plan);

    // Repairing a mount can require a restart too.
    boolean mayNeedRestart =
        takesSnapshotSeal(plan)
            || !result.nodesToRestart().isEmpty()
            || !result.mountCheck().errorsByMount().isEmpty();
    return mayNeedRestart ? text : text + "No node needs a restart.\n";
  }

  private static List<String> clusterSteps(
      RestorePlan plan, RestoreResult result, CommandRenderer commands) {
    if (takesSnapshotSeal(plan)) {
      // --new-cluster requires a cluster with a single node.
      return newClusterSteps(plan.comparison(), plan.nodes().getLast(), commands);
    }
    List<String> steps = new ArrayList<>();
    if (!result.nodesToRestart().isEmpty()) {
      steps.add(UnavailableNodeTexts.stepBeforeRestarts(plan));
      steps.add(restartStep(plan.comparison(), result.nodesToRestart()));
    }
    steps.add(clusterCheckStep(plan));
    RevocationTexts revocations = new RevocationTexts(plan.target(), commands);
    plan.impact()
        .accessAfterRestore()
        .map(revocations::carriedOverTokensStep)
        .ifPresent(steps::add);
    steps.add(RestoreTexts.selfSealedNamespacesWarning(plan));
    return steps;
  }

  private static List<String> clientSteps(
      RestorePlan plan, CommandRenderer commands, ListLimit listLimit) {
    Optional<Consequences> consequences = plan.impact().consequences();
    Optional<Consequences> compared = consequences.filter(Consequences::isComparedWithTarget);
    RevocationTexts revocations = new RevocationTexts(plan.target(), commands);
    List<String> steps = new ArrayList<>();
    if (plan.hasNewKeys()) {
      steps.add(NewKeysTexts.REPLACE_CREDENTIALS_STEP);
    } else {
      steps.addAll(
          revocations.revivedTokenSteps(compared.map(Consequences::leaseChanges), listLimit));
    }
    consequences
        .map(effects ->
            effects.accessEffects().stream().map(Consequences.AccessEffect::change).toList())
        .flatMap(changes -> AccessTexts.destroySecretIdsAdvice(changes, ""))
        .ifPresent(steps::add);
    String lockoutStep = ClientSteps.lockoutStep(plan.target().vaultOrBao(), commands);
    steps.addAll(ClientSteps.steps(consequences, lockoutStep, listLimit));
    return steps;
  }

  static String formatSteps(List<String> steps) {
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

  private static String clusterCheckStep(RestorePlan plan) {
    return """
    Check the cluster. %s
      export VAULT_ADDR=%s
      %s operator raft list-peers\
    """
        .formatted(
            loginAdvice(plan),
            quoteAddress(plan.target().addressForCommands()),
            plan.target().vaultOrBao());
  }

  private static String loginAdvice(RestorePlan plan) {
    List<String> kept = new ArrayList<>();
    Optional<AccessAfterRestore> access = plan.impact().accessAfterRestore();
    if (access.filter(AccessAfterRestore::keepsUnsealOrRecoveryKeys).isPresent()) {
      kept.add(plan.target().seal().isShamir() ? "unseal keys" : "recovery keys");
    }
    if (access.filter(AccessAfterRestore::keepsRootTokens).isPresent()) {
      kept.add("root tokens");
    }
    if (plan.purpose().dropsKeysAndTokens()) {
      return (kept.isEmpty()
              ? ""
              : "This cluster kept its own %s. ".formatted(String.join(" and ", kept)))
          + "The source's passwords and secret IDs work here too, but its tokens don't.";
    }
    String revived =
        "The snapshot's root tokens and users are valid again, including those that were"
            + " later revoked or deleted.";
    return kept.isEmpty()
        ? "Log in with a token or user that existed when the snapshot was taken. " + revived
        : "This cluster kept its %s. %s".formatted(String.join(" and ", kept), revived);
  }

  private static String headline(RestoreResult result, String rewriteRows) {
    if (!result.isClusterUsable()) {
      return "The cluster has the snapshot's data, but clients can't use all of it yet. Fix the problems listed here.\n";
    }
    return rewriteRows.isEmpty()
        ? "Restored.\n"
        : "Restored, with these differences from the snapshot:\n";
  }

  /** A snapshot that was taken during a pause contains its rate limit quotas. */
  private static String pauseMessage(
      RestorePlan plan, RestoreResult result, CommandRenderer commands) {
    if (result.pauseState().equals(PauseState.NOT_PAUSED)) {
      return "";
    }
    if (result.pauseState().equals(PauseState.UNKNOWN)) {
      return "The cluster is rejecting requests. The snapshot may have been taken while 'recover' or 'undo' was blocking clients with rate limit quotas. To unblock them, wait until a node is active, log in as an administrator and run: "
          + commands.inline("end-pause")
          + "\n";
    }
    PauseState fullyEnded =
        new PauseState(PauseState.ClientStatus.PAUSE_ENDED, List.of(), List.of());
    if (result.pauseState().equals(fullyEnded)) {
      return "This snapshot was taken while 'recover' or 'undo' was blocking clients with rate limit quotas. The CLI has reset those quotas, so no action is needed.\n";
    }
    return "This snapshot was taken while 'recover' or 'undo' was blocking clients with rate limit quotas, so the restore brought those quotas back. "
        + RestoreStageTexts.describePauseState(result.pauseState(), plan.target().vaultOrBao())
        + "\n";
  }

  private static String restartStep(ClusterComparison comparison, List<Node> nodes) {
    Seal seal = comparison.target().seal();
    boolean hasStandbys = !comparison.target().standbyAddresses().isEmpty();
    return (hasStandbys
            ? "Restart these nodes in this order, so that each uses the restored data. Each must be unsealed before you restart the next one."
            : "Restart this node, so that it loads the snapshot's TLS keys for traffic between nodes. Until then, other nodes may be unable to join the cluster.")
        + (seal.isShamir() ? " Repeat the unseal command for each key share." : "")
        + (hasStandbys && comparison.target().isOpenBao()
            ? " If a node was down during the restore, start it, let it catch up, and then restart it."
            : "")
        + (nodes.stream().anyMatch(Node::isAddressShared)
            ? " Replace PORT with the node's API port (usually 8200). Don't use the shared"
                + " api_addr, because the load balancer may route to a different node."
            : "")
        + nodes.stream()
            .map(node ->
                "\n  %s:\n    %s\n    %s"
                    .formatted(
                        describeNode(node),
                        restartCommand(comparison, node),
                        unsealCommand(comparison, node, seal)))
            .collect(Collectors.joining());
  }

  static String describeNode(Node node) {
    return TerminalText.escapeLine("%s (Raft address %s)".formatted(node.id(), node.raftAddress()));
  }

  private static List<String> newClusterSteps(
      ClusterComparison comparison, Node node, CommandRenderer commands) {
    Seal seal = comparison.snapshotOrigin().seal();
    return List.of(
        "%s Restart Vault on %s:\n  %s"
            .formatted(
                RestoreTexts.sealChangeAdvice(comparison),
                describeNode(node),
                restartCommand(comparison, node)),
        "%s. If it stays sealed, check its log to see whether it applied the snapshot.\n  %s"
            .formatted(
                seal.isShamir()
                    ? "Unseal the node with the keys that were valid when the snapshot was taken"
                    : "Check that the node has unsealed itself",
                unsealCommand(comparison, node, seal)),
        "Start Vault on each remaining node with an empty data directory. Join it to the cluster%s:%s"
            .formatted(
                seal.isShamir() ? ", and unseal it with the same keys" : "",
                commands
                    .withAddress(URI.create("https://OTHER_NODE:8200"))
                    .onNewLine("raft", "join", node.apiAddress().toString())));
  }

  private static String restartCommand(ClusterComparison comparison, Node node) {
    // Unlike a URL, ssh takes an IPv6 address without brackets.
    String host = TerminalText.shellQuote(node.host().replaceAll("[\\[\\]]", ""));
    String service = comparison.target().isOpenBao() ? "openbao" : "vault";
    return "ssh " + host + " sudo systemctl restart " + service;
  }

  /** Returns the command that unseals the node, or shows whether it has unsealed itself. */
  private static String unsealCommand(ClusterComparison comparison, Node node, Seal seal) {
    return comparison.target().vaultOrBao()
        + (seal.isShamir() ? " operator unseal -address=" : " status -address=")
        + (node.isAddressShared()
            ? TerminalText.shellQuote(node.apiAddress().getScheme() + "://" + node.host() + ":PORT")
            : quoteAddress(node.apiAddress()));
  }

  private static String quoteAddress(URI node) {
    return TerminalText.shellQuote(node.toString());
  }
}
