package vaultsnapshot.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.Map;
import picocli.CommandLine;
import vaultsnapshot.cli.terminal.CommandContext;

/** Exposes the package-private list of commands to tests that go through all of them. */
public final class CommandTree {
  private CommandTree() {}

  /** Returns the commands as picocli has them after the user typed these arguments. */
  public static CommandLine commands(String... typed) {
    PrintStream none = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    return new Commands(
            new CommandContext(
                Map.of(), InputStream.nullInputStream(), none, none, false, InstantSource.system()))
        .commandLine(typed);
  }
}
