package vaultsnapshot.recovery.snapshot;

import vaultsnapshot.core.errors.ExplainedException;

/** The keys of a cluster don't open a snapshot that was expected to be one of its own. */
public final class OtherClusterException extends ExplainedException {
  public OtherClusterException(Throwable cause) {
    super(SealedSnapshot.OTHER_CLUSTER, cause);
  }
}
