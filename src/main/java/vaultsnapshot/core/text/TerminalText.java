package vaultsnapshot.core.text;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Makes texts from servers and snapshots safe to print. Their control characters could delete lines
 * on a terminal, and their line breaks could fake a prompt.
 */
public final class TerminalText {
  // The start of a character class for control characters, which the patterns below close.
  // Its first part only speeds up matching, by ruling out printable ASCII.
  private static final String CONTROL_CLASS_START = "[[^ -~]&&[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]";
  private static final Pattern CONTROL_CHARACTER = Pattern.compile(CONTROL_CLASS_START + "]");
  private static final Pattern CONTROL_EXCEPT_LF_TAB =
      Pattern.compile(CONTROL_CLASS_START + "&&[^\n\t]]");

  private static final Pattern QUOTE_OR_CONTROL =
      Pattern.compile("'|" + CONTROL_CHARACTER.pattern());
  private static final Pattern SAFE_SHELL_WORD = Pattern.compile("[\\w@%+:,./-]+");

  private TerminalText() {}

  /** Replaces line breaks and other control characters with JSON-style Unicode escapes. */
  public static String escapeLine(String text) {
    return isPrintableAscii(text, /* mayHaveLineBreaks= */ false)
        ? text
        : escape(CONTROL_CHARACTER, text);
  }

  public static String escapeKeepingLineBreaks(String text) {
    return isPrintableAscii(text, /* mayHaveLineBreaks= */ true)
        ? text
        : escape(CONTROL_EXCEPT_LF_TAB, text);
  }

  /** Most text needs no escaping, and a loop detects that much faster than a regular expression. */
  private static boolean isPrintableAscii(String text, boolean mayHaveLineBreaks) {
    for (int i = 0; i < text.length(); i++) {
      char character = text.charAt(i);
      if ((character < ' ' || character > '~') && !(mayHaveLineBreaks && character == '\n')) {
        return false;
      }
    }
    return true;
  }

  /**
   * Quotes an argument for a command that users paste into a shell, so that text such as {@code
   * $(...)} in a name doesn't run.
   *
   * <p>A single quote inside the argument is written as a hex escape. The result therefore stays
   * one shell word even if it is copied from a JSON log line, which doubles backslashes, or pasted
   * into a shell that doesn't support {@code $'...'}.
   */
  public static String shellQuote(String text) {
    if (SAFE_SHELL_WORD.matcher(text).matches()) {
      return text;
    }
    if (!QUOTE_OR_CONTROL.matcher(text).find()) {
      return "'" + text + "'";
    }
    String escaped = text.replace("\\", "\\\\");
    return "$'" + QUOTE_OR_CONTROL.matcher(escaped).replaceAll(TerminalText::toHexEscapes) + "'";
  }

  /** The backslash is doubled here and in {@link #escape}, because replaceAll removes one. */
  private static String toHexEscapes(MatchResult match) {
    byte[] bytes = match.group().getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().withPrefix("\\\\x").formatHex(bytes);
  }

  private static String escape(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .replaceAll(match ->
            match
                .group()
                .chars()
                .mapToObj(character -> String.format(Locale.ROOT, "\\\\u%04x", character))
                .collect(Collectors.joining()));
  }
}
