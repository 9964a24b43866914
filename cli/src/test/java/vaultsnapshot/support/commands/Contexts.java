package vaultsnapshot.support.commands;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.StackSelection;

/** Contexts for testing a part of a command, without a terminal or standard input. */
public final class Contexts {
  private Contexts() {}

  /** Returns a context that ignores a samconfig.toml in the current directory. */
  public static CommandContext of(
      Map<String, String> variables,
      InputStream in,
      PrintStream out,
      PrintStream err,
      boolean isInteractive,
      InstantSource clock) {
    return new CommandContext(
        variables, in, out, err, isInteractive, clock, new StackSelection(Optional.empty()));
  }

  /** Returns a context that discards all output. */
  public static CommandContext silent(Map<String, String> variables) {
    return printingTo(new PrintStream(OutputStream.nullOutputStream()), variables);
  }

  /** Returns a context that prints both standard output and standard error to one stream. */
  public static CommandContext printingTo(PrintStream output, Map<String, String> variables) {
    return of(
        variables, InputStream.nullInputStream(), output, output, false, InstantSource.system());
  }
}
