package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.FieldDiff;

/**
 * Plan items (rows) with the same marker, such as + for create, that a shortened plan shows
 * together under their common path prefix. Their "edits" are their changes to fields and policies.
 */
final class RowGroup {
  /** The largest group that can be shown with a line for each row. No screen has room for more. */
  private static final int MAX_ROWS = 40;

  static final int MAX_NAMES = 1_000;
  private static final int MAX_DESCRIPTION_LINES = 3;

  enum Detail {
    NAMES,
    ONE_LINE_EACH,
    EVERYTHING
  }

  private final List<Row> rows;
  private final String prefix;
  private final String itemNoun;
  private final boolean hasSameEdits;
  private final String sharedDescription;

  RowGroup(List<Row> rows) {
    this.rows = rows;
    String commonPrefix = parentOf(rows.getFirst().path());
    for (Row row : rows) {
      while (!parentOf(row.path()).startsWith(commonPrefix)) {
        commonPrefix = parentOf(commonPrefix);
      }
    }
    this.prefix = commonPrefix;
    String firstNoun = RowGrouping.itemNounOf(rows.getFirst());
    this.itemNoun =
        rows.stream().map(RowGrouping::itemNounOf).allMatch(firstNoun::equals) ? firstNoun : "item";
    List<String> firstEdits = RowGrouping.editTexts(rows.getFirst());
    this.hasSameEdits = rows.stream().map(RowGrouping::editTexts).allMatch(firstEdits::equals);
    this.sharedDescription =
        Stream.concat(
                describeWritePeriod(rows).stream(),
                hasSameEdits ? rows.getFirst().describeEdits() : Stream.empty())
            .collect(Collectors.joining("; "));
  }

  private static Optional<String> describeWritePeriod(List<Row> rows) {
    if (rows.stream().anyMatch(row -> row.writeTimes().isEmpty())) {
      return Optional.empty();
    }
    List<String> times =
        rows.stream()
            .flatMap(row -> row.writeTimes().stream())
            .sorted(Comparator.comparing(PlanTimes.WriteTime::time))
            .map(PlanTimes.WriteTime::text)
            .distinct()
            .toList();
    return Optional.of(
        "written " + times.getFirst() + (times.size() == 1 ? "" : " to " + times.getLast()));
  }

  /** Returns "a/" for both "a/b" and "a/b/", and "" for "a/". */
  private static String parentOf(String path) {
    return path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
  }

  /** Returns "app/" for secret/app/db/user in a group under secret/, or "" for secret/db. */
  String nextPathSegment(Row row) {
    String rest = parentOf(row.path()).substring(prefix.length());
    return rest.substring(0, rest.indexOf('/') + 1);
  }

  List<Row> rows() {
    return rows;
  }

  boolean hasSameEdits() {
    return hasSameEdits;
  }

  /** Returns whether the rows' details say more than that a secret value changes. */
  boolean showsValues() {
    return rows.stream()
        .flatMap(row -> row.fields().stream())
        .anyMatch(field -> !(field instanceof FieldDiff.Sensitive));
  }

  boolean holdsPolicies() {
    return itemNoun.equals("policy");
  }

  int size() {
    return rows.size();
  }

  /** Returns nothing if the group has far too many rows for this level of detail. */
  Optional<List<Line>> render(Detail detail, Layout layout) {
    if (size() > (detail == Detail.NAMES ? MAX_NAMES : MAX_ROWS)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (detail) {
          case NAMES ->
              size() == 1
                  ? List.of(rows.getFirst().summaryLine(layout))
                  : headingAndNames(size(), layout);
          case ONE_LINE_EACH -> rows.stream().map(row -> row.summaryLine(layout)).toList();
          case EVERYTHING -> allLines(layout);
        });
  }

  private List<Line> allLines(Layout layout) {
    boolean sharesPolicyDiff =
        size() > RowGrouping.MAX_TINY_GROUP_ROWS && hasSameEdits && holdsPolicies();
    if (!sharesPolicyDiff) {
      return rows.stream().flatMap(row -> row.lines(layout).stream()).toList();
    }
    List<Line> diff = rows.getFirst().policyDiffLines(layout);
    return Stream.concat(headingAndNames(size(), layout).stream(), diff.stream()).toList();
  }

  /** Renders as much as fits in {@code height} lines of the screen, but at least one line. */
  List<Line> renderTruncated(int height, int maxNames, Layout layout) {
    if (size() == 1) {
      return truncateRow(rows.getFirst(), height, layout);
    }
    int count = 0;
    while (count < Math.min(size(), maxNames)
        && Line.height(headingAndNames(count + 1, layout), layout) <= height) {
      count++;
    }
    return headingAndNames(count, layout);
  }

  private static List<Line> truncateRow(Row row, int height, Layout layout) {
    List<Line> allLines = row.lines(layout);
    if (Line.height(allLines, layout) <= height) {
      return allLines;
    }
    int count = Math.min(allLines.size(), height);
    // Drop lines until one is free for "... more lines". A last line that ends with a colon goes
    // too, because it introduces a command that was cut off.
    while (count > 0
        && (Line.height(allLines.subList(0, count), layout) >= height
            || allLines.get(count - 1).text().endsWith(":"))) {
      count--;
    }
    if (count < 2) {
      return List.of(row.summaryLine(layout)); // This says more than the path alone.
    }
    String rest =
        Row.DETAIL_INDENT + "... " + Amounts.pluralize(allLines.size() - count, "more line");
    return Stream.concat(allLines.stream().limit(count), Stream.of(new Line(rest, Colour.NONE)))
        .toList();
  }

  /** As in "+ secret/ 5 items, each add x: a, b, ...". A long description moves or is cut. */
  private List<Line> headingAndNames(int nameCount, Layout layout) {
    String label = prefix.isEmpty() ? "(several mounts)" : ShellText.quote(prefix);
    boolean needsPause = rows.stream().anyMatch(Row::needsPause);
    String heading =
        rows.getFirst().marker().formatStart(label, needsPause)
            + "  "
            + Amounts.pluralize(size(), itemNoun);
    int room = layout.width() - heading.length() - ", each ...:".length();
    if (sharedDescription.isEmpty()) {
      return withNames(heading, nameCount, layout);
    }
    if (sharedDescription.length() <= room) {
      return withNames(heading + ", each " + sharedDescription, nameCount, layout);
    }

    // What the rows change can matter more than their names, such as a policy that they gain.
    List<Line> below =
        Line.wrap(Row.DETAIL_INDENT, "each " + sharedDescription, Colour.NONE, layout);
    if (nameCount > 0 && below.size() <= MAX_DESCRIPTION_LINES) {
      return Stream.concat(withNames(heading, nameCount, layout).stream(), below.stream()).toList();
    }
    String cut = room > 0 ? ", each " + sharedDescription.substring(0, room) + "..." : "";
    return withNames(heading + cut, nameCount, layout);
  }

  private List<Line> withNames(String heading, int nameCount, Layout layout) {
    Colour colour = rows.getFirst().marker().colour;
    List<Line> lines = new ArrayList<>();
    String line = nameCount == 0 ? heading : heading + ":";
    for (int i = 0; i < nameCount; i++) {
      String name = ShellText.quote(rows.get(i).path().substring(prefix.length()));
      if (i < size() - 1) {
        name += i < nameCount - 1 ? "," : ", ..."; // The dots stand for the unnamed rows.
      }
      if (line.length() + 1 + name.length() > layout.width()) {
        lines.add(new Line(line, colour));
        line = Row.DETAIL_INDENT + name;
      } else {
        line += " " + name;
      }
    }
    lines.add(new Line(line, colour));
    return lines;
  }
}
