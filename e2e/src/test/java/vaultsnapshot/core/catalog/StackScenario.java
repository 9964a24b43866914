package vaultsnapshot.core.catalog;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * The settings and past of a {@link SimulatedStack}.
 *
 * @param seed decides the times of backups and audits, and S3's delays
 * @param ageDays for how many days backups have run before the first audit
 * @param manual how many manual snapshots were taken in that time
 * @param kept how many snapshots of that time users have tagged to keep them
 * @param grows whether the first snapshot was tiny, instead of as large as the newest
 * @param readsPerAudit how many of the newest snapshots one audit has time to read
 */
record StackScenario(
    long seed,
    Duration interval,
    String retention,
    int ageDays,
    int manual,
    int kept,
    boolean grows,
    int readsPerAudit) {
  static final String DEFAULT_RETENTION = "2,14,60,400";

  private static final List<Integer> MINUTES = List.of(5, 15, 30, 60, 240, 720, 1_440, 10_080);

  static StackScenario draw(long seed, Random random) {
    return new StackScenario(
        seed,
        Duration.ofMinutes(pick(random, MINUTES)),
        pick(
            random,
            List.of(DEFAULT_RETENTION, DEFAULT_RETENTION, "1,7,30,100", "3,30,90,400", "2,2,2,2")),
        pick(random, List.of(10, 40, 130, 420)),
        pick(random, List.of(0, 4, 30)),
        pick(random, List.of(0, 2, 12)),
        random.nextBoolean(),
        pick(random, List.of(1, 2, 3, 100)));
  }

  /** Returns a small cluster with the default retention, and no manual or kept snapshots. */
  static StackScenario every(Duration interval) {
    return new StackScenario(0, interval, DEFAULT_RETENTION, 130, 0, 0, false, 100);
  }

  StackScenario withSnapshots(int manualCount, int keptCount) {
    return new StackScenario(
        seed, interval, retention, ageDays, manualCount, keptCount, grows, readsPerAudit);
  }

  StackScenario grownTo(int reads) {
    return new StackScenario(seed, interval, retention, ageDays, manual, kept, true, reads);
  }

  static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
