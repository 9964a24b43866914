package vaultsnapshot.recovery.contents;

import vaultsnapshot.core.errors.ExplainedException;

/** The unseal keys are invalid or don't open the snapshot. */
public final class WrongKeyException extends ExplainedException {
  WrongKeyException(String message) {
    super(message);
  }
}
