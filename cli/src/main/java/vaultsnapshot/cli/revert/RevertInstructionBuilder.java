package vaultsnapshot.cli.revert;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.advice.VaultCommands;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.KeptKvVersion;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.undo.ManualRevertRules;
import vaultsnapshot.recovery.undo.UndoLimitations;

/**
 * Combines a run's {@code undo} step with {@code vault} commands that remove the logins and secret
 * IDs that the run brought back. Without a backup, there is no such step, so commands roll back the
 * KV v2 values. A sent write may have happened, and a confirmed one was read back. After the run,
 * only confirmed writes get a rollback or a deletion, and the others are listed for review.
 */
final class RevertInstructionBuilder {
  private final PlanReport report;
  private final Optional<SnapshotMounts> sourceMounts;
  private final ManualRevertRules rules;
  private final VaultCommands vaultCommands;

  /** {@code sourceMounts} are those of the snapshot to recover from, if it was decrypted. */
  RevertInstructionBuilder(PlanReport report, Optional<SnapshotMounts> sourceMounts) {
    this.report = report;
    this.sourceMounts = sourceMounts;
    this.vaultCommands = new VaultCommands(report.cluster().address());
    this.rules = new ManualRevertRules(report.plan(), sourceMounts);
  }

  private RevertStep rollbackStep(Predicate<FullPath> isConfirmed) {
    List<String> commands =
        changesAt(isConfirmed).flatMap(change -> rollbackCommand(change).stream()).toList();
    // UNREADABLE_LIMITS means that the token can't read the mount's max_versions.
    boolean mayBeEvicted =
        changesAt(isConfirmed)
            .anyMatch(change ->
                change.hasNote(OmissionReason.UNREADABLE_LIMITS)
                    && rollbackCommand(change).isPresent());
    return new RevertStep(
        "If this run was a mistake, you can roll back %s.%s This doesn't ask, and also replaces later writes:"
            .formatted(
                Amounts.pluralize(commands.size(), "KV value"),
                mayBeEvicted
                    ? " That fails if the mount's max_versions, which your token can't read, has evicted the version."
                    : ""),
        commands,
        List.of(
            "If several mistaken runs overwrote a secret, use only the earliest run's rollback for it. Each rollback adds a version, so max_versions could evict the one that you need.",
            "Don't roll back if the whole cluster was restored, or if the secret's metadata was deleted since. Vault then reuses version numbers for other values."));
  }

  private Optional<String> rollbackCommand(PlannedChange change) {
    return rules
        .findRollbackVersion(change)
        .flatMap(version ->
            vaultCommands.rollbackLine(
                version.namespace(), version.secretPath(), version.number()));
  }

  private String describeKeptVersion(PlannedChange secret) {
    KeptKvVersion version = secret.keptVersion().orElseThrow();
    List<String> parts = new ArrayList<>(List.of("version " + version.number()));
    for (PlannedChange expiryChange : rules.expiryChangesFor(secret)) {
      parts.add(
          "first set %s in %s"
              .formatted(
                  ManualRevertRules.valueDiffsOf(expiryChange)
                      .map(field ->
                          ShellText.quote(field.name()) + "=" + ShellText.quote(field.before()))
                      .collect(Collectors.joining(" ")),
                  expiryChange.path().equals(secret.path())
                      ? "its metadata"
                      : report.suggester().quotedPath(expiryChange.path())));
    }
    return "%s (%s)"
        .formatted(report.suggester().quotedPath(version.secretPath()), String.join("; ", parts));
  }

  private List<String> secretsToRevertByHand(
      Predicate<FullPath> isSent, Predicate<FullPath> isConfirmed) {
    return changesAt(isSent)
        .filter(change -> change.keptVersion().isPresent())
        .filter(change -> !isConfirmed.test(change.path()) || rollbackCommand(change).isEmpty())
        .map(this::describeKeptVersion)
        .toList();
  }

  RevertInstructions instructionsForSentWrites(
      Set<FullPath> sentPaths, Set<FullPath> confirmedPaths, Optional<RevertStep> undoStep) {
    return new RevertInstructions(
        List.of(
            destroySecretIdsStep(sentPaths::contains),
            undoStep.orElseGet(() -> rollbackStep(confirmedPaths::contains)),
            deleteUsersAndRolesStep(confirmedPaths::contains)),
        undoStep.isPresent()
            ? List.of()
            : secretsToRevertByHand(sentPaths::contains, confirmedPaths::contains),
        accessToReview(sentPaths::contains, confirmedPaths::contains),
        createdDataPaths(sentPaths::contains));
  }

  /**
   * Returns the instructions before the plan is applied, assuming that every path gets written.
   * They have no commands that delete users and roles, because the run may never create those.
   */
  RevertInstructions instructionsForPlan(Optional<RevertStep> undoStep) {
    return new RevertInstructions(
        List.of(destroySecretIdsStep(_ -> true), undoStep.orElseGet(() -> rollbackStep(_ -> true))),
        undoStep.isPresent() ? List.of() : secretsToRevertByHand(_ -> true, _ -> true),
        accessToReview(/* isSent= */ _ -> true, /* isConfirmed= */ _ -> false),
        createdDataPaths(_ -> true));
  }

  boolean createsUsersOrRoles() {
    return !deleteUsersAndRolesStep(_ -> true).commands().isEmpty();
  }

  /** This step comes before the {@code undo}, which could give the secret IDs wider policies. */
  private RevertStep destroySecretIdsStep(Predicate<FullPath> isSent) {
    return new RevertStep(
        "If this run was a mistake, first destroy the secret IDs that it revived. This doesn't ask, and doesn't revoke their tokens:",
        changesAt(isSent)
            .filter(UndoLimitations::leavesSecretIdsAfterUndo)
            .flatMap(this::destroySecretIdCommands)
            .toList());
  }

  private Stream<String> destroySecretIdCommands(PlannedChange role) {
    String namespace =
        sourceMounts.map(mounts -> mounts.namespacePathOf(role.path().text())).orElse("");
    return role.accessChange().stream()
        .flatMap(access -> access.secretIds().stream())
        .flatMap(secretId ->
            vaultCommands
                .destroySecretIdLine(namespace, role.pathsToWrite().getFirst(), secretId.accessor())
                .stream());
  }

  private RevertStep deleteUsersAndRolesStep(Predicate<FullPath> isConfirmed) {
    return new RevertStep(
        "If this run was a mistake, delete the users and login roles that it created. This doesn't ask, and doesn't revoke their tokens:",
        changesAt(isConfirmed).flatMap(change -> deleteCommand(change).stream()).toList());
  }

  private List<RevertInstructions.CreatedAccess> accessToReview(
      Predicate<FullPath> isSent, Predicate<FullPath> isConfirmed) {
    return changesAt(isSent)
        .filter(UndoLimitations::leavesAccessAfterUndo)
        .filter(change -> !isConfirmed.test(change.path()) || deleteCommand(change).isEmpty())
        .map(change ->
            new RevertInstructions.CreatedAccess(
                report.suggester().quotedPath(change.path()), rules.deletionMayLiftDenial(change)))
        .toList();
  }

  private List<String> createdDataPaths(Predicate<FullPath> isSent) {
    return changesAt(isSent)
        .filter(UndoLimitations::leavesDataAfterUndo)
        .map(change -> report.suggester().quotedPath(change.path()))
        .toList();
  }

  private Optional<String> deleteCommand(PlannedChange change) {
    return rules
        .authMethodIfDeletable(change)
        .flatMap(mount -> vaultCommands.deleteLine(mount.namespace(), change.path()));
  }

  private Stream<PlannedChange> changesAt(Predicate<FullPath> pathFilter) {
    return report.plan().changes().stream().filter(change -> pathFilter.test(change.path()));
  }
}
