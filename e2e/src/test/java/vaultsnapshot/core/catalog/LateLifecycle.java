package vaultsnapshot.core.catalog;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Applies lifecycle rules as S3's user guide allows: to each object separately, at any hour, and
 * sometimes days late. A delete marker is dated at midnight UTC of the day on which the rule acts.
 */
final class LateLifecycle {
  /** The longest time for which an object stays after a rule has begun to apply to it. */
  static final Duration MAX_DELAY = Duration.ofDays(5);

  private final MemoryBucket bucket;
  private final Random random;
  private final Map<String, Instant> queued = new HashMap<>();

  LateLifecycle(MemoryBucket bucket, Random random) {
    this.bucket = bucket;
    this.random = random;
  }

  /** Deletes the objects whose turn has come. */
  void act(Instant now) {
    Instant midnight = now.truncatedTo(ChronoUnit.DAYS);
    // S3 rounds the end of a rule's days up to midnight, and checks the tag again before it acts.
    List<String> eligible = bucket.eligible(midnight);
    queued.keySet().retainAll(Set.copyOf(eligible));
    for (String key : eligible) {
      if (!queued.computeIfAbsent(key, _ -> now.plus(delay())).isAfter(now)) {
        bucket.delete(key, midnight);
      }
    }
    bucket.eraseOldVersions(midnight);
  }

  private Duration delay() {
    return Duration.ofHours(random.nextLong(random.nextInt(10) == 0 ? MAX_DELAY.toHours() : 24));
  }
}
