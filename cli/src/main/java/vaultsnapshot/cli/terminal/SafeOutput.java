package vaultsnapshot.cli.terminal;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.text.TerminalText;

/**
 * A stream that redacts secrets typed as arguments. It also escapes control characters, because
 * text from servers and snapshots could manipulate the terminal. The {@code write} methods bypass
 * both, so use {@link #writeBytes} to write control characters on purpose.
 */
public final class SafeOutput extends PrintStream {
  private final ArgumentRedactor redactor;

  public SafeOutput(OutputStream out) {
    this(out, new ArgumentRedactor(List.of()));
  }

  public SafeOutput(OutputStream out, ArgumentRedactor redactor) {
    super(out, true, StandardCharsets.UTF_8);
    this.redactor = redactor;
  }

  OutputStream unfiltered() {
    return out;
  }

  @Override
  public void print(@Nullable String text) {
    super.print(TerminalText.escapeKeepingLineBreaks(redactor.hideIn(String.valueOf(text))));
  }
}
