package vaultsnapshot.cli.advice;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.TerminalText;

/**
 * Quotes untrusted text from a cluster, so that it can neither send control sequences to the
 * terminal nor imitate a line of the plan.
 */
public final class ShellText {
  /**
   * The longest quoted text whose spaces are printed unescaped. A longer text could wrap at the
   * terminal's edge, and its second part could then imitate a line of the plan.
   */
  private static final int MAX_LENGTH_WITH_SPACES = 48;

  private static final Pattern SPACE = Pattern.compile("[\\p{Zs}\\u2800\\u3164]");

  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|\\\\)");

  private ShellText() {}

  /** Quotes a text as a single shell word, and escapes its spaces if it is long. */
  public static String quote(String text) {
    String quoted = TerminalText.shellQuote(text);
    if (quoted.length() <= MAX_LENGTH_WITH_SPACES || !SPACE.matcher(quoted).find()) {
      return quoted;
    }
    return SPACE
        .matcher(quoted.startsWith("$") ? quoted : "$" + quoted.replace("\\", "\\\\"))
        .replaceAll(
            space -> HexFormat.of().withPrefix("\\\\x").formatHex(space.group().getBytes(UTF_8)));
  }

  public static String quoteAndJoin(Collection<String> texts) {
    return texts.stream().map(ShellText::quote).collect(Collectors.joining(", "));
  }

  /** Decodes the inside of {@code $'...'}, in which each hex escape is one byte of UTF-8. */
  public static String unescape(String text) {
    String bytes = new String(text.getBytes(UTF_8), ISO_8859_1);
    String unescaped =
        ESCAPE
            .matcher(bytes)
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    escape.group(1) == null
                        ? "\\"
                        : Character.toString(Integer.parseInt(escape.group(1), 16))));
    return new String(unescaped.getBytes(ISO_8859_1), UTF_8);
  }
}
