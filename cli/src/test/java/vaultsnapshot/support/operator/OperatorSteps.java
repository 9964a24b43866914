package vaultsnapshot.support.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;

/** What an operator does in reaction to a command's output. */
public final class OperatorSteps {
  private OperatorSteps() {}

  /** Runs the suggested {@code undo} or {@code recover} command that has this argument. */
  public static Result runSuggested(OperatedCluster vault, String output, String argument) {
    List<String> words =
        Pattern.compile("vault-snapshot ((?:undo|recover) .*)")
            .matcher(output)
            .results()
            .map(command -> List.of((command.group(1) + " --confirm 127.0.0.1").split(" ")))
            .filter(command -> command.contains(argument))
            .findFirst()
            .orElseThrow(
                () -> new AssertionError("No command with " + argument + " in:\n" + output));
    return vault.run(
        new TestCommandLine(vault.variables()), List.of("yes"), words.toArray(String[]::new));
  }

  /** Runs {@code recover}, and lets it crash before the steps that follow its pause. */
  public static void interruptRecover(OperatedCluster vault, String snapshot, String... arguments) {
    assertThat(
            vault
                .recover(vault.crashingAfterPause(), snapshot, arguments)
                .assertExitCode(3)
                .output())
        .contains("stopped before it finished");
  }
}
