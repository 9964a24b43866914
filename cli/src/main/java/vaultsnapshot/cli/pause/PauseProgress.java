package vaultsnapshot.cli.pause;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.cluster.StageTexts;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.RunningRequests;
import vaultsnapshot.recovery.pause.Activity;
import vaultsnapshot.recovery.pause.PauseListener;
import vaultsnapshot.recovery.restore.send.Stage;

/** Shows what happens while the clients are paused. */
public final class PauseProgress implements PauseListener {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final CommandContext context;
  private Duration shown = Duration.ZERO;

  PauseProgress(CommandContext context) {
    this.context = context;
  }

  /** Returns the progress message for a stage of the pause. */
  public static String text(Stage stage) {
    return switch (stage) {
      // Avoid the word "Restoring", which would suggest that all data is being reverted.
      case SENDING -> "Writing the recovered data. Don't interrupt this.";
      case APPLYING -> "The node accepted the data. Waiting for the node to apply it.";
      case REPEATING ->
          "Starting the recovery over, because continuing would overwrite these writes.";
      default -> StageTexts.stage(stage);
    };
  }

  @Override
  public void reached(Stage stage) {
    TextKind kind =
        switch (stage) {
          case SENDING, APPLYING, ENDING_PAUSE -> TextKind.PROGRESS;
          default -> TextKind.CONSEQUENCE;
        };
    context.print(kind, text(stage));
  }

  @Override
  public void unguarded() {
    context.warn(StageTexts.UNGUARDED);
  }

  @Override
  public void waitsFor(List<String> requests) {
    context.print(
        "Waiting up to %d s for these in-flight requests to finish: %s"
            .formatted(RunningRequests.LIMIT.toSeconds(), String.join(", ", requests)));
  }

  @Override
  public void postponed(Duration time) {
    context.print(
        "Waiting %s for upcoming password rotations and lease expirations to finish. The downtime hasn't started yet."
            .formatted(PlanRenderer.duration(time)));
  }

  @Override
  public void disturbedBy(Activity activity) {
    context.print(ActivityTexts.disturbance(activity));
  }

  @Override
  public synchronized void pausedFor(Duration time) {
    if (time.minus(shown).compareTo(INTERVAL) >= 0) {
      shown = time;
      context.print(
          "Client requests have been paused for %d s so far.".formatted(time.toSeconds()));
    }
  }

  @Override
  public void cannotEndYet(Optional<Exception> first, IOException reason) {
    first
        .filter(IOException.class::isInstance)
        .ifPresent(failure -> context.note(Failures.message(failure)));
    context.note(Failures.message(reason));
    if (reason instanceof VaultException.PermissionDenied) {
      context.warn(StageTexts.END_DENIED);
    } else {
      reached(Stage.WAITING_FOR_NODE);
    }
  }
}
