package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.restore.send.RestoreStage;

/** Receives progress events before and during a pause. */
public interface PauseListener {
  void onStage(RestoreStage stage);

  /**
   * Called if the timing of autopilot's periodic check couldn't be observed, so the restore can't
   * be timed to avoid Vault's deadlock.
   */
  void onDeadlockGuardUnavailable();

  /** Called when the command waits for these in-flight client requests to finish. */
  void onWaitingForRequests(List<String> requests);

  /**
   * Called when the pause is postponed by this long, to let upcoming lease expiries and password
   * rotations finish first.
   */
  void onPostponed(Duration duration);

  /** Called when a restore attempt was aborted because of this cluster activity. */
  void onAttemptAborted(PauseActivity activity);

  /**
   * Reports how long the clients have been paused so far. It is called repeatedly during each wait,
   * possibly by several threads at once.
   */
  void onPausedFor(Duration duration);

  /**
   * Called when the pause can't be ended yet and the command keeps trying: for the first failure,
   * and for the first 403.
   *
   * @param restoreFailure the failure that stopped the restore, if there was one and it wasn't
   *     reported yet
   */
  void onCannotEndPauseYet(Optional<Exception> restoreFailure, IOException reason);
}
