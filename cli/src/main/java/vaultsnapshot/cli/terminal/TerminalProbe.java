package vaultsnapshot.cli.terminal;

import java.io.IOException;
import java.util.Set;

/**
 * Asks a shell about the terminal. Java only knows whether standard input and standard output are
 * both terminals.
 */
public final class TerminalProbe {
  public static final int STDIN = 0;
  public static final int STDOUT = 1;
  public static final int STDERR = 2;

  private TerminalProbe() {}

  public static boolean isTerminal(int descriptor) throws IOException {
    return shell("test -t " + descriptor).inheritIO().start().onExit().join().exitValue() == 0;
  }

  /** The shell ignores Ctrl-C, so that a script always restores the terminal's settings. */
  static ProcessBuilder shell(String script) {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", "trap '' INT; " + script)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    // Don't pass tokens or AWS credentials to child processes.
    builder.environment().keySet().retainAll(Set.of("PATH"));
    return builder;
  }
}
