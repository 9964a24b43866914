package vaultsnapshot.support.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.recovery.restore.send.RestoreStage;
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

  /** Runs {@code recover}, and presses Ctrl-C once the cluster has accepted the merged snapshot. */
  public static void interruptRecover(OperatedCluster vault, String snapshot, String... arguments) {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    AtomicBoolean isPressed = new AtomicBoolean();
    cli.when(
        text ->
            text.contains(PauseProgress.stageMessage(RestoreStage.APPLYING))
                && !isPressed.getAndSet(true),
        Thread.currentThread()::interrupt);
    try {
      assertThat(vault.recover(cli, snapshot, arguments).assertExitCode(3).output())
          .contains("Interrupted");
    } finally {
      Thread.interrupted();
    }
  }
}
