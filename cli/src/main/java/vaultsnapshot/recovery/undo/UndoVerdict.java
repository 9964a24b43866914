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
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.pause.CurrentCluster;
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
 * @param differencesSinceStart all differences between the snapshot from before the incident and
 *     the cluster after the undo, including work done after the incident
 */
public record UndoVerdict(MergeResult mergeResult, SnapshotDiff differencesSinceStart) {
  public static UndoVerdict of(
      Incident incident, UndoSelection selection, CurrentCluster clusterAfterUndo)
      throws IOException, InterruptedException {
    MergeResult mergeResult =
        incident.merge(incident.readStates(clusterAfterUndo), clusterAfterUndo, selection);
    return new UndoVerdict(mergeResult, incident.diffAgainst(clusterAfterUndo.snapshot()));
  }

  /** Returns what the writes reported, corrected by what the snapshot taken after them shows. */
  public RunResult resultOf(Plan plan, RunResult reportedResult) {
    List<Skip> remainingSkips = new ArrayList<>();
    mergeResult
        .unrevertedChanges()
        .forEach(unrevertedChange -> remainingSkips.add(unrevertedChange.asSkip()));
    Set<FullPath> stillWantedPaths =
        mergeResult.wantedWrites().stream()
            .map(write -> write.item().path())
            .collect(Collectors.toSet());
    // Copy the plan's reasons for the writes that it refused. The repeated merge still wants those
    // writes, but doesn't know why they weren't made.
    plan.failures().stream()
        .filter(skip ->
            stillWantedPaths.contains(skip.path()) || skip.category() == Skip.Category.NEEDS_REPAIR)
        .forEach(remainingSkips::add);
    Set<FullPath> differingPaths = failedPaths(remainingSkips);
    differingPaths.addAll(stillWantedPaths);
    // Drop reported failures of items that now have the wanted state, because a request can take
    // effect although it returned an error.
    List<Skip> failures =
        reportedResult.remaining().stream()
            .filter(skip ->
                skip.category() != Skip.Category.FAILED || differingPaths.contains(skip.path()))
            .toList();
    // Drop new conflicts on items that this run wrote only partly. The repeated merge mistakes such
    // an item for someone else's later edit. A refused check-and-set is already reported too.
    Set<FullPath> explainedPaths =
        failedPaths(
            failures.stream()
                .filter(skip ->
                    skip.hasReason(ItemProblem.PARTLY_WRITTEN)
                        || skip.hasReason(ItemProblem.WRITTEN_MEANWHILE))
                .toList());
    Set<Skip> plannedSkips = Set.copyOf(plan.skipped());
    remainingSkips.removeIf(skip ->
        skip.category() == Skip.Category.CONFLICT
            && explainedPaths.contains(skip.path())
            && !plannedSkips.contains(skip));
    remainingSkips.addAll(failures);
    stillWantedPaths.removeAll(failedPaths(remainingSkips));
    stillWantedPaths.forEach(path ->
        remainingSkips.add(new Skip(path, Skip.Category.FAILED, ItemProblem.STILL_DIFFERS.note())));
    return RunResult.of(
        plan.changes().stream().map(PlannedChange::path).toList(),
        remainingSkips,
        Stream.concat(noticesAboutKeptChanges().stream(), reportedResult.notices().stream())
            .toList());
  }

  private static Set<FullPath> failedPaths(List<Skip> skips) {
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
    if (differencesSinceStart.newSecretIdCount() + differencesSinceStart.newTokenCount() > 0) {
      notices.add(
          PlanNotice.ISSUED_SINCE.note(
              differencesSinceStart.newSecretIdCount(), differencesSinceStart.newTokenCount()));
    }
    return notices;
  }

  private List<FullPath> pathsOf(Predicate<Change> matches) {
    return differencesSinceStart.items().stream()
        .filter(item -> matches.test(item.change()))
        .map(item -> new FullPath(Collections.min(item.paths())))
        .toList();
  }
}
