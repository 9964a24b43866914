package vaultsnapshot.cli.plan;

import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;

/**
 * A heading with its rows.
 *
 * @param isRisky whether its rows get the room first when a plan is folded
 */
record Section(String title, boolean isRisky, List<Row> rows) {

  List<Line> heading(Layout layout) {
    return Line.wrap("", "%s (%d)".formatted(title, rows.size()), Colour.BOLD, layout);
  }

  /** Returns all rows with all details. An empty line follows each section. */
  static List<Line> unfolded(List<Section> sections, Layout layout) {
    List<Line> lines = new ArrayList<>();
    for (Section section : sections) {
      lines.addAll(section.heading(layout));
      section.rows.forEach(row -> lines.addAll(row.lines(layout)));
      lines.add(Line.EMPTY);
    }
    return lines;
  }
}
