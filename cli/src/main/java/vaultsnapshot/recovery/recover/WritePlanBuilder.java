package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.access.LivePolicyHolders;
import vaultsnapshot.recovery.access.PolicyHolders;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.api.ApiPlanner;
import vaultsnapshot.recovery.recover.identity.PlannedIdentities;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.RecoverOption;
import vaultsnapshot.recovery.recover.records.PausePlanner;
import vaultsnapshot.recovery.recover.records.PoliciesInPause;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.BlockerFinder;
import vaultsnapshot.recovery.write.LiveOperatorRights;
import vaultsnapshot.recovery.write.OperatorTokenCheck;
import vaultsnapshot.recovery.write.RepairRequests;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.recovery.write.roles.RoleWrites;

/**
 * Turns the planner's decisions into the steps of a {@link WritePlan}. If the draft assigns only
 * roles to the pause, the API may write them instead, and the run then doesn't pause. So this class
 * also makes the last changes to the draft, which depend on whether it does. The draft's keys are
 * paths, with a suffix only if two items share one.
 */
record WritePlanBuilder(
    RecoveryRequest request,
    SnapshotMounts oldMounts,
    PlanDraft draft,
    PausePlanner pausePlanner,
    ApiPlanner apiPlanner,
    List<PlannedIdentities> identities) {

  WritePlan build(
      List<WantedWrite.Repair> repairs, List<Skip> absentPathSkips, List<Note> extraNotices)
      throws IOException, InterruptedException {
    // Deciding on the pause can snapshot the cluster, so it precedes tests of hasClusterSnapshot.
    RoleWrites roleWrites = findRoleWrites();
    if (roleWrites.isEmpty()) {
      moveAccessItemsIntoPause();
    }
    refuseMovesThatRiskToken();

    // The draft is final from here on.
    PauseContent pause = roleWrites.isEmpty() ? draft.pauseContent() : PauseContent.NOTHING;
    List<Skip> skipped = findSkipped(absentPathSkips, pause, roleWrites);
    List<PlannedChange> pauseOrRoleChanges = new ArrayList<>();
    Map<String, PlannedChange> apiChanges = new LinkedHashMap<>();
    plannedChangesByKey(pause)
        .forEach((key, change) -> {
          if (draft.isAssignedToPause(key)) {
            pauseOrRoleChanges.add(change);
          } else {
            apiChanges.put(key, change);
          }
        });

    List<WriteStep> steps = new ArrayList<>();
    if (pause.isEmpty()) {
      pauseOrRoleChanges.forEach(role -> steps.addAll(roleWrites.checkAndWriteSteps(role)));
    } else {
      steps.add(WriteStep.ofPause(pauseOrRoleChanges));
    }
    // Repairs, such as a password rotation, make the recovered items work again.
    repairs.forEach(repair -> steps.add(repairStep(repair)));
    IoSupplier<OperatorAccess> operator =
        IoSupplier.memoize(() -> OperatorAccess.read(request.api()));
    steps.addAll(apiPlanner.steps().build(draft, apiChanges, operator));
    for (PlannedIdentities each : identitiesWrittenByApi()) {
      steps.addAll(each.apiSteps(apiChanges, operator.get(), request.api()));
      skipped.addAll(BlockerFinder.findOperatorEntityBlockers(each.writes(), operator.get()));
    }

    List<Note> notices = notices(extraNotices, pause);
    WritePlan plan =
        WritePlan.of(
            steps,
            pause,
            skipped,
            notices,
            draft.unchangedCount(),
            request.api()::requireReachable,
            new LiveOperatorRights(request.api(), oldMounts));
    requireStepForEachWrite(plan);
    return plan;
  }

  /** Returns API writes to replace the pause, if its items are all roles that the API can write. */
  private RoleWrites findRoleWrites() throws IOException, InterruptedException {
    if (draft.pauseContent().isEmpty() || request.hasOption(RecoverOption.EXACT)) {
      return RoleWrites.NONE;
    }
    ClusterWithSnapshot cluster = pausePlanner.loadCluster();
    return RoleWrites.insteadOfPause(
        draft.pauseContentByItem(), cluster, oldMounts, differencesToWrite());
  }

  /** In a pause that happens anyway, policies, entities and groups can change atomically. */
  private void moveAccessItemsIntoPause() throws IOException, InterruptedException {
    if (draft.pauseContent().isEmpty()
        || !pausePlanner.loadCluster().pauseCanWriteAccess(oldMounts.snapshot())) {
      return;
    }
    // Items that move into the pause keep the differences found through the API. A saved plan's
    // MACs are computed from those, so comparing storage records instead would invalidate the
    // saved plan.
    new PoliciesInPause(oldMounts, pausePlanner.loadCurrentMounts())
        .contentsFor(pathsToWrite())
        .forEach((path, content) ->
            draft.assignToPause(path.text(), content, /* isWritableByApi= */ true));
    for (PlannedIdentities each : identities) {
      each.assignToPause(draft, oldMounts);
    }
  }

  private WriteStep repairStep(WantedWrite.Repair repair) {
    FullPath path = repair.item().path();
    PlannedChange change =
        RepairRequests.differenceOf(repair)
            .toPlannedChange(path, Optional.empty(), /* needsPause= */ false);
    return RepairRequests.step(repair, change, request::api);
  }

  private List<PlannedIdentities> identitiesWrittenByApi() {
    return identities.stream()
        .filter(each -> !each.writes().isEmpty() && !each.isAssignedToPause(draft))
        .toList();
  }

  private void requireStepForEachWrite(WritePlan plan) {
    Set<FullPath> pathsWithStep =
        plan.barePlan().changeAndFailurePaths().collect(Collectors.toSet());
    if (!pathsWithStep.containsAll(pathsToWrite())) {
      throw new IllegalStateException("A difference has no step that writes it");
    }
  }

  private Map<FullPath, Difference> differencesToWrite() {
    return pathsToWrite().stream()
        .collect(Collectors.toMap(path -> path, path -> draft.differenceOf(path.text())));
  }

  private List<Skip> findSkipped(
      List<Skip> absentPathSkips, PauseContent pause, RoleWrites roleWrites)
      throws IOException, InterruptedException {
    List<Skip> skipped = new ArrayList<>(apiPlanner.skipped());
    draft
        .decisions()
        .forEach((key, decision) -> skipped.addAll(decision.skipsAt(PlanDraft.pathOf(key))));
    skipped.addAll(absentPathSkips);

    // Finding blockers needs a snapshot of the cluster, so it is limited to runs that have one.
    // Other runs rely on refuseMovesThatRiskToken.
    boolean writesRecords = !pause.isEmpty() || !roleWrites.isEmpty();
    boolean mustCheckToken = pausePlanner.hasClusterSnapshot() && !authMethodsToMove().isEmpty();
    if (writesRecords || mustCheckToken) {
      skipped.addAll(findBlockers(pause));
    }
    return skipped;
  }

  private List<String> authMethodsToMove() {
    return oldMounts.all().stream()
        .filter(mount -> mount.tableEntry().isAuthMethod())
        .map(NamespacedMount::fullPathText)
        .filter(path ->
            draft.willWrite(path) && draft.differenceOf(path).hasRemark(SideEffect.MOVES_MOUNT))
        .toList();
  }

  /**
   * Refuses to move auth methods if that might revoke the command's own token. A move revokes an
   * auth method's tokens and their children, and only a snapshot of the cluster shows a token's
   * parent. So without such a snapshot, the token must be an orphan.
   */
  private void refuseMovesThatRiskToken() throws IOException, InterruptedException {
    for (String path : authMethodsToMove()) {
      if (!pausePlanner.hasClusterSnapshot() && !request.api().lookUpToken().isOrphan()) {
        draft.refuse(path, ItemProblem.TOKEN_PARENT_UNKNOWN.note());
      }
    }
  }

  private Set<FullPath> pathsToWrite() {
    return draft.decisions().keySet().stream()
        .filter(draft::willWrite)
        .map(PlanDraft::pathOf)
        .collect(Collectors.toSet());
  }

  private List<Note> notices(List<Note> extraNotices, PauseContent pause) {
    List<Note> notices = new ArrayList<>(extraNotices);
    notices.addAll(apiPlanner.notices(draft));
    notices.addAll(PlanNotice.notesForWholeMounts(pause.mounts()));
    if (draft.decisions().values().stream()
        .anyMatch(each -> each.writes() && each.difference().hasRemark(SideEffect.NEW_ID))) {
      notices.add(PlanNotice.NEW_IDS.note());
    }
    return notices;
  }

  private Map<String, PlannedChange> plannedChangesByKey(PauseContent pause)
      throws IOException, InterruptedException {
    Map<FullPath, AccessChange> accessChanges =
        AccessChanges.classify(
            pathsToWrite(),
            List.of(oldMounts),
            this::policyHoldersIn,
            pause.revivedSecretIds(oldMounts));
    Map<String, PlannedChange> changes = new LinkedHashMap<>();
    for (Map.Entry<String, Decision> each : draft.decisions().entrySet()) {
      String key = each.getKey();
      Decision decision = each.getValue();
      if (!decision.writes()) {
        continue;
      }
      FullPath path = PlanDraft.pathOf(key);
      boolean isInPause = !pause.isEmpty() && draft.isAssignedToPause(key);
      boolean sharesPath = key.endsWith(PlanDraft.SHARED_PATH_SUFFIX);
      List<Note> notes = sharesPath ? List.of(SideEffect.SHARED_PATH.note()) : List.of();
      Optional<AccessChange> access =
          Optional.ofNullable(accessChanges.get(path)).or(() -> accessChangeAtOtherPath(key));
      PlannedChange change = decision.difference().toPlannedChange(path, access, isInPause);
      changes.put(key, change.plusNotes(notes));
    }
    return changes;
  }

  private Optional<AccessChange> accessChangeAtOtherPath(String key) {
    return draft
        .otherPathInSnapshot(key)
        .flatMap(path -> AccessChanges.classifyAtOtherPath(path, oldMounts));
  }

  /** Uses the API unless the cluster's snapshot is loaded. With --exact, loads it if needed. */
  private PolicyHolders policyHoldersIn(String namespace) throws IOException, InterruptedException {
    if (pausePlanner.hasClusterSnapshot() || request.hasOption(RecoverOption.EXACT)) {
      return PolicyHolders.countIn(pausePlanner.loadCurrentMounts(), namespace);
    }
    return LivePolicyHolders.read(request.api().inNamespace(namespace));
  }

  /** Finds what makes the writes unsafe, such as a change that locks the operator out. */
  private List<Skip> findBlockers(PauseContent content) throws IOException, InterruptedException {
    // Moving or replacing an auth method revokes its tokens, which may include the operator's.
    Predicate<NamespacedMount> losesTokens =
        method -> draft.willWrite(oldMounts.byUuid(method.uuid()).orElse(method).fullPathText());
    ClusterWithSnapshot cluster = pausePlanner.loadCluster();
    OperatorTokenCheck tokenCheck =
        new OperatorTokenCheck(cluster, content.identityChanges(), losesTokens);
    return BlockerFinder.find(oldMounts, cluster, content, tokenCheck, this::isReplaced);
  }

  private boolean isReplaced(String path) {
    Decision decision = draft.decisions().get(path);
    return decision != null && decision.action() == Decision.Action.REPLACE;
  }
}
