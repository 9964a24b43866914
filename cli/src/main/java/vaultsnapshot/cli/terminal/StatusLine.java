package vaultsnapshot.cli.terminal;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * A terminal line that shows which of a series of steps is running. Unlike a {@code ProgressLine},
 * it can stay visible while other code runs that may print or prompt, because {@code
 * CommandContext} erases it before any output.
 */
public final class StatusLine {
  private static final byte[] CLEAR_LINE = "\r\u001b[K".getBytes(StandardCharsets.US_ASCII);

  private final PrintStream err;
  private boolean isVisible;

  public StatusLine(PrintStream err) {
    this.err = err;
  }

  public synchronized void show(String text) {
    err.writeBytes(CLEAR_LINE);
    err.print(text);
    err.flush();
    isVisible = true;
  }

  public synchronized void erase() {
    if (isVisible) {
      err.writeBytes(CLEAR_LINE);
      err.flush();
      isVisible = false;
    }
  }
}
