package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.search.SnapshotEdits;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Tracks the items that would have been recreated by plans that the user skipped with the prompt's
 * {@code [o]lder} choice. The older snapshot can lack such an item, or have it with a password that
 * was rotated since, so its plan must warn about them.
 */
final class SkippedPlanWarnings {
  private record Source(String location, Instant takenAt) {}

  private final Map<FullPath, Source> newestSourceByItem = new TreeMap<>();

  /** Omits items that {@code next} recreates with the same value. Both snapshots must be open. */
  void add(PlanFromSnapshot skipped, PlanFromSnapshot next)
      throws IOException, InterruptedException {
    Set<FullPath> items = pathsRecreatedBy(skipped.plannedRun().plan());
    if (items.isEmpty()) {
      return;
    }
    items.removeAll(itemsWithSameValue(skipped, next));
    Source source = new Source(skipped.location(), skipped.source().takenAt());
    items.forEach(item ->
        newestSourceByItem.merge(
            item, source, (one, other) -> other.takenAt().isAfter(one.takenAt()) ? other : one));
  }

  /** A mount counts only if it is recovered whole, not if it is merely enabled to hold items. */
  private static Set<FullPath> pathsRecreatedBy(Plan plan) {
    return plan.changes().stream()
        .filter(change -> change.action() == PlannedChange.Action.CREATE)
        .filter(change -> !change.path().endsWithSlash() || change.hasNote(SideEffect.WHOLE_MOUNT))
        .map(PlannedChange::path)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static Set<FullPath> itemsWithSameValue(PlanFromSnapshot skipped, PlanFromSnapshot next)
      throws IOException, InterruptedException {
    List<RequestedPath> paths = next.plannedRun().details().selectedPaths();
    Set<FullPath> targets =
        paths.stream().map(path -> new FullPath(path.target())).collect(Collectors.toSet());
    Set<FullPath> sameItems = pathsRecreatedBy(next.plannedRun().plan());
    // Items outside the requested paths count as different, and get a warning. Their mount has
    // moved, so their paths in the plan can't be compared with paths in the snapshots.
    sameItems.removeIf(item -> Collections.disjoint(targets, item.selfAndParents()));
    try {
      // Remove what differs between the snapshots. Only a single path can have a --to target.
      RequestedPath firstPath = paths.getFirst();
      for (Change change :
          SnapshotEdits.between(next.plannedRun(), skipped.plannedRun()).changes()) {
        boolean hasOtherTarget =
            firstPath.hasOtherTarget() && change.path().startsWith(firstPath.path());
        new FullPath(hasOtherTarget ? firstPath.targetOf(change.path()) : change.path())
            .selfAndParents()
            .forEach(sameItems::remove);
      }
      return sameItems;
    } catch (DamagedArchiveException comparisonFailure) {
      return Set.of(); // If in doubt, warn about every item.
    }
  }

  /** Called once a plan has ended, because later plans are for other paths. */
  void clear() {
    newestSourceByItem.clear();
  }

  /** Warns about the skipped items that {@code plan} omits, or recreates with older values. */
  List<Note> noticesFor(Plan plan, String location, Instant takenAt) {
    Set<FullPath> recreatedPaths = pathsRecreatedBy(plan);
    Map<Note, List<FullPath>> pathsByNotice = new LinkedHashMap<>();
    newestSourceByItem.forEach((item, source) -> {
      boolean isRecreated = recreatedPaths.contains(item);
      // With "o TIME", the user can also return to a newer snapshot than a skipped one.
      boolean planHasNewerValue = isRecreated && source.takenAt().isBefore(takenAt);
      if (!planHasNewerValue && !source.location().equals(location)) {
        PlanNotice code = isRecreated ? PlanNotice.OUTDATED_ITEMS : PlanNotice.ITEMS_LEFT_BEHIND;
        pathsByNotice
            .computeIfAbsent(code.note(source.location()), _ -> new ArrayList<>())
            .add(item);
      }
    });
    return pathsByNotice.entrySet().stream()
        .map(entry -> new Note(entry.getKey().code(), entry.getValue(), entry.getKey().values()))
        .toList();
  }
}
