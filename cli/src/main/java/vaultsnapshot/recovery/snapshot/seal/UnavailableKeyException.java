package vaultsnapshot.recovery.snapshot.seal;

import vaultsnapshot.core.errors.ExplainedException;

/**
 * Thrown if a seal's key can't be used, for example because it is disabled, deleted, denied or
 * unreachable. The snapshot itself may be intact.
 */
public final class UnavailableKeyException extends ExplainedException {
  public UnavailableKeyException(String message) {
    super(message);
  }

  public UnavailableKeyException(String message, Throwable cause) {
    super(message, cause);
  }
}
