package vaultsnapshot.recovery.recover;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * What a recovery will do with one snapshot.
 *
 * @param request with its paths as the snapshot spells them, and without the exclusions that the
 *     snapshot lacks
 * @param absent the paths that the snapshot doesn't have
 * @param matching of several paths, the typed ones at which the cluster matches the snapshot
 */
public record RecoveryPlan(
    WritePlan writes,
    Findings findings,
    RecoveryRequest request,
    List<WantedPath> absent,
    List<WantedPath> matching,
    ComparedPaths coverage) {

  public List<WantedPath> selected() {
    return request.selection().paths();
  }

  /**
   * Returns whether the plan has items that never need a pause by themselves, other than roles and
   * repairs.
   */
  public boolean hasApiItems() {
    return findings.pauseReplacesApi()
        || findings.decisions().keySet().stream()
            .anyMatch(key -> findings.writes(key) && !findings.isInPause(key));
  }

  /** Returns whether the plan needs a pause, or writes roles instead of one. */
  public boolean hasRecords() {
    return !findings.pause().isEmpty();
  }

  public boolean needsPause() {
    return !writes.pause().isEmpty();
  }

  /**
   * Returns the paths that need attention: those that the plan writes or can't write, moved mounts,
   * and named items whose credentials differ. Other items that a folder leaves alone without {@code
   * --overwrite} don't count.
   */
  public Set<FullPath> damaged(RecoveryRequest request) {
    Plan plan = writes.plan();
    return Stream.concat(
            plan.changes().stream().map(PlannedChange::path),
            plan.skipped().stream().filter(skip -> isDamage(skip, request)).map(Skip::path))
        .collect(Collectors.toSet());
  }

  private static boolean isDamage(Skip skip, RecoveryRequest request) {
    if (skip.isFailure()) {
      return skip.category() != Skip.Category.ABSENT;
    }
    return skip.has(SideEffect.MOVES_MOUNT)
        || (skip.reasons().stream().anyMatch(Note::keepsCredentials)
            && (request.overwrite() || request.selection().names(skip.path().text())));
  }

  /** Returns the selected folders whose only differences need {@code --overwrite}. */
  public List<WantedPath> onlyOverwritten() {
    Plan plan = writes.plan();
    Set<FullPath> repaired = withFolders(plan.paths());
    Set<FullPath> kept =
        withFolders(
            plan.skipped().stream()
                .filter(skip -> skip.category() == Skip.Category.KEPT)
                .map(Skip::path));
    kept.removeAll(repaired);
    return selected().stream()
        .filter(path -> path.isFolder() && kept.contains(new FullPath(path.target())))
        .toList();
  }

  private static Set<FullPath> withFolders(Stream<FullPath> paths) {
    return paths
        .flatMap(path -> path.withFolders().stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns whether a typed item is refused only because overwriting isn't allowed. */
  public boolean needsOverwrite() {
    return findings.decisions().values().stream()
        .anyMatch(decision -> decision.difference().has(Problem.NEEDS_OVERWRITE));
  }

  /** Returns the items that get new IDs, which a pause would avoid. */
  public List<FullPath> withNewIds() {
    return findings.decisions().entrySet().stream()
        .filter(each ->
            each.getValue().action() != Decision.Action.KEEP
                && each.getValue().difference().marks().contains(Difference.Mark.NEW_ID))
        .map(each -> Findings.pathOf(each.getKey()))
        .toList();
  }
}
