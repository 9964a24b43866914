package vaultsnapshot.recovery.compare;

import vaultsnapshot.core.tasks.IoRunnable;

/**
 * The result of comparing an item in a snapshot with the running cluster at one moment.
 *
 * @param write the action that writes the item from the snapshot. It replaces exactly the state
 *     that was compared, and uses check-and-set where Vault supports it
 */
public record LiveComparison(
    Difference difference, ReferenceChange referenceChange, IoRunnable write) {
  public LiveComparison(Difference difference, IoRunnable write) {
    this(difference, ReferenceChange.NONE, write);
  }

  /** Returns the result for an item that needs no write, or can't be written. */
  public static LiveComparison withoutWrite(Difference difference) {
    return new LiveComparison(difference, () -> {});
  }

  public LiveComparison withDifference(Difference newDifference) {
    return new LiveComparison(newDifference, referenceChange, write);
  }
}
