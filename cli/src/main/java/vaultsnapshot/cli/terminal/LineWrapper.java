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
  private static final int MIN_TEXT_WIDTH = 24;

  /**
   * Matches a line's indentation, list marker or leading table columns, or else nothing. This
   * prefix is never broken, and continuation lines are indented to its width. Columns are two
   * spaces apart, but a nine-letter label leaves room for only one, as in "Unchecked This plan".
   */
  private static final Pattern LINE_PREFIX =
      Pattern.compile(".*  (?:- |\\d\\. )?+|- |\\d\\d?\\. |[A-Z][a-z]{8} (?=[A-Z])|");

  /**
   * A regex for a shell command, from the name of a known program to the end of the line. A command
   * in single quotes is matched as a quoted word instead.
   */
  private static final String COMMAND_REGEX =
      "(?:(?:(?:\\S*/)?vault-snapshot|vault|bao|aws|sam|ssh|export) |source <|VAULT_ADDR=|AWS_MAX_ATTEMPTS=|BAO_[A-Z]+=).*";

  /** Matches a command, a phrase in single quotes (perhaps in parentheses), or else one word. */
  private static final Pattern UNBREAKABLE =
      Pattern.compile(COMMAND_REGEX + "|\\(?'[^']*+'\\S*+|\\S++");

  private LineWrapper() {}

  static String wrap(String text, int width) {
    return Stream.of(text.split("\n", -1))
        .map(line ->
            line.length() <= width || isCommandWithRedirect(line) ? line : wrapLine(line, width))
        .collect(Collectors.joining("\n"));
  }

  /** An indented line that ends with a redirection is a command, whichever programs it runs. */
  private static boolean isCommandWithRedirect(String line) {
    return line.matches("  .* > \\S+");
  }

  private static String wrapLine(String line, int width) {
    int prefixLength = prefixLengthOf(line);
    String indent = " ".repeat(width - prefixLength >= MIN_TEXT_WIDTH ? prefixLength : 4);
    StringBuilder text = new StringBuilder(line.substring(0, prefixLength));
    int column = prefixLength;
    int previousWordEnd = prefixLength;
    Matcher word = UNBREAKABLE.matcher(line).region(prefixLength, line.length());
    while (word.find()) {
      int length = word.end() - previousWordEnd;
      if (previousWordEnd > prefixLength && column + length > width) {
        text.append('\n').append(indent).append(word.group());
        column = indent.length() + word.group().length();
      } else {
        text.append(line, previousWordEnd, word.end());
        column += length;
      }
      previousWordEnd = word.end();
    }
    // Keep trailing whitespace, because a prompt ends with a space.
    return text.append(line, previousWordEnd, line.length()).toString();
  }

  /** Double spaces inside a command or in quotes don't count as column separators. */
  private static int prefixLengthOf(String line) {
    int limit = line.length();
    Matcher word = UNBREAKABLE.matcher(line);
    while (word.find()) {
      if (word.group().contains("  ")) {
        limit = word.start();
        break;
      }
    }
    Matcher prefix = LINE_PREFIX.matcher(line).region(0, limit);
    return prefix.lookingAt() ? prefix.end() : 0;
  }
}
