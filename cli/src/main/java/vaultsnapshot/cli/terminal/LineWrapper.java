package vaultsnapshot.cli.terminal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Breaks long lines between words. It never breaks a shell command, because people copy commands,
 * and half of a command can do something else.
 */
final class LineWrapper {
  private static final int MIN_ROOM = 24;

  /**
   * Matches a line's lead: its indentation, list marker or leading table columns. The lead is never
   * broken, and continuation lines are indented to its width. Columns are normally two spaces
   * apart, but a nine-letter label in a plan is followed by only one space.
   */
  private static final Pattern LEAD =
      Pattern.compile(".*  (?:- |\\d\\. )?+|- |\\d\\d?\\. |[A-Z][a-z]{8} (?=[A-Z])|");

  /**
   * A regex for a shell command, from the name of a known program to the end of the line. A command
   * in single quotes is matched as a quoted word instead.
   */
  private static final String COMMAND =
      "(?:(?:(?:\\S*/)?vault-snapshot|vault|bao|aws|sam|ssh|export) |source <|VAULT_ADDR=|AWS_MAX_ATTEMPTS=|BAO_[A-Z]+=).*";

  private static final Pattern WORD = Pattern.compile(COMMAND + "|\\(?'[^']*+'\\S*+|\\S++");

  private LineWrapper() {}

  static String wrap(String text, int width) {
    return Stream.of(text.split("\n", -1))
        .map(line -> line.length() <= width || isPipeline(line) ? line : wrapLine(line, width))
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns whether a line looks like a shell command that redirects to a file: it is indented, and
   * ends with a redirection. Such a line isn't wrapped, whichever programs it runs.
   */
  private static boolean isPipeline(String line) {
    return line.matches("  .* > \\S+");
  }

  private static String wrapLine(String line, int width) {
    int lead = leadOf(line);
    String indent = " ".repeat(width - lead >= MIN_ROOM ? lead : 4);
    StringBuilder text = new StringBuilder(line.substring(0, lead));
    int column = lead;
    int end = lead;
    Matcher word = WORD.matcher(line).region(lead, line.length());
    while (word.find()) {
      int length = word.end() - end;
      if (end > lead && column + length > width) {
        text.append('\n').append(indent).append(word.group());
        column = indent.length() + word.group().length();
      } else {
        text.append(line, end, word.end());
        column += length;
      }
      end = word.end();
    }
    // Keep trailing whitespace, because a prompt ends with a space.
    return text.append(line, end, line.length()).toString();
  }

  /**
   * Returns the length of the line's lead: its indentation, list marker or leading table columns.
   * Double spaces inside a command or in quotes don't count as column separators.
   */
  private static int leadOf(String line) {
    int limit = line.length();
    Matcher word = WORD.matcher(line);
    while (word.find() && limit == line.length()) {
      if (word.group().contains("  ")) {
        limit = word.start();
      }
    }
    Matcher lead = LEAD.matcher(line).region(0, limit);
    return lead.lookingAt() ? lead.end() : 0;
  }
}
