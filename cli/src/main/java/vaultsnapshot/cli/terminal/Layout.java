package vaultsnapshot.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How the text of one output stream is formatted. A terminal gets wrapped lines and colours. Pipes,
 * files and terminals with {@code TERM=dumb} get plain text.
 *
 * @param width the number of columns to wrap at, or 0 for plain text: no wrapping and no colours
 * @param terminal the terminal's size, which determines how much fits on a screen even for plain
 *     text
 * @param hasColours false for plain text, and with {@code NO_COLOR}
 */
public record Layout(int width, TerminalSize terminal, boolean hasColours) {
  public static final Layout PLAIN = new Layout(0);

  public record TerminalSize(int rows, int columns) {
    /** For a terminal that reports no size. It is so wide that lines aren't wrapped. */
    static final TerminalSize UNKNOWN = new TerminalSize(40, 10_000);

    /** Fits a status line and the cursor into one row, because only that row can be erased. */
    public String truncate(String line) {
      String text = line;
      while (countRows(text + " ") > 1) {
        text = text.substring(0, text.offsetByCodePoints(text.length(), -1));
      }
      return text;
    }

    /** Reads the output of {@code stty size}. */
    static TerminalSize parse(String size) {
      Matcher numbers = Pattern.compile("(\\d{1,5}) (\\d{1,5})").matcher(size.strip());
      if (!numbers.matches()) {
        return UNKNOWN;
      }
      int rows = Integer.parseInt(numbers.group(1));
      int columns = Integer.parseInt(numbers.group(2));
      return new TerminalSize(
          rows == 0 ? UNKNOWN.rows : rows, columns < 10 ? UNKNOWN.columns : columns);
    }

    /** Counts East Asian characters and emoji, which begin at U+1100, as two columns. */
    public int countRows(String line) {
      int width = line.codePoints().map(codePoint -> codePoint < 0x1100 ? 1 : 2).sum();
      return Math.max(1, Math.ceilDiv(width, columns));
    }
  }

  public Layout(int width, TerminalSize terminal) {
    this(width, terminal, /* hasColours= */ width > 0);
  }

  public Layout(int width) {
    this(
        width,
        width == 0 ? TerminalSize.UNKNOWN : new TerminalSize(TerminalSize.UNKNOWN.rows(), width));
  }

  /** Matches the word that starts a warning, whether in a sentence or in a table row. */
  private static final Pattern WARNING_LABEL = Pattern.compile("[Ww]arning\\b");

  private static final Pattern FAILURE_LABEL = Pattern.compile("(failed|BAD)\\b");

  /** The text styles, with their ANSI (ECMA-48) escape codes. */
  public enum Colour {
    NONE(""),
    BOLD("\u001b[1m"),
    GREEN("\u001b[32m"),
    RED("\u001b[31m"),
    YELLOW("\u001b[33m");

    private final String code;

    Colour(String code) {
      this.code = code;
    }

    /** Writes the colour codes as raw bytes, because {@link SafeOutput} would escape them. */
    private void println(PrintStream stream, String line) {
      stream.writeBytes(code.getBytes(UTF_8));
      stream.print(line);
      stream.writeBytes((this == NONE ? "" : "\u001b[0m").getBytes(UTF_8));
      stream.println();
    }
  }

  /**
   * The layouts of standard output and of standard error.
   *
   * @param areMerged whether both streams go to the same terminal, pipe or file
   */
  public record StreamLayouts(Layout out, Layout err, boolean areMerged) {
    public static final StreamLayouts PLAIN = new StreamLayouts(Layout.PLAIN, Layout.PLAIN, false);

    public static StreamLayouts ofNonTerminal() {
      try {
        boolean isSameFile = Files.isSameFile(Path.of("/dev/fd/1"), Path.of("/dev/fd/2"));
        return new StreamLayouts(Layout.PLAIN, Layout.PLAIN, isSameFile);
      } catch (IOException ignored) {
        return PLAIN;
      }
    }

    /** Detects the layouts of a process whose standard input and standard output are a terminal. */
    public static StreamLayouts ofTerminal(Map<String, String> variables) {
      boolean isPlain = "dumb".equals(variables.get("TERM"));
      boolean hasColours = !isPlain && variables.getOrDefault("NO_COLOR", "").isEmpty();
      try {
        Process shell =
            TerminalProbe.shell("stty size").redirectInput(ProcessBuilder.Redirect.INHERIT).start();
        TerminalSize size =
            TerminalSize.parse(new String(shell.getInputStream().readAllBytes(), UTF_8));
        Layout layout = new Layout(isPlain ? 0 : size.columns(), size, hasColours);
        boolean errorsOnTerminal = TerminalProbe.isTerminal(TerminalProbe.STDERR);
        return new StreamLayouts(
            layout, errorsOnTerminal ? layout : Layout.PLAIN, errorsOnTerminal);
      } catch (IOException noShell) {
        return PLAIN;
      }
    }
  }

  public boolean isPlain() {
    return width == 0;
  }

  /** If the caller gives no colour, a line's first word, such as "Warning", selects one. */
  public void println(PrintStream stream, String text, Colour requestedColour) {
    if (isPlain()) {
      stream.println(text);
      return;
    }
    Colour colour = requestedColour;
    for (String line : text.split("\n", -1)) {
      // An indented line continues the line above, so it keeps that line's colour.
      if (requestedColour == Colour.NONE && !line.startsWith(" ")) {
        colour = colourOfLabel(line);
      }
      printWrapped(stream, wrap(line), colour);
    }
  }

  void printWrapped(PrintStream stream, String text, Colour colour) {
    (hasColours ? colour : Colour.NONE).println(stream, text);
  }

  /** Returns the rows that a text takes, including those of commands that the terminal wraps. */
  int height(String text) {
    return wrap(text).lines().mapToInt(terminal::countRows).sum();
  }

  public String wrap(String text) {
    return isPlain() ? text : LineWrapper.wrap(text, width);
  }

  private static Colour colourOfLabel(String line) {
    if (WARNING_LABEL.matcher(line).lookingAt()) {
      return Colour.YELLOW;
    }
    return FAILURE_LABEL.matcher(line).lookingAt() ? Colour.RED : Colour.NONE;
  }
}
