package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.MetricsInterval;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.ServerClock;
import vaultsnapshot.recovery.cluster.WriteDetector;

/**
 * When a pause begins and how long it lasts, based on upcoming lease expiries and password
 * rotations. All times use the server's clock.
 *
 * <p>An attempt is aborted if the cluster writes during it. The Raft index shows harmless lease
 * expiries as writes too, while the request counters of {@code sys/metrics} can tell them apart.
 * But those cover only whole intervals, so an attempt that uses them waits for intervals to end.
 *
 * @param downloadTime how long the snapshot took to download during planning
 * @param countersProblem empty if the counters work, or weren't tested as no expiry is expected
 * @param mayLoseWrites whether the last attempt restores even if that loses clients' writes
 */
public record PauseSchedule(
    Instant plannedAt,
    Duration downloadTime,
    NetworkSpeed network,
    int quotaCount,
    LeaseExpiries expiries,
    List<Rotation> rotations,
    Optional<WriteDetector.UnusableReason> countersProblem,
    boolean mayLoseWrites) {
  private static final Duration BEGIN_MARGIN = Duration.ofSeconds(1);

  /** The estimated time that the server needs to check and lower one rate limit quota. */
  private static final Duration TIME_PER_QUOTA = Duration.ofMillis(50);

  /** The estimated round trips from the last check of the quotas until no client request runs. */
  private static final int REQUESTS_TO_BEGIN = 18;

  private static final int REQUESTS_TO_BEGIN_PER_QUOTA = 4;

  /** The estimated round trips of one attempt, and of ending the pause, besides those per quota. */
  private static final int REQUESTS_PER_STAGE = 20;

  private static final int MAX_ATTEMPTS = 3;

  private static final Duration MIN_RESTORE_TIME = Duration.ofSeconds(5);

  /**
   * The part of a pause that grows with the cluster's size, as a multiple of the snapshot's
   * download time. The benchmark {@code bench/pause} measures real pauses to compare this and
   * {@code MIN_RESTORE_TIME} with.
   */
  private static final int DOWNLOAD_FACTOR = 2;

  /** The estimated time until the user confirms the plan, which is when the pause can start. */
  private static final Duration PLAN_REVIEW_TIME = Duration.ofMinutes(1);

  /** The limit on waiting for a gap in expiries and rotations, besides the gap's own length. */
  private static final Duration MAX_POSTPONEMENT = Duration.ofMinutes(2);

  static PauseSchedule of(
      ClusterWithSnapshot cluster,
      VaultSession pinnedSession,
      NetworkSpeed network,
      PollTimer localTimer)
      throws IOException, InterruptedException {
    LeaseExpiries expiries = LeaseExpiries.of(cluster.snapshot());
    List<Rotation> rotations = Rotation.findAll(cluster.snapshot(), cluster.mounts());
    PollTimer serverTimer = ServerClock.estimate(pinnedSession, localTimer);
    Instant now = serverTimer.clock().instant();
    Duration downloadTime = cluster.downloadTime();
    int quotaCount = cluster.rateLimits().quotasByApiPath().size();
    boolean mayLoseWrites = false;
    Optional<WriteDetector.UnusableReason> problem = Optional.empty();
    PauseSchedule untested =
        new PauseSchedule(
            now, downloadTime, network, quotaCount, expiries, rotations, problem, mayLoseWrites);
    if (!untested.expectsExpiries()) {
      return untested;
    }
    problem = WriteDetector.findUnusableReason(pinnedSession, serverTimer);
    return new PauseSchedule(
        now, downloadTime, network, quotaCount, expiries, rotations, problem, mayLoseWrites);
  }

  PauseSchedule withLostWritesAllowed() {
    return new PauseSchedule(
        plannedAt, downloadTime, network, quotaCount, expiries, rotations, countersProblem, true);
  }

  public boolean expectsExpiries() {
    return expiries.mayCauseWriteBetween(
        plannedAt, plannedAt.plus(PLAN_REVIEW_TIME).plus(writeFreeTime()));
  }

  /** The snapshot has no rotation time for these static roles, and the counters may miss them. */
  public List<String> pathsWithUnknownRotation() {
    return rotations.stream()
        .filter(each -> each.scheduledAt().isEmpty())
        .map(Rotation::path)
        .toList();
  }

  /** Returns whether the counters of {@code sys/metrics} can tell expiries from other writes. */
  public boolean areCountersUsable() {
    return countersProblem.isEmpty() && pathsWithUnknownRotation().isEmpty();
  }

  /** Returns whether leases expire too often to leave a gap, and the counters can't help. */
  public boolean wouldAbortEveryAttempt() {
    return expectsExpiries()
        && !areCountersUsable()
        && findGapStart(expiries.revocationWindows(), writeFreeTime(), plannedAt).isEmpty();
  }

  public boolean cannotAvoidRotation() {
    Instant confirmedAt = plannedAt.plus(PLAN_REVIEW_TIME);
    return findGapStart(rotationWindows(confirmedAt), rotationFreeTime(), confirmedAt).isEmpty();
  }

  public int maxAttempts() {
    return wouldAbortEveryAttempt() ? 1 : MAX_ATTEMPTS;
  }

  private boolean expectsMetricsWait() {
    return expectsExpiries() && areCountersUsable();
  }

  /**
   * Returns whether an attempt uses the counters of {@code sys/metrics} to tell lease expiries from
   * other writes. That takes longer, so if no expiry is expected, only the last attempt uses them,
   * in case the cluster writes for a reason that the snapshot didn't show.
   */
  boolean attemptUsesCounters(int attempt, Instant start) {
    boolean mayLeaseExpire =
        expectsExpiries() || expiries.mayCauseWriteBetween(start, start.plus(writeFreeTime()));
    return areCountersUsable() && (mayLeaseExpire || attempt == maxAttempts());
  }

  /**
   * Returns the earliest start time at which no password rotation disturbs the pause and, if the
   * metrics counters are unusable, preferably no lease expiry either. It returns {@code now} if
   * there is no such time soon.
   */
  Instant earliestStart(Instant now) {
    Optional<Instant> rotationFreeStart =
        findGapStart(rotationWindows(now), rotationFreeTime(), now);
    if (areCountersUsable()) {
      return rotationFreeStart.orElse(now);
    }
    return findGapStart(
            Stream.concat(rotationWindows(now), expiries.revocationWindows()), writeFreeTime(), now)
        .or(() -> rotationFreeStart)
        .orElse(now);
  }

  /**
   * Estimates how long the clients will get errors if the first attempt succeeds. It adds up the
   * restore, the attempt, ending the pause, and beginning it. With counters, the pause begins
   * early, to be ready for a metrics interval. Otherwise beginning it takes a round trip per quota.
   */
  public Duration expectedDowntime() {
    Duration length =
        MIN_RESTORE_TIME
            .plus(attemptTime())
            .plus(network.timeForRoundTrips(REQUESTS_PER_STAGE + 2 * quotaCount)); // To end it.
    return expectsMetricsWait()
        ? length.plus(timeToBegin()).plus(metricsWaitTime())
        : length.plus(network.timeForRoundTrips(quotaCount));
  }

  /** How long the first attempt may delay its last bytes, until a metrics interval ends. */
  Duration metricsWaitTime() {
    return expectsMetricsWait() ? MetricsInterval.LENGTH : Duration.ZERO;
  }

  /**
   * Returns how long before the start of a metrics interval the pause must begin, so that clients
   * are blocked by then. If the pause misses that start, clients stay blocked while it waits for
   * the next interval.
   */
  Duration timeToBegin() {
    return BEGIN_MARGIN
        .plus(TIME_PER_QUOTA.multipliedBy(quotaCount + ClientPause.MAX_UNPAUSE_QUOTAS))
        .plus(
            network.timeForRoundTrips(
                REQUESTS_TO_BEGIN + REQUESTS_TO_BEGIN_PER_QUOTA * quotaCount));
  }

  /** Estimates the downtime of all attempts. A retry with counters waits for two intervals. */
  public Duration longestDowntime() {
    Duration length = expectedDowntime();
    for (int attempt = 2; attempt <= maxAttempts(); attempt++) {
      length = length.plus(attemptTime());
      if (attemptUsesCounters(attempt, plannedAt)) {
        length = length.plus(MetricsInterval.LENGTH.multipliedBy(2));
      }
    }
    return length;
  }

  /** Estimates how long one attempt needs to download a snapshot, rewrite it and upload it. */
  private Duration attemptTime() {
    return downloadTime
        .multipliedBy(DOWNLOAD_FACTOR)
        .plus(network.uploadTime().orElse(Duration.ZERO))
        .plus(network.timeForRoundTrips(REQUESTS_PER_STAGE + quotaCount));
  }

  /** The time from the start of the pause to the restore, plus a margin. A write in it is lost. */
  private Duration writeFreeTime() {
    return attemptTime().plusSeconds(2);
  }

  /** How long no password may rotate. Using the counters adds up to two metrics intervals. */
  private Duration rotationFreeTime() {
    return expectsMetricsWait()
        ? writeFreeTime().plus(MetricsInterval.LENGTH.multipliedBy(2))
        : writeFreeTime();
  }

  private Stream<BusyTime> rotationWindows(Instant now) {
    // A gap may start up to its own length after MAX_POSTPONEMENT, so look two lengths ahead.
    Instant end = now.plus(MAX_POSTPONEMENT).plus(rotationFreeTime().multipliedBy(2));
    return rotations.stream().flatMap(rotation -> rotation.windowsUntil(end));
  }

  private static Optional<Instant> findGapStart(
      Stream<BusyTime> busyTimes, Duration length, Instant now) {
    return BusyTime.startOfFirstGap(
        busyTimes, length, now, now.plus(MAX_POSTPONEMENT).plus(length));
  }
}
