package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.seal.EnteredKeys;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;

/** What {@link SnapshotUnsealer} needs from the user. */
public interface UnsealDialog {
  /** Asks for keys until {@code opener} accepts them, and returns its result. */
  <T> T ask(KeyRequest request, EnteredKeys.Opener<T> opener)
      throws IOException, InterruptedException;

  /** Like {@link #ask}, but returns nothing if the user doesn't have the keys. */
  <T> Optional<T> askOrSkip(KeyRequest request, EnteredKeys.Opener<T> opener)
      throws IOException, InterruptedException;

  void show(UnsealNotice notice);
}
