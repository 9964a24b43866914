package vaultsnapshot.cli;

import java.util.Map;
import picocli.CommandLine;
import vaultsnapshot.support.commands.Contexts;

/** Exposes the package-private list of commands to tests that go through all of them. */
public final class CommandTree {
  private CommandTree() {}

  /** Returns the commands as picocli has them after the user typed these arguments. */
  public static CommandLine commands(String... typed) {
    return new Commands(Contexts.silent(Map.of())).commandLine(typed);
  }
}
