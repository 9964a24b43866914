package vaultsnapshot.cli;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import software.amazon.awssdk.core.exception.SdkException;
import vaultsnapshot.account.CaBundle;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.help.ArgumentErrorText;
import vaultsnapshot.cli.help.MistypedOptions;
import vaultsnapshot.cli.selection.UnquotedTimes;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.errors.AwsSettingsError;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Amounts;

/**
 * Prints why a command failed, and chooses its exit code.
 *
 * @param onFailure receives the message, for the output of {@code --json}
 */
record FailureReporter(CommandContext context, Consumer<String> onFailure) {

  int reportUsageError(ParameterException failure) {
    ArgumentErrorText text = new ArgumentErrorText(context.outputState().typedArguments(), failure);
    report(explainUnmatched(failure).orElseGet(text::message));
    context.printStderr(text.advice());
    return ExitCode.USAGE;
  }

  /** Explains an unexpected argument that is a mistyped option, or the second half of a time. */
  private Optional<String> explainUnmatched(ParameterException failure) {
    if (!(failure instanceof UnmatchedArgumentException)) {
      return Optional.empty();
    }
    RawCommandLine line = RawCommandLine.of(failure.getCommandLine().getCommandSpec());
    return new MistypedOptions(line, context)
        .findOptionError()
        .or(() -> UnquotedTimes.findSplitTimeError(line, context));
  }

  int reportFailure(Throwable failure) {
    // Picocli and other threads wrap the error.
    if (Failures.causeChain(failure).stream().anyMatch(OutOfMemoryError.class::isInstance)) {
      report(
          "The CLI ran out of memory, with a heap of at most %s. Allow more, as in JAVA_TOOL_OPTIONS=-Xmx8g, or use a machine with more memory."
              .formatted(Amounts.formatSize(Runtime.getRuntime().maxMemory())));
      return ExitCode.FAILED;
    }
    // Building an AWS client can fail before any request, whose errors are explained elsewhere.
    Optional<String> awsSettingsError =
        failure instanceof SdkException sdk ? AwsSettingsError.explain(sdk) : Optional.empty();
    if (awsSettingsError.isPresent()) {
      return reportFailure(
          new InvalidInputException("Configuration error", awsSettingsError.get()));
    }
    switch (failure) {
      case InterruptedException _, ClosedByInterruptException _ -> reportInterruption(failure);
      case BackupException backup when backup.isExpected() -> report(messageWithAdvice(backup));
      case BackupException _ -> reportBug(failure);
      case IOException explained -> report(messageWithAdvice(explained));
      default -> reportBug(failure);
    }
    return switch (failure) {
      case InvalidInputException _ -> ExitCode.USAGE;
      case DamagedArchiveException _ -> ExitCode.PROBLEM_FOUND;
      default -> ExitCode.FAILED;
    };
  }

  /** Our own interruptions say what state the cluster is in. The JDK's say nothing useful. */
  private void reportInterruption(Throwable interruption) {
    String message = Objects.requireNonNullElse(interruption.getMessage(), "");
    boolean isFromJdk = message.isEmpty() || message.equals("sleep interrupted");
    String shownMessage = isFromJdk ? "Interrupted." : message;
    context.printStderr(shownMessage);
    onFailure.accept(shownMessage);
  }

  private String messageWithAdvice(Exception failure) {
    List<String> lines = new ArrayList<>(List.of(Failures.message(failure)));
    CaBundle.adviceFor(failure).ifPresent(lines::add);
    context.stackSelection().kmsKeyAdvice(failure, context.variables()).ifPresent(lines::add);
    return String.join("\n", lines);
  }

  private void reportBug(Throwable failure) {
    context.printError("Internal error. Please report it with this stack trace:");
    onFailure.accept("Internal error. Standard error has its stack trace.");
    failure.printStackTrace(context.err());
  }

  private void report(String message) {
    context.printError(message);
    onFailure.accept(message);
  }
}
