package vaultsnapshot.recovery.snapshot.seal;

import vaultsnapshot.core.errors.ExplainedException;

/** The seal's key is disabled, deleted, denied or out of reach. The snapshot may be intact. */
public final class UnavailableKeyException extends ExplainedException {
  public UnavailableKeyException(String message) {
    super(message);
  }

  public UnavailableKeyException(String message, Throwable cause) {
    super(message, cause);
  }
}
