package vaultsnapshot.cli.plan.notes;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.TerminalText;

/**
 * Quotes the message that a file stores for a note whose code is unknown. Anyone can edit that
 * text, so it must not be able to imitate a line of the plan.
 */
final class StoredMessage {
  /** A longer line could reach the terminal's edge, and continue there without its mark. */
  private static final Pattern SHORT_LINE = Pattern.compile("\\S.{0,63}(?=\\s|$)|\\S{1,64}");

  private StoredMessage() {}

  static String quote(String message) {
    return message
        .lines()
        .map(TerminalText::escapeLine)
        .flatMap(line -> SHORT_LINE.matcher(line).results())
        .map(line -> "\n  > " + line.group().strip())
        .collect(
            Collectors.joining(
                "", "the file's own text, for a code that this version doesn't know:", ""));
  }
}
