package vaultsnapshot.recovery.snapshot;

import vaultsnapshot.core.errors.ExplainedException;

/** The cluster's keyring doesn't decrypt a snapshot that was expected to come from that cluster. */
public final class OtherClusterException extends ExplainedException {
  public OtherClusterException() {
    super(SealedSnapshot.OTHER_CLUSTER_MESSAGE);
  }

  public OtherClusterException(Throwable cause) {
    super(SealedSnapshot.OTHER_CLUSTER_MESSAGE, cause);
  }
}
