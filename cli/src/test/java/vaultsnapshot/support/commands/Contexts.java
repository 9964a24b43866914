package vaultsnapshot.support.commands;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.Map;
import vaultsnapshot.cli.context.CommandContext;

/** Contexts for testing a part of a command, without a terminal or standard input. */
public final class Contexts {
  private Contexts() {}

  /** Returns a context that discards all output. */
  public static CommandContext silent(Map<String, String> variables) {
    return printingTo(new PrintStream(OutputStream.nullOutputStream()), variables);
  }

  /** Returns a context that prints both standard output and standard error to one stream. */
  public static CommandContext printingTo(PrintStream output, Map<String, String> variables) {
    return new CommandContext(
        variables, InputStream.nullInputStream(), output, output, false, InstantSource.system());
  }
}
