package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.ServerClock;

/**
 * When a pause begins and how long it lasts. All times use the server's clock.
 *
 * <p>The gate doesn't stop the server from rotating passwords, and the restore would revert such a
 * rotation. So the pause begins in a gap between them. Lease expiries need no gap, because the
 * server repeats them after the restore.
 *
 * @param downloadTime how long the snapshot took to download during planning
 * @param mayLoseWrites whether the pause goes on if it can't rule out a lost write
 */
public record PauseSchedule(
    Instant plannedAt,
    Duration downloadTime,
    NetworkSpeed network,
    int quotaCount,
    LeaseExpiries expiries,
    List<Rotation> rotations,
    boolean mayLoseWrites) {
  /** How often the pause takes a snapshot, if a rotation comes between each and its restore. */
  public static final int MAX_ATTEMPTS = 3;

  /** The estimated round trips of one attempt, and of ending the pause, besides those per quota. */
  private static final int REQUESTS_PER_STAGE = 20;

  private static final Duration MIN_RESTORE_TIME = Duration.ofSeconds(5);

  /**
   * The part of a pause that grows with the cluster's size, as a multiple of the snapshot's
   * download time. The benchmark {@code bench/pause} measures real pauses to compare this and
   * {@code MIN_RESTORE_TIME} with.
   */
  private static final int DOWNLOAD_FACTOR = 2;

  /** The estimated time until the user confirms the plan, which is when the pause can start. */
  private static final Duration PLAN_REVIEW_TIME = Duration.ofMinutes(1);

  /** The limit on waiting for a gap between rotations, besides the gap's own length. */
  private static final Duration MAX_POSTPONEMENT = Duration.ofMinutes(2);

  static PauseSchedule of(
      ClusterWithSnapshot cluster,
      VaultSession pinnedSession,
      NetworkSpeed network,
      PollTimer localTimer)
      throws IOException, InterruptedException {
    return new PauseSchedule(
        ServerClock.estimate(pinnedSession, localTimer).clock().instant(),
        cluster.downloadTime(),
        network,
        cluster.rateLimits().quotasByApiPath().size(),
        LeaseExpiries.of(cluster.snapshot()),
        Rotation.findAll(cluster.snapshot(), cluster.mounts()),
        /* mayLoseWrites= */ false);
  }

  PauseSchedule withLostWritesAllowed() {
    return new PauseSchedule(
        plannedAt, downloadTime, network, quotaCount, expiries, rotations, true);
  }

  public boolean cannotAvoidRotation() {
    return findGapStart(plannedAt.plus(PLAN_REVIEW_TIME)).isEmpty();
  }

  /** Returns the start of the next gap between rotations, or {@code now} if there is none soon. */
  Instant earliestStart(Instant now) {
    return findGapStart(now).orElse(now);
  }

  /** Estimates how long the clients will get errors if the first attempt succeeds. */
  public Duration expectedDowntime() {
    Duration timeToEnd = network.timeForRoundTrips(REQUESTS_PER_STAGE + quotaCount);
    return attemptTime().plus(MIN_RESTORE_TIME).plus(timeToEnd);
  }

  /** Estimates how long one attempt needs to download a snapshot, rewrite it and upload it. */
  private Duration attemptTime() {
    return downloadTime
        .multipliedBy(DOWNLOAD_FACTOR)
        .plus(network.uploadTime().orElse(Duration.ZERO))
        .plus(network.timeForRoundTrips(REQUESTS_PER_STAGE + quotaCount));
  }

  /** The time from the pause's first request to the restore, plus a margin. */
  private Duration rotationFreeTime() {
    Duration timeToCloseGate = network.timeForRoundTrips(REQUESTS_PER_STAGE + 2 * quotaCount);
    return timeToCloseGate.plus(attemptTime()).plusSeconds(2);
  }

  private Optional<Instant> findGapStart(Instant now) {
    Duration length = rotationFreeTime();
    Instant latestStart = now.plus(MAX_POSTPONEMENT).plus(length);
    Stream<BusyTime> windows =
        rotations.stream().flatMap(rotation -> rotation.windowsUntil(latestStart.plus(length)));
    return BusyTime.startOfFirstGap(windows, length, now, latestStart);
  }
}
