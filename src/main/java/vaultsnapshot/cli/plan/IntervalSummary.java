package vaultsnapshot.cli.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/**
 * What has changed from one readable snapshot to the next, for a line on a terminal.
 *
 * @param first the first few changes, deletions first
 * @param gaps what couldn't be compared. It can hide changes
 */
public record IntervalSummary(List<Change> first, Map<Kind, Long> counts, List<String> gaps) {
  private static final int MAX_NAMED = 3;
  private static final List<Kind> ORDER = List.of(Kind.DELETED, Kind.CHANGED, Kind.ADDED);

  /**
   * Summarizes the comparison of two snapshots.
   *
   * @param skipped the number of unreadable snapshots between the two
   */
  public static IntervalSummary of(SnapshotDiff diff, int skipped) {
    List<String> gaps = new ArrayList<>(ofUnreadable(skipped).gaps());
    if (!diff.unreadable().isEmpty()) {
      gaps.add(Amounts.count(diff.unreadable().size(), "damaged item"));
    }
    List<Change> changes = diff.changes();
    // Added items are only named if there are no other changes, because users look for what was
    // lost.
    boolean hasOnlyAdded = changes.stream().allMatch(change -> change.kind() == Kind.ADDED);
    return new IntervalSummary(
        changes.stream()
            .filter(change -> hasOnlyAdded || change.kind() != Kind.ADDED)
            .sorted(Comparator.comparingInt(change -> ORDER.indexOf(change.kind())))
            .limit(MAX_NAMED)
            .toList(),
        changes.stream().collect(Collectors.groupingBy(Change::kind, Collectors.counting())),
        gaps);
  }

  /** Summarizes unreadable snapshots at the start or the end of a history. */
  public static IntervalSummary ofUnreadable(int snapshots) {
    return new IntervalSummary(
        List.of(),
        Map.of(),
        snapshots == 0 ? List.of() : List.of(Amounts.count(snapshots, "unreadable snapshot")));
  }

  /** Returns whether it is certain that nothing has changed. */
  public boolean isEmpty() {
    return counts.isEmpty() && gaps.isEmpty();
  }

  /**
   * Names as many changes as fit, and at least one.
   *
   * @param indent the width of the columns before it
   */
  public String text(Layout layout, int indent) {
    int named = first.size();
    while (named > 1 && indent + text(named).length() > layout.window().columns()) {
      named--;
    }
    return text(named);
  }

  private String text(int named) {
    List<Change> shown = first.subList(0, named);
    List<String> parts = new ArrayList<>(shown.stream().map(IntervalSummary::signed).toList());
    List<String> rest = new ArrayList<>();
    for (Kind kind : ORDER) {
      long ofKind = shown.stream().filter(change -> change.kind() == kind).count();
      long others = counts.getOrDefault(kind, 0L) - ofKind;
      if (others > 0) {
        rest.add(others + (ofKind > 0 ? " more " : " ") + RecordJson.label(kind));
      }
    }
    if (!rest.isEmpty()) {
      parts.add("and " + String.join(", ", rest));
    }
    gaps.forEach(gap -> parts.add("? " + gap));
    return String.join(", ", parts);
  }

  /** Returns the change's path after its sign. */
  public static String signed(Change change) {
    return switch (change.kind()) {
          case ADDED -> "+ ";
          case CHANGED -> "~ ";
          case DELETED -> "- ";
        }
        + Printable.shellWord(change.path());
  }

  /** Returns the line that stands for the hidden intervals. */
  public static String ofHidden(long count, boolean areOthersShown) {
    return "%s %s no changes."
        .formatted(
            Amounts.count(count, areOthersShown ? "other interval" : "interval"),
            count == 1 ? "has" : "have");
  }
}
