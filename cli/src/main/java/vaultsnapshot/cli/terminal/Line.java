package vaultsnapshot.cli.terminal;

import java.io.PrintStream;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.core.text.TerminalText;

/** One line of output, already wrapped. */
public record Line(String text, Colour colour) {
  public static final Line EMPTY = new Line("", Colour.NONE);

  /** A line that starts with a space is taken to be a command, and isn't wrapped. */
  public static List<Line> wrap(String indent, String text, Colour colour, Layout layout) {
    return text.lines()
        .map(TerminalText::escapeLine)
        .flatMap(line ->
            line.startsWith(" ") ? Stream.of(indent + line) : layout.wrap(indent + line).lines())
        .map(line -> new Line(line, colour))
        .toList();
  }

  /** Counts screen rows. A long command or path takes several, because the terminal wraps it. */
  public static int height(List<Line> lines, Layout layout) {
    return lines.stream().mapToInt(line -> layout.terminal().countRows(line.text)).sum();
  }

  /** Returns the leading lines that fit on the screen with the question, but at least one. */
  public static List<Line> firstPage(List<Line> lines, String question, Layout layout) {
    int rowsLeft =
        layout.terminal().rows() - height(wrap("", question, Colour.NONE, layout), layout);
    int count = 0;
    for (Line line : lines) {
      rowsLeft -= layout.terminal().countRows(line.text);
      if (rowsLeft < 0) {
        break;
      }
      count++;
    }
    return lines.subList(0, Math.max(1, count));
  }

  public static String join(List<Line> lines) {
    return lines.stream().map(Line::text).collect(Collectors.joining("\n"));
  }

  public static void print(List<Line> lines, PrintStream stream, Layout layout) {
    if (!layout.isPlain()) {
      lines.forEach(line -> layout.printWrapped(stream, line.text, line.colour));
    } else if (!lines.isEmpty()) {
      stream.println(join(lines));
    }
  }
}
