package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.pause.ClusterConnection;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.MissingPolicies;
import vaultsnapshot.vault.LogicalApi;

/**
 * One planned run of {@code undo}: the plan, and the state of the cluster that it is based on.
 * Creating it changes nothing in the cluster.
 */
public final class PlannedUndo implements PlannedRun<PlannedUndo> {
  private final Inputs inputs;
  private final UndoSelection selection;
  private final ClusterWithSnapshot cluster;
  private final WritePlan writePlan;
  private final Plan plan;
  private Optional<PausePlan> pause = Optional.empty();
  private Optional<List<FullPath>> cachedDifferingPaths = Optional.empty();

  /**
   * The inputs that stay the same when an undo is planned again.
   *
   * @param firstSnapshot the location of the snapshot from before the incident
   * @param writesRolesInPause whether to write roles during a pause even if the API could
   * @param isWiderThanRequested whether the snapshots span a longer period than the user asked for
   */
  public record Inputs(
      Incident incident,
      String firstSnapshot,
      boolean writesRolesInPause,
      boolean isWiderThanRequested,
      ClusterConnection connection,
      CurrentClusterReader clusterReader,
      NewerSnapshotSearch newerSnapshotSearch) {}

  @FunctionalInterface
  public interface NewerSnapshotSearch {
    /** Returns the incident's last snapshot that still has each mount or transit key, by path. */
    Map<String, String> findLastSnapshotLocations(List<DeletedMountOrKey> deleted)
        throws IOException, InterruptedException;
  }

  private PlannedUndo(
      Inputs inputs,
      UndoSelection selection,
      ClusterWithSnapshot cluster,
      WritePlan writePlan,
      Plan plan) {
    this.inputs = inputs;
    this.selection = selection;
    this.cluster = cluster;
    this.writePlan = writePlan;
    this.plan = plan;
  }

  public static PlannedUndo planFor(Inputs inputs, UndoSelection requested)
      throws IOException, InterruptedException {
    Incident incident = inputs.incident();
    UndoSelection selection = incident.renamedPaths().toOriginalPaths(requested);
    // BlockerFinder checks the permission to pause, and only if the plan needs a pause.
    ClusterWithSnapshot cluster = inputs.clusterReader().readIgnoringPausePermission();
    MergeInputs states = incident.readStates(cluster);
    WritePlan writePlan =
        incident.planUndo(states, cluster, selection, inputs.writesRolesInPause());

    Plan barePlan = writePlan.barePlan();
    DatedSecrets secrets = incident.datedSecrets();
    Plan plan = barePlan.mapChanges(secrets::describe);
    if (plan.skipped().stream().anyMatch(skip -> skip.hasReason(MergeSkipReason.WRITTEN_OUTSIDE))
        && !secrets.hasChangeWithinRange(selection)) {
      plan = plan.plusNotices(List.of(PlanNotice.NOTHING_WITHIN_TIMES.note()));
    }
    if (barePlan.changes().isEmpty()) {
      // After writes, the result has this notice.
      plan =
          plan.plusNotices(
              secrets.noticeOfEarlyValues(states.now, selection, inputs.firstSnapshot()));
    } else {
      plan = plan.plusNotices(noticesAboutChanges(inputs, selection, barePlan, cluster));
    }
    if (incident.revokedTokenCount() != 0) {
      plan =
          plan.plusNotices(List.of(PlanNotice.TOKENS_REVOKED.note(incident.revokedTokenCount())));
    }
    if (incident.undoMode().revertsEarlierRun()) {
      plan = plan.plusNotices(List.of(PlanNotice.REVERTS_RUN.note()));
    }
    return new PlannedUndo(inputs, selection, cluster, writePlan, plan);
  }

  private static List<Note> noticesAboutChanges(
      Inputs inputs, UndoSelection selection, Plan plan, ClusterWithSnapshot cluster)
      throws IOException, InterruptedException {
    Incident incident = inputs.incident();
    List<Note> notices = new ArrayList<>();
    if (inputs.isWiderThanRequested() && !undatedPaths(plan, incident).isEmpty()) {
      notices.add(PlanNotice.WIDER_THAN_REQUESTED.note());
    }
    if (incident.undoMode().revertsEarlierRun()) {
      List<SnapshotMounts> mounts = List.of(incident.mountsBefore(), cluster.mounts());
      notices.addAll(CreatedAccessWarning.warningsFor(plan, mounts));
    }
    notices.addAll(
        MissingPolicies.findWarnings(
            plan,
            incident.mountsBefore().snapshot(),
            LogicalApi.of(cluster.session(), ""),
            policy -> selection.mustNotWrite(ItemRef.of(/* id= */ "", policy))));
    if (incident.serverVersions().size() > 1) {
      notices.add(PlanNotice.SERVER_UPGRADED.noteWithValues(incident.serverVersions()));
    }
    inputs
        .newerSnapshotSearch()
        .findLastSnapshotLocations(DeletedMountOrKey.listRecoveredIn(plan, incident))
        .forEach((path, location) -> {
          FullPath fullPath = FullPath.of(selection.namespace(), path);
          if (plan.changes().stream().map(PlannedChange::path).anyMatch(fullPath::equals)) {
            notices.add(PlanNotice.NEWER_SNAPSHOT.noteAbout(fullPath, location));
          }
        });
    return notices;
  }

  /** Returns the planned changes that Vault doesn't date, which may be from outside the times. */
  public Set<FullPath> undatedPaths() {
    return undatedPaths(plan, inputs.incident());
  }

  private static Set<FullPath> undatedPaths(Plan plan, Incident incident) {
    return plan.changes().stream()
        .map(PlannedChange::path)
        .filter(path -> !incident.datedSecrets().isDated(path))
        .collect(Collectors.toSet());
  }

  public UndoSelection selection() {
    return selection;
  }

  /** Returns how the incident changed each policy that was edited again afterwards. */
  public Map<FullPath, ChangedItem.PolicyTexts> policiesEditedLater() {
    Set<FullPath> conflictPaths =
        plan.skipped().stream()
            .filter(skip -> skip.hasReason(MergeSkipReason.EDITED_LATER))
            .map(Skip::path)
            .collect(Collectors.toSet());
    Map<FullPath, ChangedItem.PolicyTexts> policies = new HashMap<>();
    for (ChangedItem item : inputs.incident().changes()) {
      FullPath path = FullPath.of(selection.namespace(), item.change().path());
      item.policyTexts()
          .filter(texts -> conflictPaths.contains(path) && !texts.before().equals(texts.after()))
          .ifPresent(texts -> policies.put(path, texts));
    }
    return policies;
  }

  public TargetCluster targetCluster() {
    return cluster.target();
  }

  @Override
  public WritePlan writePlan() {
    return writePlan;
  }

  @Override
  public Plan plan() {
    return plan;
  }

  @Override
  public Optional<PausePlan> preparePause() throws IOException, InterruptedException {
    if (pause.isEmpty() && !writePlan.pauseContent().isEmpty() && !plan.isBlocked()) {
      pause = Optional.of(PausePlan.prepare(cluster, sourceSnapshot(), writePlan.pauseContent()));
    }
    return pause;
  }

  /**
   * Returns the paths changed or deleted since before the incident, so that the CLI can suggest a
   * command that overrides a conflict and reverts nothing else. After {@link #finalResult}, they
   * reflect the writes. Until then, the list is empty unless the plan has a conflict.
   */
  public List<FullPath> latestDifferingPaths() throws IOException {
    if (cachedDifferingPaths.isEmpty()
        && plan.skipped().stream().anyMatch(skip -> skip.category() == Skip.Category.CONFLICT)) {
      cachedDifferingPaths =
          Optional.of(changedOrDeletedPaths(inputs.incident().diffSinceStart(cluster.snapshot())));
    }
    return cachedDifferingPaths.orElse(List.of());
  }

  private static List<FullPath> changedOrDeletedPaths(SnapshotDiff diff) {
    return diff.items().stream()
        .filter(item -> item.change().kind() != Change.Kind.ADDED)
        .flatMap(item -> item.fullPaths().stream())
        .map(FullPath::new)
        .sorted()
        .toList();
  }

  @Override
  public Optional<UnsealedSnapshot> findSourceSnapshot() {
    return Optional.of(sourceSnapshot());
  }

  public UnsealedSnapshot sourceSnapshot() {
    return inputs.incident().mountsBefore().snapshot();
  }

  @Override
  public ComparedPaths comparedPaths() {
    return inputs.incident().comparedPaths(cluster.mounts(), selection);
  }

  @Override
  public PlannedUndo replanWithout(DroppedPaths paths) throws IOException, InterruptedException {
    return planFor(inputs, selection.withDropped(selection.droppedPaths().mergedWith(paths)));
  }

  /**
   * Returns whether {@code --exclude} would accept these paths and remove only them from the plan.
   * An exclusion also covers everything below the path, which could remove other changes.
   */
  public boolean canExcludeExactly(Set<FullPath> paths) throws IOException {
    Set<FullPath> prefixes = paths.stream().map(FullPath::asPrefix).collect(Collectors.toSet());
    if (plan.changeAndFailurePaths()
        .anyMatch(path ->
            !paths.contains(path) && !Collections.disjoint(prefixes, path.selfAndParents()))) {
      return false;
    }
    try { // Check the paths as if the user had passed them to --exclude.
      UndoSelection exclusion =
          new UndoSelection(
              selection.namespace(),
              /* subtrees= */ Set.of(),
              selection.listedPaths(), // When reverting a run, --exclude may name --paths lines.
              /* exclusions= */ paths,
              /* oldCredentialPaths= */ Set.of(),
              /* unwritableIds= */ Set.of(),
              DroppedPaths.NOTHING);
      UndoPathCheck.requirePathsMatchChanges(
          exclusion, /* mayBeUnchanged= */ _ -> true, inputs.incident());
      return true;
    } catch (InvalidInputException unknownPath) {
      return false;
    }
  }

  /**
   * Validates and plans a different selection with the same {@code --paths}. The paths that the
   * user dropped at the prompt, or that a saved plan lacks, are dropped from the new plan too.
   */
  public PlannedUndo replanWithSelection(UndoSelection newSelection)
      throws IOException, InterruptedException {
    UndoPathCheck.requirePathsMatchChanges(
        newSelection, /* mayBeUnchanged= */ _ -> true, inputs.incident());
    return planFor(inputs, newSelection.withDropped(selection.droppedPaths()));
  }

  @Override
  public void deleteTemporarySnapshot() throws IOException {
    inputs.clusterReader().deleteSnapshotFile();
  }

  @Override
  public RunResult finalResult(RunResult writeResult) throws IOException, InterruptedException {
    try (CurrentClusterReader reader =
        new CurrentClusterReader(inputs.connection(), cluster.target())) {
      UndoVerdict verdict =
          UndoVerdict.of(inputs.incident(), selection, reader.readIgnoringPausePermission());
      cachedDifferingPaths = Optional.of(changedOrDeletedPaths(verdict.totalDiff()));
      List<Note> earlyValues =
          inputs
              .incident()
              .datedSecrets()
              .noticeOfEarlyValues(verdict.stateAfterUndo(), selection, inputs.firstSnapshot());
      List<Note> notices = new ArrayList<>(earlyValues);
      plan.notices().stream()
          .filter(note -> note.is(PlanNotice.POLICIES_MISSING))
          .forEach(notices::add);
      return verdict
          .correctedResult(plan, writeResult)
          .mergedWith(RunResult.of(List.of(), List.of(), notices));
    } catch (ExplainedException failure) {
      if (!PermissionCheck.isDenial(failure)) {
        throw failure;
      }
      throw new ExplainedException(
          "Your token has lost the permission to verify the result, for example because it was revoked or the run reverted its policy. To verify it and write anything that is left, run the same command with a token that this plan doesn't affect: see docs/reference/policies.md",
          failure);
    }
  }
}
