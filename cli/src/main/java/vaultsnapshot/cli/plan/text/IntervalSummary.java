package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/**
 * A summary of the changes from one readable snapshot to the next, for a terminal.
 *
 * @param firstChanges the first few changes, with deletions before other changes
 * @param uncompared descriptions of what couldn't be compared, such as "2 unreadable snapshots". If
 *     there are any, changes may be missing from the summary
 */
public record IntervalSummary(
    List<Change> firstChanges, Map<Kind, Long> countsByKind, List<String> uncompared) {
  private static final int MAX_PATHS_IN_ONE_LINE = 3;
  private static final int MAX_CHANGES = 10;
  private static final int ROOM_FOR_ADDED = 3;
  private static final List<Kind> KIND_ORDER = List.of(Kind.DELETED, Kind.CHANGED, Kind.ADDED);

  /** Changes that are worth naming come first, which {@link #linePerChange} relies on. */
  private static final Comparator<Change> ORDER =
      Comparator.comparingInt((Change change) -> KIND_ORDER.indexOf(change.kind()))
          .thenComparing(change -> !isWorthNaming(change));

  /** Summarizes two snapshots, between which lie {@code unreadableCount} unreadable ones. */
  public static IntervalSummary of(SnapshotDiff diff, int unreadableCount) {
    List<String> uncompared = new ArrayList<>(ofUnreadable(unreadableCount).uncompared());
    if (!diff.damagedItems().isEmpty()) {
      uncompared.add(Amounts.pluralize(diff.damagedItems().size(), "damaged item"));
    }
    List<Change> changes = diff.changes();
    // Users look for what was lost, so ordinary additions are named only if nothing else changed.
    boolean hasOnlyAdded = changes.stream().allMatch(change -> change.kind() == Kind.ADDED);
    List<Change> sorted =
        changes.stream()
            .filter(change -> hasOnlyAdded || isWorthNaming(change))
            .sorted(ORDER)
            .toList();
    return new IntervalSummary(
        hasOnlyAdded ? sorted.stream().limit(MAX_CHANGES).toList() : shorten(sorted),
        changes.stream().collect(Collectors.groupingBy(Change::kind, Collectors.counting())),
        uncompared);
  }

  /** Keeps room for a few added items that restrict clients, which may be the outage's cause. */
  private static List<Change> shorten(List<Change> sorted) {
    List<Change> added = sorted.stream().filter(change -> change.kind() == Kind.ADDED).toList();
    int room = MAX_CHANGES - Math.min(added.size(), ROOM_FOR_ADDED);
    Stream<Change> others = sorted.stream().filter(change -> change.kind() != Kind.ADDED);
    return Stream.concat(others.limit(room), added.stream()).limit(MAX_CHANGES).toList();
  }

  private static boolean isWorthNaming(Change change) {
    return change.kind() != Kind.ADDED || ClientRestriction.ofPath(change.path()).isPresent();
  }

  public static IntervalSummary ofUnreadable(int count) {
    List<String> uncompared =
        count == 0 ? List.of() : List.of(Amounts.pluralize(count, "unreadable snapshot"));
    return new IntervalSummary(List.of(), Map.of(), uncompared);
  }

  public boolean isCertainlyUnchanged() {
    return countsByKind.isEmpty() && uncompared.isEmpty();
  }

  /** As in "- a, ~ b, and 2 added": the paths that fit after {@code indent}, but at least one. */
  public String oneLine(Layout layout, int indent) {
    int namedCount = Math.min(firstChanges.size(), MAX_PATHS_IN_ONE_LINE);
    while (namedCount > 1
        && indent + joinPhrases(namedCount).length() > layout.terminal().columns()) {
      namedCount--;
    }
    return joinPhrases(namedCount);
  }

  private String joinPhrases(int namedCount) {
    return String.join(", ", phrases(namedCount));
  }

  /** Returns a line for each change that is worth naming, followed by the other counts. */
  public List<String> linePerChange(Layout layout, int indent) {
    int namedCount = (int) firstChanges.stream().filter(IntervalSummary::isWorthNaming).count();
    if (namedCount == 0) {
      return List.of(oneLine(layout, indent));
    }
    // The counts share the line of the last named change, if they fit.
    List<String> phrases = phrases(namedCount);
    List<String> lines = new ArrayList<>(phrases.subList(0, namedCount - 1));
    List<String> lastPhrases = phrases.subList(namedCount - 1, phrases.size());
    String lastLine = String.join(", ", lastPhrases);
    lines.addAll(
        indent + lastLine.length() <= layout.terminal().columns()
            ? List.of(lastLine)
            : lastPhrases);
    return List.copyOf(lines);
  }

  private List<String> phrases(int namedCount) {
    List<Change> named = firstChanges.subList(0, namedCount);
    List<String> phrases = new ArrayList<>(named.stream().map(IntervalSummary::describe).toList());
    List<String> counts = new ArrayList<>();
    for (Kind kind : KIND_ORDER) {
      long namedOfKind = named.stream().filter(change -> change.kind() == kind).count();
      long others = countsByKind.getOrDefault(kind, 0L) - namedOfKind;
      if (others > 0) {
        counts.add(others + (namedOfKind > 0 ? " more " : " ") + JsonMapper.kebabCase(kind));
      }
    }
    if (!counts.isEmpty()) {
      phrases.add("and " + String.join(", ", counts));
    }
    uncompared.forEach(description -> phrases.add("? " + description));
    return phrases;
  }

  private static String describe(Change change) {
    return pathWithSign(change) + (change.createdAgain() ? " (created again)" : "");
  }

  public static String pathWithSign(Change change) {
    return switch (change.kind()) {
          case ADDED -> "+ ";
          case CHANGED -> "~ ";
          case DELETED -> "- ";
        }
        + TerminalText.shellQuote(change.path());
  }

  public static String describeUnchangedIntervals(long count, boolean areOthersShown) {
    return "%s %s no changes."
        .formatted(
            Amounts.pluralize(count, areOthersShown ? "other interval" : "interval"),
            count == 1 ? "has" : "have");
  }
}
