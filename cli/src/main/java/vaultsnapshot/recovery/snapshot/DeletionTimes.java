package vaultsnapshot.recovery.snapshot;

import java.time.Instant;
import java.util.BitSet;

/**
 * The minutes in which the newest versions of a snapshot's KV v2 secrets were deleted or expire.
 *
 * <p>Vault writes nothing when a secret expires, so finding expired secrets requires decrypting all
 * KV metadata. {@code DecryptionScan} does that anyway, and fills this set. If none of its minutes
 * falls between two snapshots, their comparison doesn't decrypt the metadata again.
 *
 * <p>The set can contain too many minutes, which only costs time, but never too few.
 */
public final class DeletionTimes {
  /** Minutes that are about two years apart share a bit, so that memory use stays constant. */
  private static final int BIT_COUNT = 1 << 20;

  private final BitSet minutes = new BitSet();
  private boolean isComplete;

  public synchronized void add(Instant time) {
    minutes.set(Math.floorMod(minuteOf(time), BIT_COUNT));
  }

  /** Adds every minute, for a secret whose deletion time is unknown. */
  public synchronized void addUnknown() {
    minutes.set(0, BIT_COUNT);
  }

  /** Copies another snapshot's times, for a scan that skips the records that both share. */
  public synchronized void addAll(DeletionTimes other) {
    if (other.isComplete) {
      minutes.or(other.minutes);
    } else {
      addUnknown();
    }
  }

  /** Declares that the times of all secrets were added. Until then, any time is possible. */
  public synchronized void markComplete() {
    isComplete = true;
  }

  /**
   * Returns whether a secret may have been deleted or expired after {@code from}, and by {@code
   * to}.
   */
  public synchronized boolean mayHaveAnyBetween(Instant from, Instant to) {
    if (!isComplete) {
      return true;
    }
    long firstMinute = minuteOf(from);
    // Include the next minute, because KvMetadata counts a secret as expired one second early.
    long lastMinute = Math.min(minuteOf(to) + 1, firstMinute + BIT_COUNT);
    for (long minute = firstMinute; minute <= lastMinute; minute++) {
      if (minutes.get(Math.floorMod(minute, BIT_COUNT))) {
        return true;
      }
    }
    return false;
  }

  private static long minuteOf(Instant time) {
    return Math.floorDiv(time.getEpochSecond(), 60);
  }
}
