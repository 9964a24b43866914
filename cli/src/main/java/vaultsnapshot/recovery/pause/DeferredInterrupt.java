package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Remembers Ctrl-C while the steps run that must follow a pause's restore. A second run couldn't
 * repeat them, because it would find nothing to recover.
 */
final class DeferredInterrupt {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /** How long a step that has run out of time gets to abort its request. */
  private static final Duration ABORT_TIME = Duration.ofMillis(500);

  /**
   * The steps, with the time after Ctrl-C by which each must be over. The process exits 25 s after
   * the signal, and must have printed its result by then.
   */
  enum Step {
    APPLY(15),
    END_PAUSE(19),
    FINISH(22);

    private final int limitSeconds;

    Step(int limitSeconds) {
      this.limitSeconds = limitSeconds;
    }
  }

  private final InstantSource clock;
  private volatile Optional<Instant> interruptedAt = Optional.empty();

  DeferredInterrupt(InstantSource clock) {
    this.clock = clock;
  }

  /** Call this after catching an {@code InterruptedException}. */
  void remember() {
    interruptedAt = interruptedAt.or(() -> Optional.of(clock.instant()));
  }

  /** Also takes over a pending interrupt of the current thread. */
  boolean hasOccurred() {
    if (Thread.interrupted()) {
      remember();
    }
    return interruptedAt.isPresent();
  }

  boolean hasRunOutOfTime(Step step) {
    return interruptedAt
        .filter(time -> !clock.instant().isBefore(time.plusSeconds(step.limitSeconds)))
        .isPresent();
  }

  /**
   * Runs a step on another thread, where Ctrl-C doesn't abort its requests.
   *
   * @param onInterrupt runs if the first Ctrl-C comes during this step
   * @throws InterruptedException if the step's time after Ctrl-C has run out
   */
  <T> T complete(Step step, Runnable onInterrupt, IoSupplier<T> task)
      throws IOException, InterruptedException {
    FutureTask<T> result = new FutureTask<>(task::get);
    Thread worker = Thread.ofPlatform().daemon().start(result);
    while (!result.isDone()) {
      if (hasRunOutOfTime(step)) {
        worker.interrupt();
        worker.join(ABORT_TIME);
        throw new InterruptedException();
      }
      try {
        worker.join(CHECK_INTERVAL);
      } catch (InterruptedException interruption) {
        if (interruptedAt.isEmpty()) {
          onInterrupt.run();
        }
        remember();
      }
    }
    return IoSupplier.await(result);
  }

  /** Lets the rest of the run stop as it does after any Ctrl-C. */
  void resume() {
    if (interruptedAt.isPresent()) {
      Thread.currentThread().interrupt();
    }
  }
}
