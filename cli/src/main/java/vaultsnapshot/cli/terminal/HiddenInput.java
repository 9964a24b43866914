package vaultsnapshot.cli.terminal;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Hides the unseal keys and other keys that a user types, and keeps surplus input from reaching
 * later prompts or the shell.
 */
public final class HiddenInput {
  /**
   * A shell command that discards pending input until none arrives for 0.1 s. It fails if standard
   * input isn't a terminal.
   */
  private static final String DISCARD_INPUT_COMMAND =
      "{ stty -icanon min 0 time 1 && cat >/dev/null && stty icanon min 1 time 0; }";

  /**
   * A shell script that turns the terminal's echo off again when the CLI is resumed. The user's
   * shell turns the echo on at Ctrl-Z, and leaves it on after 'fg'. Java has no supported API for
   * SIGCONT, so the script traps that signal until its own input ends. It prints a line when it is
   * ready. It blocks in 'wait', which unlike 'read' returns for a signal in every shell.
   */
  private static final String HIDE_ON_RESUME_SCRIPT =
      """
      hidden=$(stty -g </dev/tty) || exit
      trap 'resumed=1; stty "$hidden" </dev/tty' CONT
      exec 3<&0
      cat <&3 >/dev/null &
      echo
      while resumed=; wait; [ "$resumed" ]; do :; done
      """;

  private HiddenInput() {}

  public static <T> T runWithEchoOff(IoSupplier<T> supplier)
      throws IOException, InterruptedException {
    boolean interrupted = false;
    try {
      runShell("stty -echo && " + DISCARD_INPUT_COMMAND);
      return runWithResumeHandler(supplier);
    } catch (InterruptedException interruption) {
      interrupted = true;
      throw interruption;
    } finally {
      // After Ctrl-C, only restore the echo. A thread is still blocked reading a line, so the
      // command that discards input couldn't read before that thread does.
      runShell(interrupted ? "stty echo" : DISCARD_INPUT_COMMAND + "; stty echo");
    }
  }

  private static <T> T runWithResumeHandler(IoSupplier<T> supplier)
      throws IOException, InterruptedException {
    Process resumeHandler = TerminalProbe.shell(HIDE_ON_RESUME_SCRIPT).start();
    try {
      resumeHandler.getInputStream().readNBytes(1); // Waits until the script is ready.
      return supplier.get();
    } finally {
      resumeHandler.getOutputStream().close(); // Ends the script.
      resumeHandler.waitFor();
    }
  }

  /**
   * Discards what the user typed or pasted too early, so that a surplus unseal key doesn't answer
   * the next question. Input from a file or another program stays as it is.
   */
  public static void discardTypeAhead() throws IOException, InterruptedException {
    runShell(DISCARD_INPUT_COMMAND);
  }

  private static void runShell(String script) throws IOException, InterruptedException {
    TerminalProbe.shell(script).redirectInput(ProcessBuilder.Redirect.INHERIT).start().waitFor();
  }
}
