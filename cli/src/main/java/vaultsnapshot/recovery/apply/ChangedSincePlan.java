package vaultsnapshot.recovery.apply;

import vaultsnapshot.core.errors.ExplainedException;

/** Thrown instead of writing an item that has changed since the plan was made. */
public final class ChangedSincePlan extends ExplainedException {
  static final String MESSAGE =
      "The item has changed since the plan was made. Run the command again.";

  public ChangedSincePlan() {
    super(MESSAGE);
  }
}
