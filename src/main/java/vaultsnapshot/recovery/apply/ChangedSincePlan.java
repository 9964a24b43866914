package vaultsnapshot.recovery.apply;

import vaultsnapshot.core.errors.ExplainedException;

/** An item no longer has the state that its write expects, so it isn't written. */
public final class ChangedSincePlan extends ExplainedException {
  static final String MESSAGE =
      "The item has changed since the plan was made. Run the command again.";

  public ChangedSincePlan() {
    super(MESSAGE);
  }
}
