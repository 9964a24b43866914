package vaultsnapshot.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * How the lines of one stream look. A terminal gets wrapped lines and colours. Pipes, files and
 * {@code NO_COLOR} get each line as it is.
 *
 * @param width the terminal's columns, or 0 for plain text
 */
public record Layout(int width) {
  public static final Layout PLAIN = new Layout(0);

  /** Some terminals don't tell their size. Lines there keep their length. */
  private static final int UNKNOWN_WIDTH = 10_000;

  /** The labels that begin a warning or a failure, in a sentence or in a table. */
  private static final Pattern WARNING = Pattern.compile("[Ww]arning\\b");

  private static final Pattern FAILURE = Pattern.compile("(failed|BAD)\\b");

  /** The colours of ECMA-48. */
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

    /** Only the colour's own codes bypass the escaping of {@link SafeOutput}. */
    public void println(PrintStream stream, String line) {
      stream.writeBytes(code.getBytes(UTF_8));
      stream.print(line);
      stream.writeBytes((this == NONE ? "" : "\u001b[0m").getBytes(UTF_8));
      stream.println();
    }
  }

  /** The layouts of standard output and of standard error. */
  public record Streams(Layout out, Layout err) {
    public static final Streams PLAIN = new Streams(Layout.PLAIN, Layout.PLAIN);

    /** Asks the terminal that is both standard input and standard output. */
    public static Streams ofTerminal(Map<String, String> variables) {
      if (!variables.getOrDefault("NO_COLOR", "").isEmpty()
          || "dumb".equals(variables.get("TERM"))) {
        return PLAIN;
      }
      ProcessBuilder ask =
          new ProcessBuilder("sh", "-c", "stty size 2>/dev/null; test -t 2")
              .redirectInput(ProcessBuilder.Redirect.INHERIT)
              .redirectError(ProcessBuilder.Redirect.INHERIT);
      // Other programs need no tokens and AWS credentials.
      ask.environment().keySet().retainAll(Set.of("PATH"));
      try {
        Process shell = ask.start();
        String size = new String(shell.getInputStream().readAllBytes(), UTF_8).strip();
        Layout layout =
            new Layout(
                size.matches("\\d+ [1-9]\\d{1,3}")
                    ? Integer.parseInt(size.substring(size.indexOf(' ') + 1))
                    : UNKNOWN_WIDTH);
        boolean errorsOnTerminal = shell.onExit().join().exitValue() == 0;
        return new Streams(layout, errorsOnTerminal ? layout : Layout.PLAIN);
      } catch (IOException noShell) {
        return PLAIN;
      }
    }
  }

  public boolean isPlain() {
    return width == 0;
  }

  /** Prints whole lines. Without a colour of the caller, a line's label chooses one. */
  void println(PrintStream stream, String text, Colour given) {
    if (isPlain()) {
      stream.println(text);
      return;
    }
    Colour colour = given;
    for (String line : text.split("\n", -1)) {
      // An indented line continues the one above.
      if (given == Colour.NONE && !line.startsWith(" ")) {
        colour = colourOfLabel(line);
      }
      colour.println(stream, wrap(line));
    }
  }

  /**
   * Returns how many lines of the terminal a text takes. The terminal itself breaks long commands.
   */
  int height(String text) {
    return wrap(text)
        .lines()
        .mapToInt(line -> Math.max(1, Math.ceilDiv(line.length(), width)))
        .sum();
  }

  public String wrap(String text) {
    return isPlain() ? text : LineWrapper.wrap(text, width);
  }

  private static Colour colourOfLabel(String line) {
    if (WARNING.matcher(line).lookingAt()) {
      return Colour.YELLOW;
    }
    return FAILURE.matcher(line).lookingAt() ? Colour.RED : Colour.NONE;
  }
}
