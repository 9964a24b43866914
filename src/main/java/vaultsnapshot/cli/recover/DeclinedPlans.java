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
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Remembers which items the plans that the user has declined with {@code o} would have recreated.
 * An older snapshot can lack such an item, or have it with a password that was rotated since.
 */
final class DeclinedPlans {
  private record Source(String location, Instant takenAt) {}

  /**
   * The newest declined snapshot of each item that a later plan lacks, or has with another value.
   */
  private final Map<FullPath, Source> sources = new TreeMap<>();

  /** Compares two plans while both snapshots are open. */
  void add(SnapshotPlan declined, SnapshotPlan next) throws IOException, InterruptedException {
    Set<FullPath> items = recreatedBy(declined.run().plan());
    if (items.isEmpty()) {
      return;
    }
    items.removeAll(sameIn(declined, next));
    Source source = new Source(declined.location(), declined.opened().takenAt());
    items.forEach(item ->
        sources.merge(
            item, source, (one, other) -> other.takenAt().isAfter(one.takenAt()) ? other : one));
  }

  /** Leaves out a mount that is only enabled to hold the items. */
  private static Set<FullPath> recreatedBy(Plan plan) {
    return plan.changes().stream()
        .filter(change -> change.action() == PlannedChange.Action.CREATE)
        .filter(change -> !change.path().isFolder() || change.has(SideEffect.WHOLE_MOUNT))
        .map(PlannedChange::path)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the items that the next plan is known to recreate with the declined plan's value. */
  private static Set<FullPath> sameIn(SnapshotPlan declined, SnapshotPlan next)
      throws IOException, InterruptedException {
    List<WantedPath> selected = next.run().details().selected();
    Set<FullPath> targets =
        selected.stream().map(path -> new FullPath(path.target())).collect(Collectors.toSet());
    Set<FullPath> same = recreatedBy(next.run().plan());
    // In a moved mount, a plan's paths can't be matched with those of the snapshots.
    same.removeIf(item -> Collections.disjoint(targets, item.withFolders()));
    try {
      WantedPath first = selected.getFirst();
      for (Change change : next.changesUntil(declined.run())) {
        boolean isCopied = first.isCopy() && change.path().startsWith(first.path());
        new FullPath(isCopied ? first.targetOf(change.path()) : change.path())
            .withFolders()
            .forEach(same::remove);
      }
      return same;
    } catch (DamagedArchiveException unknown) {
      return Set.of();
    }
  }

  void clear() {
    sources.clear();
  }

  /** Returns the warnings for the plan of one snapshot. */
  List<Note> noticesFor(Plan plan, String location, Instant takenAt) {
    Set<FullPath> recreated = recreatedBy(plan);
    Map<Note, List<FullPath>> paths = new LinkedHashMap<>();
    sources.forEach((item, source) -> {
      boolean isRecreated = recreated.contains(item);
      boolean isSuperseded = isRecreated && source.takenAt().isBefore(takenAt);
      if (!isSuperseded && !source.location().equals(location)) {
        Notice code = isRecreated ? Notice.OUTDATED_ITEMS : Notice.ITEMS_LEFT_BEHIND;
        paths.computeIfAbsent(code.note(source.location()), _ -> new ArrayList<>()).add(item);
      }
    });
    return paths.entrySet().stream()
        .map(each -> new Note(each.getKey().code(), each.getValue(), each.getKey().values()))
        .toList();
  }
}
