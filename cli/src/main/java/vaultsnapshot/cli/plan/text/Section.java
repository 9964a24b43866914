package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.OutputMode;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.errors.InputProblems;

/**
 * One section of a plan or result: a heading with its rows.
 *
 * @param isRisky whether its rows have priority for screen space when the plan is shortened
 * @param sharedMessages the messages that apply to all of its rows, printed once below them
 * @param revertCommands the command that reverts each row, if the rows share one sentence of advice
 * @param isInline whether the rows' paths follow the heading on its line
 * @param headingCount the number of items in the heading, or 0 if the rows continue the section
 *     above them, and have no heading
 */
record Section(
    String title,
    boolean isRisky,
    List<Row> rows,
    List<String> sharedMessages,
    List<String> revertCommands,
    boolean isInline,
    int headingCount) {
  static final int MAX_ROWS_TO_CONDENSE = 10;

  Section(String title, boolean isRisky, List<Row> rows, List<String> sharedMessages) {
    this(title, isRisky, rows, sharedMessages, List.of(), /* isInline= */ false, rows.size());
  }

  Section(String title, boolean isRisky, List<Row> rows) {
    this(title, isRisky, rows, List.of());
  }

  /** Keeps the first line of the shared messages, without a sentence that introduces a command. */
  Section withReasonOnly() {
    if (sharedMessages.isEmpty()) {
      return new Section(title, isRisky, rows);
    }
    String firstLine = sharedMessages.getFirst().lines().findFirst().orElse("");
    String reason = firstLine.replaceFirst("(?<=\\.) [^.]*:$", "");
    return new Section(title, isRisky, rows, List.of(reason));
  }

  /** Puts a few skipped paths on the heading's line. */
  Section condensed(OutputMode outputMode) {
    if (rows.size() > MAX_ROWS_TO_CONDENSE) {
      return this;
    }
    // An untouched item's differing fields are shown only if the mode shows explanations.
    boolean needsOnlyPaths =
        rows.stream()
            .allMatch(row ->
                row.marker() == Row.Marker.UNTOUCHED
                    && row.notesSupplier().get().isEmpty()
                    && (row.fields().isEmpty() || !outputMode.shows(TextKind.EXPLANATION)));
    return needsOnlyPaths ? inline() : this;
  }

  Section inline() {
    return new Section(
        title, isRisky, rows, sharedMessages, List.of(), /* isInline= */ true, rows.size());
  }

  /** Makes sections with one title into paragraphs of the first. Inline ones follow unchanged. */
  static List<Section> underOneHeading(List<Section> sections) {
    List<Section> parts = sections.stream().filter(section -> !section.isInline).toList();
    int total = parts.stream().mapToInt(part -> part.rows.size()).sum();
    List<Section> joined = new ArrayList<>();
    for (Section part : parts) {
      joined.add(part.withHeadingCount(joined.isEmpty() ? total : 0));
    }
    sections.stream().filter(Section::isInline).forEach(joined::add);
    return joined;
  }

  private Section withHeadingCount(int count) {
    return new Section(title, isRisky, rows, sharedMessages, revertCommands, isInline, count);
  }

  /** Returns the rows that get lines of their own. */
  List<Row> listedRows() {
    return isInline ? List.of() : rows;
  }

  /** Replaces each row's last note, which is its remedy, with that remedy's command. */
  Section withCommandsInFooter(List<String> commands) {
    List<Row> shortRows = rows.stream().map(Row::withoutLastNote).toList();
    return new Section(
        title, isRisky, shortRows, sharedMessages, commands, /* isInline= */ false, rows.size());
  }

  List<Line> footer(Layout layout) {
    List<Line> lines = new ArrayList<>();
    for (String message : sharedMessages) {
      lines.addAll(Line.wrap("    ", message, Colour.NONE, layout));
    }
    if (!revertCommands.isEmpty()) {
      String text = "To revert one anyway, run its command:" + String.join("", revertCommands);
      lines.addAll(Line.wrap("    ", text, Colour.NONE, layout));
    }
    return lines;
  }

  private List<Line> headingAndRows(Layout layout) {
    List<Line> lines = new ArrayList<>(heading(layout));
    listedRows().forEach(row -> lines.addAll(row.lines(layout)));
    return lines;
  }

  List<Line> heading(Layout layout) {
    if (headingCount == 0) {
      return List.of();
    }
    String heading = "%s (%d)".formatted(title, headingCount);
    if (!isInline) {
      return Line.wrap("", heading, Colour.BOLD, layout);
    }
    List<String> paths = rows.stream().map(Row::path).map(ShellText::quote).toList();
    return Line.wrap(
        "", heading + ": " + InputProblems.joinFirstTen(paths, ", "), Colour.NONE, layout);
  }

  static List<Line> renderInFull(List<Section> sections, Layout layout) {
    List<Line> lines = new ArrayList<>();
    for (Section section : sections) {
      lines.addAll(section.headingAndRows(layout));
      lines.addAll(section.footer(layout));
      lines.add(Line.EMPTY);
    }
    return lines;
  }
}
