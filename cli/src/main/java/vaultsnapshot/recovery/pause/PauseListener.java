package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.restore.send.RestoreStage;

/** Receives progress events before and during a pause. */
public interface PauseListener {
  void onStage(RestoreStage stage);

  /** Called if autopilot's timing is unknown, so the restore can't avoid Vault's deadlock. */
  void onDeadlockGuardUnavailable();

  void onWaitingForRequests(List<String> requests);

  /** Called when the pause is postponed, to let password rotations finish first. */
  void onPostponed(Duration duration);

  /** Called when an attempt is given up, because these static roles may have rotated. */
  void onAttemptAborted(List<String> rotatedPaths);

  /** Reports the downtime so far, repeatedly, and possibly from several threads at once. */
  void onStillPaused(Duration duration);

  /**
   * Called when the pause can't be ended yet and the command keeps trying: for the first failure,
   * and for the first 403.
   *
   * @param restoreFailure the failure that stopped the restore, if there was one and it wasn't
   *     reported yet
   * @param blockingQuota the API path of the quota whose deletion lets the clients in, unless they
   *     were never blocked
   */
  void onCannotEndPauseYet(
      Optional<Exception> restoreFailure, IOException reason, Optional<String> blockingQuota);
}
