package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;

/**
 * Reads the item that a write changes, and says whether it is still as planned, already as wanted,
 * or neither. It is called before the write to decide whether to write, and afterwards to learn the
 * result, because Vault can apply a request and still return an error, or no response at all.
 */
@FunctionalInterface
public interface WriteProbe {
  ItemState AS_WANTED = new AsWanted();
  ItemState DRIFTED = new Drifted("");

  ItemState read() throws IOException, InterruptedException;

  sealed interface ItemState {}

  /** The item already has the state that the plan wants it to have. */
  record AsWanted() implements ItemState {}

  /**
   * The item is still as it was when the plan was made, so it needs to be written.
   *
   * @param write the action that writes the item. Where Vault supports check-and-set, it uses the
   *     version from this read
   */
  record NeedsWrite(IoRunnable write) implements ItemState {}

  /**
   * The item matches neither the state that the plan saw nor the wanted state.
   *
   * @param explanation sentences for the user on how the item differs from the wanted state; may be
   *     empty
   */
  record Drifted(String explanation) implements ItemState {}

  /** Wraps a probe so that the item is read back only if its write returned an error. */
  static WriteProbe readBackOnError(WriteProbe probe) {
    AtomicBoolean isAccepted = new AtomicBoolean();
    return () -> {
      ItemState itemState = isAccepted.get() ? AS_WANTED : probe.read();
      if (itemState instanceof NeedsWrite(IoRunnable write)) {
        return new NeedsWrite(() -> {
          write.run();
          isAccepted.set(true);
        });
      }
      return itemState;
    };
  }

  /**
   * Returns a probe for a request whose effect can't be read through Vault's API. The request is
   * always sent, and counts as done if Vault accepts it. After an error, its effect is unknown.
   */
  static WriteProbe ofUnverifiableRequest(IoRunnable request) {
    AtomicBoolean wasRead = new AtomicBoolean();
    return readBackOnError(() -> {
      if (wasRead.getAndSet(true)) {
        throw new ExplainedException("Vault's API doesn't show whether the request took effect.");
      }
      return new NeedsWrite(request);
    });
  }
}
