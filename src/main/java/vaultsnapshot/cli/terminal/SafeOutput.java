package vaultsnapshot.cli.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.text.Printable;

/**
 * Prints text without control characters, because some of it comes from servers and snapshots. Only
 * {@link #writeBytes} writes them.
 */
public final class SafeOutput extends PrintStream {
  private final SecretsInArguments secrets;

  public SafeOutput(OutputStream out) {
    this(out, SecretsInArguments.NONE);
  }

  SafeOutput(OutputStream out, SecretsInArguments secrets) {
    super(out, true, StandardCharsets.UTF_8);
    this.secrets = secrets;
  }

  /**
   * Returns whether standard output is a terminal. Java only knows if standard input is one too.
   */
  public static boolean isTerminal() throws IOException, InterruptedException {
    ProcessBuilder test =
        new ProcessBuilder("sh", "-c", "test -t 1").redirectOutput(ProcessBuilder.Redirect.INHERIT);
    test.environment().clear();
    return test.start().waitFor() == 0;
  }

  OutputStream target() {
    return out;
  }

  @Override
  public void print(@Nullable String text) {
    super.print(Printable.lines(secrets.hideIn(String.valueOf(text))));
  }
}
