package vaultsnapshot.cli.terminal;

import java.io.PrintStream;

/**
 * A terminal line that shows which of a series of steps is running. Unlike a {@link ProgressLine},
 * it can stay visible while other code runs that may print or prompt, because {@link
 * CommandContext} erases it before any output.
 */
public final class StatusLine {
  private final PrintStream err;
  private boolean isVisible;

  StatusLine(PrintStream err) {
    this.err = err;
  }

  synchronized void show(String text) {
    err.writeBytes(ProgressLine.CLEAR_LINE);
    err.print(text);
    err.flush();
    isVisible = true;
  }

  public synchronized void erase() {
    if (isVisible) {
      err.writeBytes(ProgressLine.CLEAR_LINE);
      err.flush();
      isVisible = false;
    }
  }
}
