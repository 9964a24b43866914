package vaultsnapshot.recovery.recover;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * What the recover command will do with one snapshot. The {@code writePlan} is what gets shown and
 * applied, and the {@code draft} has the decisions from which it was built.
 *
 * @param normalizedRequest the user's request, with its paths spelled as in the snapshot, and
 *     without the exclusions that match nothing in the snapshot
 * @param absentPaths the requested paths that the snapshot doesn't have
 * @param unchangedPaths the paths on the command line at which the cluster already matches the
 *     snapshot. It is empty if only one path was requested
 * @param comparedPaths tells which paths were compared: only those match if the plan lacks them
 */
public record RecoverDetails(
    WritePlan writePlan,
    PlanDraft draft,
    RecoveryRequest normalizedRequest,
    List<RequestedPath> absentPaths,
    List<RequestedPath> unchangedPaths,
    ComparedPaths comparedPaths) {

  public List<RequestedPath> selectedPaths() {
    return normalizedRequest.selection().paths();
  }

  /**
   * Returns whether the plan writes an item that normally goes through the API, whichever route it
   * takes in this run. Repairs don't count, nor do the roles that {@link #assignsItemsToPause}
   * covers.
   */
  public boolean hasApiWritableItems() {
    return draft.hasApiWritableItemsInPause()
        || draft.decisions().keySet().stream()
            .anyMatch(key -> draft.willWrite(key) && !draft.isAssignedToPause(key));
  }

  /**
   * Returns whether the draft assigns any write to the pause. The write plan can still have no
   * pause, if those items are all roles that the API can write instead.
   */
  public boolean assignsItemsToPause() {
    return !draft.pauseContent().isEmpty();
  }

  public boolean needsPause() {
    return !writePlan.pauseContent().isEmpty();
  }

  /**
   * Returns the paths by which the search through older snapshots compares plans: those that the
   * plan writes or fails to write, and moved mounts. An item whose credentials differ counts if the
   * user named it or allowed overwriting. Absent paths don't count, nor do items under a prefix
   * that only {@code --overwrite} replaces.
   */
  public Set<FullPath> pathsToRecover(RecoveryRequest asTyped) {
    Plan plan = writePlan.barePlan();
    return Stream.concat(
            plan.changes().stream().map(PlannedChange::path),
            plan.skipped().stream().filter(skip -> needsRecovery(skip, asTyped)).map(Skip::path))
        .collect(Collectors.toSet());
  }

  private static boolean needsRecovery(Skip skip, RecoveryRequest request) {
    if (skip.isFailure()) {
      return skip.category() != Skip.Category.ABSENT;
    }
    return skip.hasReason(SideEffect.MOVES_MOUNT)
        || (skip.reasons().stream().anyMatch(Note::saysCredentialsKept)
            && (request.allowsOverwrite() || request.selection().hasExactPath(skip.path().text())));
  }

  /** Returns the requested prefixes whose differing items are all kept for lack of --overwrite. */
  public List<RequestedPath> prefixesUnchangedWithoutOverwrite() {
    Plan plan = writePlan.barePlan();
    Set<FullPath> changedOrFailedPaths = withParentPrefixes(plan.changeAndFailurePaths());
    Set<FullPath> keptPaths = withParentPrefixes(plan.skipsIn(Skip.Category.KEPT).map(Skip::path));
    keptPaths.removeAll(changedOrFailedPaths);
    // A plan lists items at the path that they are written to, which --to can change.
    return selectedPaths().stream()
        .filter(path -> path.isPrefix() && keptPaths.contains(new FullPath(path.target())))
        .toList();
  }

  private static Set<FullPath> withParentPrefixes(Stream<FullPath> paths) {
    return paths
        .flatMap(path -> path.selfAndParents().stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  public boolean refusesForLackOfOverwrite() {
    return draft.decisions().values().stream()
        .anyMatch(decision -> decision.difference().hasRemark(ItemProblem.NEEDS_OVERWRITE));
  }

  /** Returns the paths of the items whose original IDs only a pause would keep. */
  public List<FullPath> pathsGettingNewIds() {
    return draft.decisions().entrySet().stream()
        .filter(each ->
            each.getValue().action() != Decision.Action.KEEP_CURRENT
                && each.getValue().difference().flags().contains(Difference.WriteFlag.GETS_NEW_ID))
        .map(each -> PlanDraft.pathOf(each.getKey()))
        .toList();
  }
}
