package vaultsnapshot.recovery.compare;

import vaultsnapshot.core.tasks.IoRunnable;

/**
 * An item compared with what the live cluster had at one moment.
 *
 * @param write replaces exactly what was compared, and uses check-and-set where Vault supports it
 */
public record LiveComparison(Difference difference, ReferenceChange references, IoRunnable write) {
  public LiveComparison(Difference difference, IoRunnable write) {
    this(difference, ReferenceChange.NONE, write);
  }

  /** Returns a comparison after which there is nothing to write. */
  public static LiveComparison of(Difference difference) {
    return new LiveComparison(difference, () -> {});
  }

  public LiveComparison with(Difference other) {
    return new LiveComparison(other, references, write);
  }
}
