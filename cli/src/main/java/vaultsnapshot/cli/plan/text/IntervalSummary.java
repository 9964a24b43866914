package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/**
 * A summary of the changes from one readable snapshot to the next, for a terminal.
 *
 * @param first the first few changes, with deletions before other changes
 * @param gaps descriptions of what couldn't be compared, such as "2 unreadable snapshots". If there
 *     are any, changes may be missing from the summary
 */
public record IntervalSummary(List<Change> first, Map<Kind, Long> counts, List<String> gaps) {
  private static final int MAX_NAMED = 3;
  private static final int MAX_LINES = 10;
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
    // Added items are only named if they can block clients, or there are no other changes, because
    // users look for what was lost.
    boolean hasOnlyAdded = changes.stream().allMatch(change -> change.kind() == Kind.ADDED);
    List<Change> ordered =
        changes.stream()
            .filter(change -> hasOnlyAdded || mayBreakClients(change))
            .sorted(
                Comparator.comparingInt((Change change) -> ORDER.indexOf(change.kind()))
                    .thenComparing(change -> !mayBreakClients(change)))
            .toList();
    return new IntervalSummary(
        hasOnlyAdded ? ordered.stream().limit(MAX_LINES).toList() : shorten(ordered),
        changes.stream().collect(Collectors.groupingBy(Change::kind, Collectors.counting())),
        gaps);
  }

  /** Keeps room for a few added restrictions, which come last but may be the outage's cause. */
  private static List<Change> shorten(List<Change> ordered) {
    List<Change> added = ordered.stream().filter(change -> change.kind() == Kind.ADDED).toList();
    int room = MAX_LINES - Math.min(added.size(), MAX_NAMED);
    Stream<Change> others = ordered.stream().filter(change -> change.kind() != Kind.ADDED);
    return Stream.concat(others.limit(room), added.stream()).limit(MAX_LINES).toList();
  }

  private static boolean mayBreakClients(Change change) {
    return change.kind() != Kind.ADDED || Restriction.ofPath(change.path()).isPresent();
  }

  /**
   * Returns a summary with no changes, only a count of unreadable snapshots. It stands for the
   * snapshots before the first readable one or after the last.
   */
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
   * Returns the summary as one line, which names as many changed paths as fit on the screen, but at
   * least one.
   *
   * @param indent the number of characters that precede the summary on its line
   */
  public String text(Layout layout, int indent) {
    int named = Math.min(first.size(), MAX_NAMED);
    while (named > 1 && indent + text(named).length() > layout.window().columns()) {
      named--;
    }
    return text(named);
  }

  private String text(int named) {
    return String.join(", ", parts(named));
  }

  /**
   * Returns a line for each change that can break clients. The other counts follow the last one.
   */
  public List<String> lines(Layout layout, int indent) {
    int named = (int) first.stream().filter(IntervalSummary::mayBreakClients).count();
    if (named == 0) {
      return List.of(text(layout, indent));
    }
    List<String> parts = parts(named);
    List<String> lines = new ArrayList<>(parts.subList(0, named - 1));
    List<String> end = parts.subList(named - 1, parts.size());
    String joined = String.join(", ", end);
    lines.addAll(indent + joined.length() <= layout.window().columns() ? List.of(joined) : end);
    return List.copyOf(lines);
  }

  private List<String> parts(int named) {
    List<Change> shown = first.subList(0, named);
    List<String> parts = new ArrayList<>(shown.stream().map(IntervalSummary::describe).toList());
    List<String> rest = new ArrayList<>();
    for (Kind kind : ORDER) {
      long ofKind = shown.stream().filter(change -> change.kind() == kind).count();
      long others = counts.getOrDefault(kind, 0L) - ofKind;
      if (others > 0) {
        rest.add(others + (ofKind > 0 ? " more " : " ") + RecordJson.jsonName(kind));
      }
    }
    if (!rest.isEmpty()) {
      parts.add("and " + String.join(", ", rest));
    }
    gaps.forEach(gap -> parts.add("? " + gap));
    return parts;
  }

  private static String describe(Change change) {
    return pathWithMarker(change) + (change.createdAgain() ? " (created again)" : "");
  }

  /**
   * Returns the changed path, preceded by + if it was added, ~ if it was changed, or - if it was
   * deleted.
   */
  public static String pathWithMarker(Change change) {
    return switch (change.kind()) {
          case ADDED -> "+ ";
          case CHANGED -> "~ ";
          case DELETED -> "- ";
        }
        + Printable.shellWord(change.path());
  }

  /** Returns the line that counts the intervals that a table omits because they have no changes. */
  public static String describeHiddenIntervals(long count, boolean areOthersShown) {
    return "%s %s no changes."
        .formatted(
            Amounts.count(count, areOthersShown ? "other interval" : "interval"),
            count == 1 ? "has" : "have");
  }
}
