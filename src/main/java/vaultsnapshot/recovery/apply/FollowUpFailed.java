package vaultsnapshot.recovery.apply;

import vaultsnapshot.core.errors.ExplainedException;

/**
 * An item was written, but a further request failed. The message has the command that repairs it.
 */
public final class FollowUpFailed extends ExplainedException {
  public FollowUpFailed(String message) {
    super(message);
  }
}
