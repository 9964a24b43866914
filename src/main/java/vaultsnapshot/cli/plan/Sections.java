package vaultsnapshot.cli.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.Row.Marker;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Sorts changes and skipped items into sections. A change appears once, under its greatest risk.
 */
record Sections(PlanReport report) {

  private enum Risk {
    IRREVERSIBLE,
    OUTSIDE,
    ACCESS,
    NONE
  }

  /** Absent paths are left to the search of older snapshots, which may still find them. */
  List<Section> ofPlan(Predicate<FullPath> isShown) {
    Map<Risk, List<Row>> rows =
        report.plan().changes().stream()
            .filter(change -> isShown.test(change.path()))
            .collect(
                Collectors.groupingBy(
                    Sections::riskOf, Collectors.mapping(this::row, Collectors.toList())));
    List<Skip> skipped =
        report.plan().skipped().stream()
            .filter(skip -> isShown.test(skip.path()) && skip.category() != Category.ABSENT)
            .toList();
    List<Section> all = new ArrayList<>();
    all.add(
        new Section("Irreversible changes", true, rows.getOrDefault(Risk.IRREVERSIBLE, List.of())));
    all.add(
        new Section(
            "Written " + Times.outside(report.window()) + ", but will be reverted too",
            true,
            rows.getOrDefault(Risk.OUTSIDE, List.of())));
    all.add(new Section("Access changes", true, rows.getOrDefault(Risk.ACCESS, List.of())));
    all.addAll(ofSkips(skipped.stream().filter(Skip::isFailure).toList()));
    all.add(
        new Section(
            rows.size() > 1 ? "Other changes" : "Changes",
            false,
            rows.getOrDefault(Risk.NONE, List.of())));
    all.addAll(ofSkips(skipped.stream().filter(skip -> !skip.isFailure()).toList()));
    all.addAll(ofExcluded());
    all.removeIf(section -> section.rows().isEmpty());
    return all;
  }

  List<Section> ofSkips(List<Skip> skipped) {
    return skipped.stream()
        .collect(Collectors.groupingBy(Skip::category, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(skips ->
            new Section(
                title(skips.getFirst().category()),
                skips.getFirst().isFailure(),
                skips.stream().map(this::row).toList()))
        .toList();
  }

  List<Section> ofExcluded() {
    List<Row> rows =
        report.excluded().stream()
            .map(path ->
                new Row(Marker.UNTOUCHED, typed(path), false, List.of(), List.of(), List::of))
            .toList();
    return rows.isEmpty() ? List.of() : List.of(new Section("Excluded", false, rows));
  }

  private String title(Category category) {
    return switch (category) {
      case BLOCKER -> "Must be fixed before anything is written";
      case CONFLICT -> "Conflicts, skipped";
      case FAILED ->
          report.operation() == PlanReport.Operation.UNDO ? "Not reverted" : "Not recovered";
      case NEEDS_REPAIR -> "Needs manual repair";
      case ABSENT -> "Not in the snapshot";
      case KEPT -> "Skipped unless you add --overwrite";
      case OMITTED -> "Left as is";
      case ADDED -> "New items, which are kept";
    };
  }

  private static Risk riskOf(PlannedChange change) {
    if (change.isIrreversible()) {
      return Risk.IRREVERSIBLE;
    }
    if (change.writeTimes().areOutside()) {
      return Risk.OUTSIDE;
    }
    return change.access().isPresent() ? Risk.ACCESS : Risk.NONE;
  }

  private Row row(PlannedChange change) {
    Marker marker =
        switch (change.action()) {
          case CREATE -> Marker.CREATE;
          case UPDATE, MOVE -> Marker.UPDATE;
          case REPLACE -> Marker.REPLACE;
          case DELETE -> Marker.DELETE;
        };
    return new Row(
        marker,
        typed(change.path()),
        change.pause(),
        change.fields(),
        Times.written(change.writeTimes().all(), report),
        () -> notesOf(change));
  }

  private List<String> notesOf(PlannedChange change) {
    List<String> notes = new ArrayList<>();
    if (change.writeTimes().areOutside() && change.isIrreversible()) {
      notes.add(Times.outside(report.window()));
    }
    if (change.access().isPresent() && change.isIrreversible()) {
      notes.add("access change");
    }
    change.notes().forEach(note -> notes.add(new NoteText(report, change.path(), note).text()));
    change
        .access()
        .ifPresent(access -> notes.addAll(AccessTexts.describe(change.path(), access, true)));
    return notes;
  }

  private Row row(Skip skip) {
    return new Row(
        skip.isFailure() ? Marker.FAILURE : Marker.UNTOUCHED,
        typed(skip.path()),
        false,
        skip.fields(),
        List.of(),
        () -> notesOf(skip));
  }

  private List<String> notesOf(Skip skip) {
    List<NoteText> reasons =
        skip.reasons().stream()
            // The heading says as much.
            .filter(note -> !note.is(Omission.ADDED) && !note.is(Omission.DIFFERS))
            .map(note -> new NoteText(report, skip.path(), note))
            .toList();
    return Stream.concat(
            reasons.stream().map(NoteText::text), ReasonTexts.remedies(reasons).stream())
        .toList();
  }

  private String typed(FullPath path) {
    return path.typedIn(report.cluster().namespace());
  }
}
