package vaultsnapshot.cli.advice;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.HexFormat;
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
}
