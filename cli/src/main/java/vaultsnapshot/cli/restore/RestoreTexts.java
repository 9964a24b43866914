package vaultsnapshot.cli.restore;

import static vaultsnapshot.cli.terminal.LabeledRows.row;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.cluster.RestoreWarningTexts;
import vaultsnapshot.cli.cluster.SafetyBackup;
import vaultsnapshot.cli.plan.text.PlanTimes;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.cluster.MountCheck;
import vaultsnapshot.recovery.cluster.PluginCatalog;
import vaultsnapshot.recovery.cluster.PolicyCheck;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.AccessAfterRestore;
import vaultsnapshot.recovery.restore.Node;
import vaultsnapshot.recovery.restore.RestoreImpact;
import vaultsnapshot.recovery.restore.RestorePayload;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.SameSealPayload;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.ClusterComparison.SourceRelation;
import vaultsnapshot.recovery.restore.check.RestorePurpose;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * The plan that {@code restore} prints before it changes a cluster, and the rows of warnings and
 * failed checks in its result. An empty text means "doesn't apply", and {@code row} omits it.
 */
final class RestoreTexts {
  static final String FORGERY_WARNING =
      "Unless an earlier restore replaced this cluster's keys, the snapshot is forged, and restoring it lets its author log in here.";

  private RestoreTexts() {}

  static String formatPlan(
      SelectedSnapshot snapshot,
      Optional<Instant> takenAt,
      RestorePlan plan,
      DamagedRecordTexts damageTexts,
      Optional<SafetyBackup> backup,
      Optional<String> clusterName,
      boolean listAll,
      ListLimit listLimit) {
    RewriteReport report = plan.payload().report();
    return header(snapshot, takenAt, plan, damageTexts, listLimit)
        + effectRows(plan, backup.isPresent(), listAll, listLimit)
        + row("Downtime", "Requests fail while the cluster loads the snapshot.")
        + row(
            "Backup",
            backup
                .map(SafetyBackup::describeLocation)
                .map(location ->
                    "The current data will first be backed up to %s, unless you add --no-backup."
                        .formatted(location))
                .orElse("None"))
        + warningRow(snapshot, plan, clusterName)
        + damageTexts.planRows()
        + RestoreWarningTexts.formatRewriteReport(report, listLimit)
        + row("Converted", report.conversions(), listLimit)
        + row(
            "Required",
            describeKeysNeeded(plan.comparison()),
            String.join("\n", plan.externalRequirements()));
  }

  /** Returns what the user must see at the prompt, if the start of the plan has scrolled away. */
  static String recap(SelectedSnapshot snapshot, Optional<Instant> takenAt, RestorePlan plan) {
    String source =
        takenAt
            .map(time -> "the snapshot of " + PlanTimes.formatWithAge(time, Instant.now()))
            .orElseGet(() -> TerminalText.escapeLine(snapshot.location()));

    List<String> lines = new ArrayList<>();
    lines.add(
        "In short: this replaces all data of %s with %s. Expect downtime."
            .formatted(plan.target().advertisedAddress(), source));
    plan.impact()
        .consequences()
        .ifPresent(effects ->
            lines.addAll(
                new ConsequenceTexts(effects, /* listsLeaseIds= */ false, ListLimit.UNLIMITED)
                    .recap()));
    String lossText = describeLosses(plan, LostItemTexts::lostPathsText);
    lines.add(lossText.isEmpty() ? "" : "Lost: " + lossText);
    lines.add(SettingsTexts.planWarning(plan));
    lines.removeIf(String::isEmpty);
    return String.join("\n", lines);
  }

  private static String header(
      SelectedSnapshot snapshot,
      Optional<Instant> takenAt,
      RestorePlan plan,
      DamagedRecordTexts damageTexts,
      ListLimit listLimit) {
    ClusterComparison comparison = plan.comparison();
    TargetCluster target = plan.target();
    // These names say nothing about the restore's effects, so they are the first to be cut.
    String contents =
        listLimit.isLowered() ? target.contents().describeCounts() : target.contents().describe();
    return row(
            "Snapshot",
            snapshot.location(),
            "%s, %s, Raft index %d"
                .formatted(
                    damageTexts.integritySummary(),
                    Amounts.formatSize(snapshot.sizeBytes()),
                    comparison.snapshotMeta().index()))
        + row(
            "Taken",
            takenAt.map(time -> PlanTimes.formatWithAge(time, Instant.now())).orElse("unknown"))
        + row(
            "Cluster",
            "%s, version %s, %s, Raft index %d"
                .formatted(
                    target.advertisedAddress(),
                    target.activeNode().version(),
                    Amounts.pluralize(target.addresses().size(), "node"),
                    target.activeNode().highestRaftIndex()))
        + row("Mode", describeMode(plan))
        + row("Version", VersionTexts.upgradeLine(plan))
        + row("Contents", "The cluster currently has " + contents);
  }

  /** Returns the rows that say what the restore loses, breaks or reopens, and what is unknown. */
  private static String effectRows(
      RestorePlan plan, boolean hasBackup, boolean listAll, ListLimit listLimit) {
    RestoreImpact impact = plan.impact();
    // Consequences need only the decrypted snapshot. Comparing also needs the current data.
    Optional<ConsequenceTexts> consequences =
        impact.consequences().map(effects -> new ConsequenceTexts(effects, listAll, listLimit));
    return consequences.map(ConsequenceTexts::accessRow).orElse("")
        + row(
            "Lost",
            describeLosses(plan, LostItemTexts::planText),
            impact.isComparedWithTarget() ? "" : genericLossWarnings(plan))
        + consequences
            .map(texts -> texts.rows(hasBackup, impact.isBackupVersionNewer(), plan.isRewritten()))
            .orElse("")
        + row("Exposed", plan.hasNewKeys() ? NewKeysTexts.STILL_EXPOSED : "")
        + row("Unchecked", tamperingWarning(plan), uncheckedWarning(plan, hasBackup))
        + row(
            "Login",
            impact.accessAfterRestore().map(RestoreTexts::loginWarning).orElse(""),
            lockoutWarning(plan));
  }

  private static String warningRow(
      SelectedSnapshot snapshot, RestorePlan plan, Optional<String> clusterName) {
    return row(
        "Warning",
        Stream.concat(
                Stream.of(PlanWarning.values())
                    .map(warning -> describe(warning, snapshot, plan, clusterName)),
                plan.warnings().stream().map(RestoreWarningTexts::riskAndAdvice))
            .toArray(String[]::new));
  }

  private static String describe(
      PlanWarning warning,
      SelectedSnapshot snapshot,
      RestorePlan plan,
      Optional<String> clusterName) {
    return switch (warning) {
      case OTHER_CLUSTER -> otherClusterWarning(snapshot, plan.comparison(), clusterName);
      case COMPATIBILITY -> compatibilityWarning(plan.comparison(), plan.payload());
      case SELF_SEALED_NAMESPACES -> selfSealedNamespacesWarning(plan);
      case CONFIG_CONFLICT -> ConfigConflictTexts.planWarning(plan.impact());
      case REVERTED_KEY_ROTATION -> SettingsTexts.planWarning(plan);
      case TAKEN_DURING_PAUSE -> takenDuringPauseWarning(plan);
      case SHARED_ADDRESS -> sharedAddressWarning(plan);
      case UNAVAILABLE_NODES -> UnavailableNodeTexts.planWarning(plan);
    };
  }

  private static String takenDuringPauseWarning(RestorePlan plan) {
    if (!plan.comparison().snapshotOrigin().hasPauseGate()) {
      return "";
    }
    return "This snapshot was taken while 'recover' or 'undo' was blocking clients. The CLI unblocks them only if your token is valid after the restore. Otherwise, you need an administrator's token or password from the snapshot, because no other login works. An earlier or later snapshot avoids this.";
  }

  static String mountRows(MountCheck check, ListLimit listLimit) {
    List<String> lines = new ArrayList<>();
    check
        .errorsByMount()
        .forEach((path, error) -> lines.add(TerminalText.escapeLine(path + ": " + error)));
    String failingRow = row("Failing", lines, listLimit);

    List<String> advice = new ArrayList<>();
    if (check.hasErrorBesidesTaint()) {
      advice.add(
          "Install and register the correct plugin versions for these mounts, then restart"
              + " the active node. See its log for details.");
    }
    if (check.hasTaintedMount()) {
      advice.add(
          "A 'tainted' error means that the mount was being disabled or moved when the snapshot was taken. To recover its data, run 'recover' with an earlier snapshot.");
    }
    boolean isRootUnchecked = check.uncheckedNamespaces().contains("");
    String namespaceSuffix =
        isRootUnchecked
            ? ""
            : " in " + TerminalText.escapeLine(String.join(", ", check.uncheckedNamespaces()));
    return failingRow
        + row("", advice.toArray(String[]::new))
        + (check.uncheckedNamespaces().isEmpty()
            ? ""
            : ("The secrets engines and auth methods%s weren't checked, because your token"
                    + " can't list them after the restore. Check that they work.\n")
                .formatted(namespaceSuffix));
  }

  static String policyRows(PolicyCheck check, ListLimit listLimit) {
    List<String> errors = new ArrayList<>();
    check
        .errorsByPolicy()
        .forEach((path, error) -> errors.add(TerminalText.escapeLine(path + ": " + error)));
    String advice =
        errors.isEmpty()
            ? ""
            : "The server can't parse these policies, so it rejects all tokens that have them. Fix the policies and write them again. To read them, run 'vault-snapshot open' with the Vault or OpenBao version that took the snapshot.";
    return row("Broken", errors, listLimit)
        + row("", advice)
        + (check.isComplete()
            ? ""
            : "Not all policies were checked for syntax errors, because some couldn't be read with your token after the restore.\n");
  }

  private static String describeMode(RestorePlan plan) {
    return switch (plan.purpose()) {
      case TEST_COPY ->
          "A copy: this cluster gets the snapshot's data, and the source cluster keeps running.";
      case MOVE ->
          switch (plan.comparison().sourceRelation()) {
            case SAME_CLUSTER -> "";
            case SAME_ID_OTHER_NODES ->
                "A move: this cluster takes over from the snapshot's nodes, which must already be stopped.";
            case OTHER_CLUSTER ->
                "A move: this cluster takes over from the source cluster, which must already be stopped.";
          };
      case MOVE_WITH_NEW_KEYS -> NewKeysTexts.MODE;
      case UNKNOWN -> "";
    };
  }

  private static String describeLosses(RestorePlan plan, Function<LostItemTexts, String> wording) {
    ClusterComparison comparison = plan.comparison();
    String laterWritesText =
        plan.impact()
            .consequences()
            .flatMap(effects ->
                effects
                    .itemChanges()
                    .map(items -> new LostItemTexts(items, effects.accessEffects())))
            .map(wording)
            .map(String::strip)
            .orElse("Everything that was written since the snapshot.");
    if (comparison.sourceRelation() == SourceRelation.SAME_CLUSTER) {
      return laterWritesText;
    }
    String allDataText =
        comparison.target().contents().hasOnlyDefaults()
            ? "No secrets will be lost, because this cluster is new."
            : "All data in this cluster.";
    String lostDataText =
        comparison.sourceRelation() == SourceRelation.SAME_ID_OTHER_NODES
            ? laterWritesText
            : allDataText;
    return (lostDataText + "\n" + describeLostLogins(plan)).strip();
  }

  private static String describeLostLogins(RestorePlan plan) {
    if (plan.hasNewKeys()) {
      return NewKeysTexts.LOST_LOGINS;
    }
    if (plan.purpose() == RestorePurpose.TEST_COPY) {
      return "Service tokens will stop working here, except this cluster's own root tokens. If this cluster already is a copy of the same source, its batch tokens can stay valid until they expire.";
    }
    if (!plan.isRewritten()
        && plan.comparison().sourceRelation() == SourceRelation.SAME_ID_OTHER_NODES) {
      return "This cluster gets the snapshot's tokens, including root tokens, and its autopilot settings.";
    }
    if (!plan.isRewritten()) {
      return "This cluster's unseal or recovery keys will stop working, and so will its tokens, including root tokens. It gets the snapshot's keys, tokens and autopilot settings instead.";
    }
    return plan.impact()
            .accessAfterRestore()
            .filter(AccessAfterRestore::keepsRootTokens)
            .isPresent()
        ? "This cluster's root tokens stay valid. All its other tokens and credentials will"
            + " stop working, unless they are in the snapshot."
        : "All of this cluster's tokens and credentials will stop working, unless they are"
            + " in the snapshot.";
  }

  private static String genericLossWarnings(RestorePlan plan) {
    return (plan.target().contents().hasNoEnginesOrNamespaces()
            ? ""
            : "Leases that aren't in the snapshot will be lost. Revoke them before you restore, or Vault will never delete the database and cloud users that it created for them.\n")
        + (plan.purpose().dropsKeysAndTokens() ? "Secret IDs" : "Tokens and secret IDs")
        + " that were revoked after the snapshot will be valid again.";
  }

  /**
   * Returns a warning if neither the CLI nor the server checks the snapshot for tampering. The
   * server skips its check with {@code --new-cluster}, which forces the restore, and can't detect
   * tampering in a rewritten snapshot, which has new checksums.
   */
  private static String tamperingWarning(RestorePlan plan) {
    return !plan.impact().isAuthentic()
            && (plan.comparison().forcesNewCluster() || plan.isRewritten())
        ? "The snapshot wasn't checked for tampering, and the server won't check it either."
        : "";
  }

  private static String uncheckedWarning(RestorePlan plan, boolean hasBackup) {
    RestoreImpact impact = plan.impact();
    String reason = impact.skipReason().map(TerminalText::escapeLine).orElse("");
    if (impact.isComparedWithTarget() || plan.purpose() == RestorePurpose.TEST_COPY) {
      return reason;
    }
    boolean isSourceOrClone = plan.comparison().sourceRelation() != SourceRelation.OTHER_CLUSTER;
    return (isSourceOrClone
            ? "This plan can't show who regains access. Anyone whose access was revoked, deleted or restricted since the snapshot will get it back.\n"
            : "")
        + "This plan can't show which keys and passwords were rotated since the snapshot. The restore reverts any such rotation, so Vault may be unable to decrypt newer ciphertexts or log in to its databases."
        + (isSourceOrClone && !hasBackup
            ? " With --no-backup, the newer keys and passwords will be permanently lost."
            : "")
        + (impact.consequences().isPresent()
            ? ""
            : "\nRenewals since the snapshot are lost, so some %s may expire right after the restore. Vault then deletes their database and cloud users. This plan can't show which ones are affected."
                .formatted(plan.hasNewKeys() ? "leases" : "tokens and leases"))
        + "\n"
        + reason;
  }

  private static String loginWarning(AccessAfterRestore access) {
    if (!access.invalidatesOperatorToken()) {
      return "";
    }
    String tokenWarning = "Your current token will stop working after the restore.";
    if (access.loginMethods().isEmpty()) {
      return tokenWarning
          + " Make sure that you have credentials that were valid when the snapshot was"
          + " taken.";
    }
    List<String> logins = access.loginMethods().get();
    if (logins.isEmpty()) {
      return tokenWarning
          + " The snapshot brings no auth method and no root token."
          + (access.keepsRootTokens()
              ? " To log in afterwards, use one of this cluster's root tokens."
              : " You may be locked out: read docs/outage/root-token-lost.md before you continue.");
    }
    return tokenWarning
        + (access.keepsRootTokens()
            ? " To log in afterwards, use one of this cluster's root tokens, or one of these"
                + " from the snapshot: "
            : " To log in afterwards, you need credentials that were valid when the snapshot was taken. The snapshot has: ")
        + TerminalText.escapeLine(String.join(", ", logins));
  }

  /** The snapshot's auth methods can depend on systems that were lost with its cluster. */
  private static String lockoutWarning(RestorePlan plan) {
    boolean isMove =
        plan.purpose() != RestorePurpose.TEST_COPY
            && plan.comparison().sourceRelation() != SourceRelation.SAME_CLUSTER;
    boolean keepsNoToken =
        plan.impact()
            .accessAfterRestore()
            .filter(access -> access.invalidatesOperatorToken() && !access.keepsRootTokens())
            .isPresent();
    return isMove && keepsNoToken
        ? "You may be locked out, because this cluster keeps no working token. Kubernetes and JWT auth, for example, still trust only the old Kubernetes cluster. Before you continue, read docs/outage/cluster-lost.md#avoid-a-lockout"
        : "";
  }

  /** If nodes share an {@code api_addr}, the CLI can't choose which of them gets the keys. */
  private static String sharedAddressWarning(RestorePlan plan) {
    List<Node> nodes = plan.nodes().stream().filter(Node::isAddressShared).toList();
    if (nodes.isEmpty() || !plan.isRewritten() || !plan.target().seal().isShamir()) {
      return "";
    }
    return "The CLI can't unseal these nodes, because they share one api_addr. If a node is sealed after the restore, connect to its own API port and unseal it yourself. Nodes: "
        + nodes.stream().map(RestoreResultTexts::describeNode).collect(Collectors.joining(", "));
  }

  static String selfSealedNamespacesWarning(RestorePlan plan) {
    return plan.namespacesWithSeal().stream()
        .map(RestoreStageTexts::namespaceSealWarning)
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns a warning if the snapshot wasn't taken on the target cluster's nodes, because {@code
   * VAULT_ADDR} may be wrong. An empty cluster gets no warning, because it has nothing to lose.
   */
  private static String otherClusterWarning(
      SelectedSnapshot snapshot, ClusterComparison comparison, Optional<String> clusterName) {
    if (comparison.hasUnprovenClusterId()) {
      return "The snapshot claims this cluster's ID, but has none of this cluster's keys.\n"
          + FORGERY_WARNING;
    }
    if (comparison.sourceRelation() == SourceRelation.SAME_CLUSTER
        || comparison.target().contents().hasOnlyDefaults()) {
      return "";
    }
    String nodes = String.join(", ", comparison.snapshotMeta().addresses());
    if (comparison.sourceRelation() == SourceRelation.SAME_ID_OTHER_NODES) {
      return "The snapshot was taken on other nodes: %s.\nThis is normal if you have replaced the nodes since then. If you haven't, check VAULT_ADDR: it points to a different cluster than the one that took the snapshot."
          .formatted(nodes);
    }
    if (!Collections.disjoint(
        comparison.snapshotMeta().addresses(), comparison.target().raftAddresses())) {
      return "The snapshot comes from another cluster with the same node addresses (%s).\nThis is normal if you rebuilt or restored the cluster after the snapshot was taken. Otherwise, check VAULT_ADDR."
          .formatted(nodes);
    }
    return "The snapshot comes from another cluster: %s.\nCheck VAULT_ADDR%s if you didn't expect this."
        .formatted(
            describeOrigin(snapshot, comparison),
            clusterName.map(" and CLUSTER_NAME (%s)"::formatted).orElse(""));
  }

  /** Warns of at most one risk: unconverted data, a running source, or unchecked plugins. */
  private static String compatibilityWarning(ClusterComparison comparison, RestorePayload payload) {
    if (payload instanceof SameSealPayload) {
      if (comparison.changesProduct()) {
        return "--new-cluster doesn't convert Vault's data for OpenBao, so some engines, keys and policies may not work. Use --move instead.";
      }
      // The snapshot records the source cluster's active node. The target's standbys would contact
      // it, be told that they aren't members, and leave the target cluster.
      return comparison.sourceRelation() != SourceRelation.SAME_CLUSTER
              && !comparison.target().isOpenBao()
              && comparison.target().addresses().size() > 1
          ? "Stop the source cluster's nodes before you restore, or use --copy. If those nodes are still running, this cluster's standbys will connect to them and leave this cluster."
          : "";
    }
    return comparison.target().plugins().isReadable()
        ? ""
        : "Secrets engines and auth methods only work if this cluster has their plugins. To"
            + " check for missing plugins, your token needs: "
            + PluginCatalog.READ_CATALOG_POLICY;
  }

  static String describeOrigin(SelectedSnapshot snapshot, ClusterComparison comparison) {
    return snapshot
        .clusterDescription()
        .orElse("nodes " + String.join(", ", comparison.snapshotMeta().addresses()));
  }

  /** Returns the keys or seal that the cluster will need, if they differ from its current ones. */
  private static String describeKeysNeeded(ClusterComparison comparison) {
    return comparison.forcesNewCluster() && comparison.snapshotOrigin().seal().isShamir()
        ? ("The unseal keys that were valid when the snapshot was taken. "
                + sealChangeAdvice(comparison))
            .strip()
        : sealChangeAdvice(comparison);
  }

  /** The result repeats these warnings, because nobody reviews the plan in a scripted run. */
  static String lastingWarningsRow(RestorePlan plan) {
    return row(
        "Warning",
        plan.warnings().stream()
            .filter(TargetWarning::outlastsRestore)
            .map(RestoreWarningTexts::describeRisk)
            .toArray(String[]::new));
  }

  static String sealChangeAdvice(ClusterComparison comparison) {
    Seal currentSeal = comparison.target().seal();
    Seal snapshotSeal = comparison.snapshotOrigin().seal();
    boolean mayChangeSeal =
        comparison.changesSealKey() || (comparison.mayEndSealed() && !currentSeal.isShamir());
    if (comparison.needsRewriting() || !mayChangeSeal) {
      return "";
    }
    if (!snapshotSeal.isKnown()) {
      return "The snapshot's seal type couldn't be determined. Configure each node with the"
          + " source cluster's seal, and unseal it the same way.";
    }
    if (snapshotSeal.isShamir()) {
      return "Remove the '%s' seal stanza from each node's configuration, because the snapshot uses Shamir unseal keys."
          .formatted(currentSeal.type());
    }
    return currentSeal.type().equals(snapshotSeal.type()) && snapshotSeal.isKeyNamedInSnapshot()
        ? ("Make sure that the snapshot's seal key %s still exists and that each node has permission to use"
                + " it.")
            .formatted(snapshotSeal.describeKey())
        : "Configure each node with the '%s' seal and the key %s, because only that key can unseal the restored data."
            .formatted(snapshotSeal.type(), snapshotSeal.describeKey());
  }

  static String whyRewritten(ClusterComparison comparison, RestorePurpose purpose) {
    if (purpose == RestorePurpose.MOVE_WITH_NEW_KEYS) {
      return NewKeysTexts.WHY_REWRITTEN;
    }
    String reason =
        switch (comparison.sourceRelation()) {
          case OTHER_CLUSTER -> "The snapshot comes from another cluster.";
          case SAME_ID_OTHER_NODES -> "The snapshot was taken on other nodes.";
          case SAME_CLUSTER ->
              purpose == RestorePurpose.TEST_COPY
                  ? "Preparing to restore as a copy."
                  : "The snapshot's encryption keys or format may differ from the cluster's, for example after a rekey, a seal change or an earlier restore.";
        };
    return reason
        + " The CLI will rewrite the snapshot, so that this cluster keeps its current seal and any root tokens. It needs the unseal keys (or auto-unseal access) for both the snapshot and this cluster.";
  }
}
