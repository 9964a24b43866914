package vaultsnapshot.recovery.snapshot;

import vaultsnapshot.core.errors.ExplainedException;

/** The snapshot doesn't have what the user asked for. An older one may have it. */
public final class MissingFromSnapshotException extends ExplainedException {
  public MissingFromSnapshotException(String message) {
    super(message);
  }
}
