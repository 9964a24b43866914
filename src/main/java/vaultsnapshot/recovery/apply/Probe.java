package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;

/**
 * Reads the target of a write. The same read decides whether to write, and afterwards what the
 * write has done: Vault can apply a request and still return an error, or no response at all.
 */
@FunctionalInterface
public interface Probe {
  Reading DONE = new Done();
  Reading CHANGED = new Changed("");

  Reading read() throws IOException, InterruptedException;

  sealed interface Reading {}

  /** The item has the wanted state. */
  record Done() implements Reading {}

  /**
   * The item is as the plan saw it.
   *
   * @param write uses this read for check-and-set, where Vault has that
   */
  record Pending(IoRunnable write) implements Reading {}

  /**
   * The item matches neither the state that the plan saw nor the wanted state.
   *
   * @param explanation sentences on how it differs from the wanted one, or empty
   */
  record Changed(String explanation) implements Reading {}

  /**
   * Returns a probe that takes a successful response as proof, and reads back only after an error.
   */
  static Probe trusting(Probe probe) {
    AtomicBoolean isAccepted = new AtomicBoolean();
    return () -> {
      Reading reading = isAccepted.get() ? DONE : probe.read();
      if (reading instanceof Pending(IoRunnable write)) {
        return new Pending(() -> {
          write.run();
          isAccepted.set(true);
        });
      }
      return reading;
    };
  }

  /** Returns a probe for a request whose effect the API doesn't show. */
  static Probe blind(IoRunnable request) {
    AtomicBoolean isSent = new AtomicBoolean();
    return trusting(() -> {
      if (isSent.getAndSet(true)) {
        throw new ExplainedException("Vault's API doesn't show whether the request took effect.");
      }
      return new Pending(request);
    });
  }
}
