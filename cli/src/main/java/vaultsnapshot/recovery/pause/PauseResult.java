package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.restore.send.RestoreEffect;

/**
 * What {@link PausedRestore} has done.
 *
 * @param failure the first failure, if any. Cleanup failures never replace it
 * @param duration the time from the closing of the gate to the pause's last request
 * @param usedFallback whether the gate didn't work, and the user allowed a pause that lets the
 *     first request from each address pass
 * @param revertedRotations the paths of the static roles whose rotation the restore may have
 *     reverted, which the user has allowed
 */
public record PauseResult(
    RestoreEffect effect,
    Optional<Exception> failure,
    PauseState pauseState,
    Duration duration,
    boolean usedFallback,
    List<String> revertedRotations) {
  public boolean mayHaveLostWrites() {
    return usedFallback || !revertedRotations.isEmpty();
  }

  public void requireSuccess() throws IOException, InterruptedException {
    if (failure.isPresent()) {
      IoSupplier.await(CompletableFuture.failedFuture(failure.get()));
    }
  }
}
