package vaultsnapshot.recovery.snapshot.seal;

import vaultsnapshot.core.errors.ExplainedException;

/** Thrown if the keys that the user supplied are invalid, or don't decrypt the snapshot. */
public final class WrongKeyException extends ExplainedException {
  public WrongKeyException(String message) {
    super(message);
  }
}
