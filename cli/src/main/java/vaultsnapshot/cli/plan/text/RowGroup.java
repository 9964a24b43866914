package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.text.Amounts;

/**
 * Rows with the same marker (such as + for create) that a shortened plan shows together, under
 * their common path prefix.
 */
final class RowGroup {
  /** The largest group that can be shown with a line for each row. No screen has room for more. */
  private static final int MAX_ROWS = 40;

  /** The most item names that a group lists. */
  private static final int MAX_NAMES = 1_000;

  private static final int MAX_EDIT_LINES = 3;

  enum Detail {
    NAMES,
    SUMMARIES,
    EVERYTHING
  }

  private final List<Row> rows;
  private final String prefix;
  private final String noun;
  private final boolean hasSameEdits;
  private final String sharedDescription;

  RowGroup(List<Row> rows) {
    this.rows = rows;
    String common = parentOf(rows.getFirst().path());
    for (Row row : rows) {
      while (!parentOf(row.path()).startsWith(common)) {
        common = parentOf(common);
      }
    }
    this.prefix = common;
    String first = RowGrouping.kindOf(rows.getFirst());
    this.noun = rows.stream().map(RowGrouping::kindOf).allMatch(first::equals) ? first : "item";
    List<String> edit = RowGrouping.editOf(rows.getFirst());
    this.hasSameEdits = rows.stream().map(RowGrouping::editOf).allMatch(edit::equals);
    this.sharedDescription =
        Stream.concat(
                period(rows).stream(), hasSameEdits ? rows.getFirst().edits() : Stream.empty())
            .collect(Collectors.joining("; "));
  }

  private static Optional<String> period(List<Row> rows) {
    if (rows.stream().anyMatch(row -> row.times().isEmpty())) {
      return Optional.empty();
    }
    List<String> times =
        rows.stream()
            .flatMap(row -> row.times().stream())
            .sorted(Comparator.comparing(Times.Written::time))
            .map(Times.Written::text)
            .distinct()
            .toList();
    return Optional.of(
        "written " + times.getFirst() + (times.size() == 1 ? "" : " to " + times.getLast()));
  }

  private static String parentOf(String path) {
    return path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
  }

  String nextSegment(Row row) {
    String rest = parentOf(row.path()).substring(prefix.length());
    return rest.substring(0, rest.indexOf('/') + 1);
  }

  List<Row> rows() {
    return rows;
  }

  /**
   * Returns whether all rows have the same field changes, so that the group needs to describe them
   * only once.
   */
  boolean hasSameEdits() {
    return hasSameEdits;
  }

  boolean isPolicy() {
    return noun.equals("policy");
  }

  int size() {
    return rows.size();
  }

  /**
   * Renders the group at the given level of detail, or returns nothing if the group has far too
   * many rows for that level.
   */
  Optional<List<Line>> show(Detail detail, Layout layout) {
    if (size() > (detail == Detail.NAMES ? MAX_NAMES : MAX_ROWS)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (detail) {
          case NAMES ->
              size() == 1 ? List.of(rows.getFirst().summary(layout)) : names(size(), layout);
          case SUMMARIES -> rows.stream().map(row -> row.summary(layout)).toList();
          case EVERYTHING ->
              size() > RowGrouping.MAX_TINY_GROUP_ROWS && hasSameEdits && isPolicy()
                  ? Stream.concat(
                          names(size(), layout).stream(),
                          rows.getFirst().policyDiff(layout).stream())
                      .toList()
                  : rows.stream().flatMap(row -> row.lines(layout).stream()).toList();
        });
  }

  /**
   * Renders as much of the group as fits in {@code height} screen rows: the first item names, or
   * the first details if the group has only one row. Always returns at least one line.
   */
  List<Line> cutTo(int height, Layout layout) {
    if (size() == 1) {
      return cut(rows.getFirst(), height, layout);
    }
    int count = 0;
    while (count < Math.min(size(), MAX_NAMES)
        && Line.height(names(count + 1, layout), layout) <= height) {
      count++;
    }
    return names(count, layout);
  }

  private static List<Line> cut(Row row, int height, Layout layout) {
    List<Line> all = row.lines(layout);
    if (Line.height(all, layout) <= height) {
      return all;
    }
    int count = Math.min(all.size(), height);
    // Drop lines from the end until the rest fits. Also drop a last line that ends with a colon,
    // because it introduces a command that was cut off.
    while (count > 0
        && (Line.height(all.subList(0, count), layout) >= height
            || all.get(count - 1).text().endsWith(":"))) {
      count--;
    }
    Line rest =
        new Line(
            Row.DETAIL_INDENT + "... " + Amounts.count(all.size() - count, "more line"),
            Colour.NONE);
    return count < 2
        ? List.of(row.summary(layout))
        : Stream.concat(all.stream().limit(count), Stream.of(rest)).toList();
  }

  private List<Line> names(int count, Layout layout) {
    Row.Marker marker = rows.getFirst().marker();

    List<Line> lines = new ArrayList<>();
    StringBuilder line =
        new StringBuilder(
            marker.rowStart(
                prefix.isEmpty() ? "(several mounts)" : SafeText.word(prefix),
                rows.stream().anyMatch(Row::needsPause)));
    line.append("  ").append(Amounts.count(size(), noun));
    int room = layout.width() - line.length() - ", each ...:".length();
    // What the rows change can matter more than their names, such as a policy that they gain.
    List<Line> edit =
        Line.wrap(Row.DETAIL_INDENT, "each " + sharedDescription, Colour.NONE, layout);
    boolean editFollows =
        count > 0
            && !sharedDescription.isEmpty()
            && sharedDescription.length() > room
            && edit.size() <= MAX_EDIT_LINES;
    if (!sharedDescription.isEmpty() && room > 0 && !editFollows) {
      line.append(", each ")
          .append(
              sharedDescription.length() <= room
                  ? sharedDescription
                  : sharedDescription.substring(0, room) + "...");
    }
    line.append(count == 0 ? "" : ":");
    for (int i = 0; i < count; i++) {
      String name = SafeText.word(rows.get(i).path().substring(prefix.length()));
      if (i < size() - 1) {
        name += i < count - 1 ? "," : ", ...";
      }
      if (line.length() + 1 + name.length() > layout.width()) {
        lines.add(new Line(line.toString(), marker.colour));
        line = new StringBuilder(Row.DETAIL_INDENT + name);
      } else {
        line.append(' ').append(name);
      }
    }
    lines.add(new Line(line.toString(), marker.colour));
    if (editFollows) {
      lines.addAll(edit);
    }
    return lines;
  }
}
