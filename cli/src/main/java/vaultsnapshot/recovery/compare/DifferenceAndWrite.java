package vaultsnapshot.recovery.compare;

import vaultsnapshot.core.tasks.IoRunnable;

/**
 * The result of comparing an item in a snapshot with the running cluster at one moment.
 *
 * @param writeAction the action that writes the item from the snapshot. It replaces exactly the
 *     state that was compared, and uses check-and-set where Vault supports it
 */
public record DifferenceAndWrite(
    Difference difference, IdChanges idChanges, IoRunnable writeAction) {
  public DifferenceAndWrite(Difference difference, IoRunnable writeAction) {
    this(difference, IdChanges.NONE, writeAction);
  }

  /** Returns the result for an item that needs no write, or can't be written. */
  public static DifferenceAndWrite withNoOpWrite(Difference difference) {
    return new DifferenceAndWrite(difference, () -> {});
  }

  public DifferenceAndWrite withDifference(Difference changed) {
    return new DifferenceAndWrite(changed, idChanges, writeAction);
  }
}
