package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.cluster.PauseState;
import vaultsnapshot.recovery.restore.send.RestoreEffect;

/**
 * What {@link PausedRestore} has done.
 *
 * @param failure the first failure, if any. Cleanup failures never replace it
 * @param duration the time from the first request of the pause to its last one
 * @param activity what the cluster did during the last attempt. After a successful restore, it
 *     includes writes only if the user allowed losing them, or if they came after the last check
 */
public record PauseResult(
    RestoreEffect effect,
    Optional<Exception> failure,
    PauseState pauseState,
    Duration duration,
    ClusterActivity activity) {
  public boolean hasLostWrites() {
    return !activity.isQuiet();
  }

  public void requireSuccess() throws IOException, InterruptedException {
    if (failure.isPresent()) {
      IoSupplier.await(CompletableFuture.failedFuture(failure.get()));
    }
  }
}
