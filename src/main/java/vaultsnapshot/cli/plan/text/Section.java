package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;

/**
 * One section of a plan or result: a heading with its rows.
 *
 * @param isRisky whether the section's rows have priority for screen space when the plan is
 *     shortened
 * @param shared the messages that apply to all of the section's rows, which are printed once below
 *     them
 */
record Section(String title, boolean isRisky, List<Row> rows, List<String> shared) {
  Section(String title, boolean isRisky, List<Row> rows) {
    this(title, isRisky, rows, List.of());
  }

  /**
   * Returns a copy of the section whose shared messages are cut down to the reason: the first line
   * of the first message, without a final sentence that introduces a command.
   */
  Section reasonOnly() {
    String reason =
        shared.getFirst().lines().findFirst().orElse("").replaceFirst("(?<=\\.) [^.]*:$", "");
    return new Section(title, isRisky, rows, List.of(reason));
  }

  List<Line> footer(Layout layout) {
    List<Line> lines = new ArrayList<>();
    for (String note : shared) {
      lines.addAll(
          Line.wrap(
              "    ", (lines.isEmpty() ? "For each of these: " : "") + note, Colour.NONE, layout));
    }
    return lines;
  }

  List<Line> heading(Layout layout) {
    return Line.wrap("", "%s (%d)".formatted(title, rows.size()), Colour.BOLD, layout);
  }

  /** Returns all rows with all details. An empty line follows each section. */
  static List<Line> unfolded(List<Section> sections, Layout layout) {
    List<Line> lines = new ArrayList<>();
    for (Section section : sections) {
      lines.addAll(section.heading(layout));
      section.rows.forEach(row -> lines.addAll(row.lines(layout)));
      lines.addAll(section.footer(layout));
      lines.add(Line.EMPTY);
    }
    return lines;
  }
}
