package vaultsnapshot.stack.samconfig;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between a text and its quoted form in TOML. */
final class TomlStrings {
  /** Matches a backslash and a code point up to U+10FFFF, whitespace, or one character. */
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4}|\\s++|.)");

  private static final char ASCII_DEL = 0x7f;

  private TomlStrings() {}

  static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char character = text.charAt(i);
      if (character < ' ' || character == ASCII_DEL) {
        quoted.append("\\u%04x".formatted((int) character));
      } else if (character == '"' || character == '\\') {
        quoted.append('\\').append(character);
      } else {
        quoted.append(character);
      }
    }
    return quoted.append('"').toString();
  }

  /** Removes a string's quotes, and resolves its escapes unless the quotes are single ones. */
  static String unquote(String source) {
    boolean isMultiLine = source.startsWith("\"\"\"") || source.startsWith("'''");
    int quotes = isMultiLine ? 3 : 1;
    // TOML drops a line break directly after the opening quotes.
    String content = source.substring(quotes, source.length() - quotes).replaceFirst("^\r?\n", "");
    if (source.startsWith("'")) {
      return content;
    }
    return ESCAPE
        .matcher(content)
        .replaceAll(match -> Matcher.quoteReplacement(unescape(match.group(1))));
  }

  private static String unescape(String escape) {
    if (escape.isBlank()) {
      // A backslash at the end of a line joins it with the next.
      return "";
    }
    if (escape.matches("[uU].+")) {
      return Character.toString(Integer.parseInt(escape.substring(1), 16));
    }
    return switch (escape) {
      case "b" -> "\b";
      case "t" -> "\t";
      case "n" -> "\n";
      case "f" -> "\f";
      case "r" -> "\r";
      default -> escape;
    };
  }
}
