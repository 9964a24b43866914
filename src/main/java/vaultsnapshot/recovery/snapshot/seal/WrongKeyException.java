package vaultsnapshot.recovery.snapshot.seal;

import vaultsnapshot.core.errors.ExplainedException;

/** The unseal keys are invalid or don't open the snapshot. */
public final class WrongKeyException extends ExplainedException {
  public WrongKeyException(String message) {
    super(message);
  }
}
