package vaultsnapshot.cli.pause;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.InFlightRequests;
import vaultsnapshot.recovery.pause.PauseListener;
import vaultsnapshot.recovery.restore.send.RestoreStage;

/** Shows what happens while the clients are paused. */
public final class PauseProgress implements PauseListener {
  private static final Duration PRINT_INTERVAL = Duration.ofSeconds(10);

  private final CommandContext context;
  private final String vaultOrBao;
  private final Runnable onPausing;
  private Duration lastShownDuration = Duration.ZERO;

  PauseProgress(CommandContext context, String vaultOrBao, Runnable onPausing) {
    this.vaultOrBao = vaultOrBao;
    this.onPausing = onPausing;
    this.context = context;
  }

  public static String stageMessage(RestoreStage stage) {
    return switch (stage) {
      // Avoid the word "Restoring", which would suggest that all data is being reverted.
      case SENDING -> "Writing the recovered data. Don't interrupt this.";
      case APPLYING -> "The node accepted the data. Waiting for the node to apply it.";
      default -> RestoreStageTexts.describeStage(stage);
    };
  }

  @Override
  public void onStage(RestoreStage stage) {
    if (stage == RestoreStage.PAUSING) {
      onPausing.run();
    }
    TextKind kind =
        switch (stage) {
          case SENDING, APPLYING, ENDING_PAUSE -> TextKind.PROGRESS;
          default -> TextKind.ESSENTIAL;
        };
    context.print(kind, stageMessage(stage));
  }

  @Override
  public void onDeadlockGuardUnavailable() {
    context.warn(RestoreStageTexts.NO_DEADLOCK_GUARD_WARNING);
  }

  @Override
  public void onWaitingForRequests(List<String> requests) {
    context.print(
        "Waiting up to %d s for these in-flight requests to finish: %s"
            .formatted(InFlightRequests.MAX_WAIT.toSeconds(), String.join(", ", requests)));
  }

  @Override
  public void onPostponed(Duration time) {
    context.print(
        "Waiting %s for upcoming password rotations to finish. The downtime hasn't started yet."
            .formatted(PlanRenderer.formatDuration(time)));
  }

  @Override
  public void onAttemptAborted(List<String> rotatedPaths) {
    context.print(
        "Vault may have rotated these passwords during the downtime:"
            + PauseTexts.asLines(rotatedPaths));
  }

  @Override
  public synchronized void onStillPaused(Duration time) {
    if (time.minus(lastShownDuration).compareTo(PRINT_INTERVAL) >= 0) {
      lastShownDuration = time;
      context.print(
          "Client requests have been paused for %d s so far.".formatted(time.toSeconds()));
    }
  }

  @Override
  public void onCannotEndPauseYet(
      Optional<Exception> restoreFailure, IOException reason, Optional<String> blockingQuota) {
    // Only an IOException has a message for users. Other failures are interrupts or bugs.
    restoreFailure
        .filter(IOException.class::isInstance)
        .ifPresent(failure -> context.printStderr(Failures.message(failure)));
    context.printStderr(Failures.message(reason));
    if (reason instanceof VaultException.PermissionDenied) {
      context.warn(RestoreStageTexts.END_PAUSE_DENIED_WARNING);
    } else {
      blockingQuota
          .map(quota -> RestoreStageTexts.unblockByHandAdvice(List.of(quota), vaultOrBao))
          .ifPresent(context::printStderr);
      onStage(RestoreStage.WAITING_FOR_NODE);
    }
  }
}
