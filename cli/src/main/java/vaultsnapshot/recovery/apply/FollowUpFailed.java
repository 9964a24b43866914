package vaultsnapshot.recovery.apply;

import vaultsnapshot.core.errors.ExplainedException;

/**
 * Thrown if an item was written, but a further request that it needs has failed. The message
 * contains the command that repairs the item.
 */
public final class FollowUpFailed extends ExplainedException {
  public FollowUpFailed(String message) {
    super(message);
  }
}
