package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.seal.EnteredKeys;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;

/** The prompts and notices through which {@link SnapshotUnsealer} talks to the user. */
public interface UnsealDialog {
  /** Prompts for keys until {@code attempt} accepts them, and returns the opener's result. */
  <T> T ask(KeyRequest request, EnteredKeys.KeyAttempt<T> attempt)
      throws IOException, InterruptedException;

  /** Like {@link #ask}, but returns nothing if the user lacks the keys and skips the prompt. */
  <T> Optional<T> askOrSkip(KeyRequest request, EnteredKeys.KeyAttempt<T> attempt)
      throws IOException, InterruptedException;

  void show(UnsealNotice notice);
}
