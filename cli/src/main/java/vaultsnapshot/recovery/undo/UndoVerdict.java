package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The verified outcome of an undo, found by repeating the merge on a snapshot taken afterwards.
 *
 * @param totalDiff all differences between the snapshot from before the incident and the cluster
 *     after the undo, including work done after the incident
 */
public record UndoVerdict(
    MergeResult mergeResult, ClusterState stateAfterUndo, SnapshotDiff totalDiff) {
  public static UndoVerdict of(
      Incident incident, UndoSelection selection, ClusterWithSnapshot clusterAfterUndo)
      throws IOException, InterruptedException {
    MergeInputs states = incident.readStates(clusterAfterUndo);
    return new UndoVerdict(
        incident.merge(states, clusterAfterUndo, selection),
        states.now,
        incident.diffSinceStart(clusterAfterUndo.snapshot()));
  }

  public RunResult correctedResult(Plan plan, RunResult reportedResult) {
    Set<FullPath> stillToWrite =
        mergeResult.wantedWrites().stream()
            .map(write -> write.item().path())
            .collect(Collectors.toSet());
    List<Skip> unreverted = unrevertedSkips(plan, stillToWrite);

    // A request can take effect despite an error, so drop failures of items that no longer differ.
    Set<FullPath> differing = problemPaths(unreverted);
    differing.addAll(stillToWrite);
    List<Skip> confirmed =
        reportedResult.unresolved().stream()
            .filter(
                skip -> skip.category() != Skip.Category.FAILED || differing.contains(skip.path()))
            .toList();

    List<Skip> skips = new ArrayList<>(withoutExplainedConflicts(unreverted, confirmed, plan));
    skips.addAll(confirmed);

    // A write that is still wanted has failed, even if nothing above explains why.
    stillToWrite.removeAll(problemPaths(skips));
    for (FullPath path : stillToWrite) {
      skips.add(new Skip(path, Skip.Category.FAILED, ItemProblem.STILL_DIFFERS.note()));
    }
    return RunResult.of(
        plan.changes().stream().map(PlannedChange::path).toList(),
        skips,
        Stream.concat(noticesAboutKeptChanges().stream(), reportedResult.notices().stream())
            .toList());
  }

  /** Returns the merge's skips, plus the plan's failures that still apply or need a repair. */
  private List<Skip> unrevertedSkips(Plan plan, Set<FullPath> stillToWrite) {
    List<Skip> skips = new ArrayList<>();
    mergeResult.unrevertedChanges().forEach(change -> skips.add(change.asSkip()));
    for (Skip skip : plan.failures()) {
      if (stillToWrite.contains(skip.path()) || skip.category() == Skip.Category.NEEDS_REPAIR) {
        skips.add(skip);
      }
    }
    return skips;
  }

  /**
   * Drops the new conflicts that a reported failure already explains: a partial write, which the
   * repeated merge mistakes for a later edit, or a refused check-and-set (WRITTEN_MEANWHILE).
   */
  private static List<Skip> withoutExplainedConflicts(
      List<Skip> skips, List<Skip> confirmed, Plan plan) {
    Predicate<Skip> explainsConflict =
        skip ->
            skip.hasReason(ItemProblem.PARTLY_WRITTEN)
                || skip.hasReason(ItemProblem.WRITTEN_MEANWHILE);
    Set<FullPath> explained = problemPaths(confirmed.stream().filter(explainsConflict).toList());
    Set<Skip> planned = Set.copyOf(plan.skipped());
    Predicate<Skip> isNewConflict =
        skip -> skip.category() == Skip.Category.CONFLICT && !planned.contains(skip);
    return skips.stream()
        .filter(skip -> !(isNewConflict.test(skip) && explained.contains(skip.path())))
        .toList();
  }

  /** Includes conflicts and needed repairs, besides the category FAILED. */
  private static Set<FullPath> problemPaths(List<Skip> skips) {
    return skips.stream()
        .filter(Skip::isFailure)
        .map(Skip::path)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns notices about what an attacker could still use after the undo. */
  private List<Note> noticesAboutKeptChanges() {
    List<Note> notices = new ArrayList<>();
    notices.add(
        PlanNotice.ADDED_SINCE.noteAbout(pathsOf(change -> change.kind() == Change.Kind.ADDED)));
    notices.add(
        PlanNotice.CREDENTIALS_CHANGED_SINCE.noteAbout(pathsOf(Change::changesCredentials)));
    notices.removeIf(notice -> notice.paths().isEmpty());
    if (totalDiff.newSecretIdCount() + totalDiff.newTokenCount() > 0) {
      notices.add(
          PlanNotice.ISSUED_SINCE.note(totalDiff.newSecretIdCount(), totalDiff.newTokenCount()));
    }
    return notices;
  }

  private List<FullPath> pathsOf(Predicate<Change> matches) {
    return totalDiff.items().stream()
        .filter(item -> matches.test(item.change()))
        .map(item -> new FullPath(Collections.min(item.fullPaths()))) // A moved item has two.
        .toList();
  }
}
