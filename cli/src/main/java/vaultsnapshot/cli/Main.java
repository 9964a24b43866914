package vaultsnapshot.cli;

import java.io.Console;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.InterruptHandler;
import vaultsnapshot.cli.context.StackSelection;
import vaultsnapshot.cli.terminal.BackgroundOutput;
import vaultsnapshot.cli.terminal.CheckedStandardOutput;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.PromptRepeater;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.core.aws.NativeCrypto;

/** The CLI's entry point. */
public final class Main {
  private static final Set<String> HELP_COMMANDS = Set.of("help", "version", "completion");

  private Main() {}

  public static void main(String... arguments) {
    CheckedStandardOutput output = new CheckedStandardOutput();
    // 1 and 2 are file descriptors. SafeOutput escapes control characters.
    PrintStream out = new SafeOutput(new PromptRepeater(new BackgroundOutput(output), 1));
    PrintStream err = new SafeOutput(new PromptRepeater(new BackgroundOutput(System.err), 2));
    boolean isTerminal =
        Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    if (needsCrypto(List.of(arguments))) {
      NativeCrypto.install();
    }
    hideProfilesFromSdk();
    StackSelection stackSelection = new StackSelection(Optional.of(Path.of("samconfig.toml")));
    CommandContext context =
        new CommandContext(
                System.getenv(),
                System.in,
                out,
                err,
                isTerminal,
                InstantSource.system(),
                stackSelection)
            .withLayouts(
                isTerminal
                    ? Layout.StreamLayouts.ofTerminal(System.getenv())
                    : Layout.StreamLayouts.ofNonTerminal());
    int exitCode = InterruptHandler.run(() -> new Commands(context).run(arguments));
    BackgroundOutput.end(); // A bug may have kept a pause from doing this.
    // Fail if standard output couldn't be written. On a full disk, a truncated secret would
    // otherwise look like a success.
    if (exitCode == ExitCode.SUCCESS && output.failureReason().isPresent()) {
      context.printError(
          "The command succeeded, but its standard output couldn't be written in full: %s."
              .formatted(output.failureReason().get()));
      exitCode = ExitCode.FAILED;
    }
    System.exit(exitCode);
  }

  /**
   * Hides the AWS config files from the SDK. Each client gets its profile from an {@code
   * AwsSession}, but parts of the SDK would still read the shell's profile, and crash on files that
   * the AWS CLI accepts.
   */
  private static void hideProfilesFromSdk() {
    System.setProperty("aws.configFile", "/dev/null");
    System.setProperty("aws.sharedCredentialsFile", "/dev/null");
  }

  /** Help, version and completion start faster without the native crypto provider. */
  private static boolean needsCrypto(List<String> arguments) {
    return !arguments.isEmpty()
        && !HELP_COMMANDS.contains(arguments.getFirst())
        && Collections.disjoint(arguments, Commands.HELP_OPTIONS);
  }
}
