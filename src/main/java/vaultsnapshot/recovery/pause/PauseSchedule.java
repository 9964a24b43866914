package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.Link;
import vaultsnapshot.recovery.cluster.MetricsInterval;
import vaultsnapshot.recovery.cluster.ServerClock;
import vaultsnapshot.recovery.cluster.WriteCounters;

/**
 * When a pause begins and how long it lasts, based on upcoming lease expiries and password
 * rotations. All times use the server's clock.
 *
 * @param downloadTime how long the cluster needed to send the plan's snapshot
 * @param quotas the number of the cluster's own rate limit quotas
 * @param countersProblem why the counters are unusable. They are checked only if the cluster is
 *     busy
 * @param mayLoseWrites whether the last attempt restores even if that loses writes
 */
public record PauseSchedule(
    Instant plannedAt,
    Duration downloadTime,
    Link link,
    int quotas,
    Expiries expiries,
    List<Rotation> rotations,
    Optional<WriteCounters.Problem> countersProblem,
    boolean mayLoseWrites) {
  private static final Duration LEAD_MARGIN = Duration.ofSeconds(1);

  /** The server's time for checking and lowering one quota. */
  private static final Duration QUOTA_TIME = Duration.ofMillis(50);

  /** The round trips from the last check of the quotas until clients are blocked and idle. */
  private static final int REQUESTS_TO_BEGIN = 18;

  private static final int REQUESTS_TO_BEGIN_PER_QUOTA = 4;

  /** The round trips of an attempt, or of ending the pause. Both also read each quota. */
  private static final int REQUESTS_PER_STAGE = 20;

  private static final int ATTEMPTS = 3;

  /** Even a node with little data needs this long for a restore. */
  private static final Duration RELOAD_TIME = Duration.ofSeconds(5);

  /**
   * The size-dependent part of a pause, as a multiple of the snapshot's download time. {@code
   * bench/pause} checks this and the reload time.
   */
  private static final int DOWNLOADS_PER_PAUSE = 2;

  /** The time that a user is assumed to need to review the plan. */
  private static final Duration SOON = Duration.ofMinutes(1);

  /** How long the command waits for a better moment, beyond the length of the pause. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  static PauseSchedule of(CurrentCluster cluster, VaultSession active, Link link, Polling time)
      throws IOException, InterruptedException {
    Expiries expiries = Expiries.of(cluster.snapshot());
    List<Rotation> rotations = Rotation.findAll(cluster.snapshot(), cluster.mounts());
    Polling serverTime = ServerClock.rough(active, time);
    Instant now = serverTime.clock().instant();
    Duration download = cluster.downloadTime();
    int quotas = cluster.limits().limits().size();
    PauseSchedule unchecked =
        new PauseSchedule(
            now, download, link, quotas, expiries, rotations, Optional.empty(), false);
    if (!unchecked.isBusy()) {
      return unchecked;
    }
    Optional<WriteCounters.Problem> problem = WriteCounters.check(active, serverTime);
    return new PauseSchedule(now, download, link, quotas, expiries, rotations, problem, false);
  }

  PauseSchedule allowingLostWrites() {
    return new PauseSchedule(
        plannedAt, downloadTime, link, quotas, expiries, rotations, countersProblem, true);
  }

  /** Returns whether a token or lease may expire during the pause. */
  public boolean isBusy() {
    return expiries.hasAny(plannedAt, plannedAt.plus(SOON).plus(quietTime()));
  }

  /** Returns the static roles whose rotation neither the snapshot nor the counters would show. */
  public List<String> unknownRotations() {
    return rotations.stream().filter(each -> each.due().isEmpty()).map(Rotation::path).toList();
  }

  /** Returns whether the metrics counters can distinguish expiries from other writes. */
  public boolean canCount() {
    return countersProblem.isEmpty() && unknownRotations().isEmpty();
  }

  /** Returns whether the expiries would make each attempt fail. */
  public boolean isHopeless() {
    return isBusy() && !canCount() && gap(expiries.busyTimes(), quietTime(), plannedAt).isEmpty();
  }

  /** Returns whether static roles rotate so often that no pause fits between them. */
  public boolean meetsRotation() {
    Instant confirmed = plannedAt.plus(SOON);
    return gap(rotationTimes(confirmed), timeWithoutRotation(), confirmed).isEmpty();
  }

  public int attempts() {
    return isHopeless() ? 1 : ATTEMPTS;
  }

  /**
   * Returns whether an attempt uses the counters. That takes longer, so in a quiet cluster only the
   * last one does, in case the snapshot didn't show why the cluster writes.
   */
  boolean counts(int attempt, Instant start) {
    boolean expectsExpiry = isBusy() || expiries.hasAny(start, start.plus(quietTime()));
    return canCount() && (expectsExpiry || attempt == attempts());
  }

  /** Returns the first good moment for the pause, or {@code now} if there is none soon. */
  Instant start(Instant now) {
    Optional<Instant> withoutRotation = gap(rotationTimes(now), timeWithoutRotation(), now);
    if (canCount()) {
      return withoutRotation.orElse(now);
    }
    return gap(Stream.concat(rotationTimes(now), expiries.busyTimes()), quietTime(), now)
        .or(() -> withoutRotation)
        .orElse(now);
  }

  /** Estimates how long the clients will get errors if the first attempt succeeds. */
  public Duration expectedLength() {
    Duration length =
        RELOAD_TIME.plus(transferTime()).plus(link.roundTrips(REQUESTS_PER_STAGE + 2 * quotas));
    return isBusy() && canCount()
        ? length.plus(lead()).plus(countingTime())
        : length.plus(link.roundTrips(quotas));
  }

  /**
   * Returns how long the first attempt can withhold the upload's end, until the counters appear.
   */
  Duration countingTime() {
    return isBusy() && canCount() ? MetricsInterval.LENGTH : Duration.ZERO;
  }

  /**
   * How long the pause begins before the first metrics interval that it counts. If it misses that
   * interval, clients stay blocked until the next one.
   */
  Duration lead() {
    return LEAD_MARGIN
        .plus(QUOTA_TIME.multipliedBy(quotas + ClientPause.ADDED_WAYS_OUT))
        .plus(link.roundTrips(REQUESTS_TO_BEGIN + REQUESTS_TO_BEGIN_PER_QUOTA * quotas));
  }

  /**
   * Estimates the downtime if all attempts are needed. A retry that uses the counters waits for two
   * metrics intervals to end.
   */
  public Duration longestLength() {
    Duration length = expectedLength();
    for (int attempt = 2; attempt <= attempts(); attempt++) {
      length = length.plus(transferTime());
      if (counts(attempt, plannedAt)) {
        length = length.plus(MetricsInterval.LENGTH.multipliedBy(2));
      }
    }
    return length;
  }

  /** The pause takes a snapshot as the plan did, and then moves the same data several times. */
  private Duration transferTime() {
    return downloadTime
        .multipliedBy(DOWNLOADS_PER_PAUSE)
        .plus(link.uploadTime().orElse(Duration.ZERO))
        .plus(link.roundTrips(REQUESTS_PER_STAGE + quotas));
  }

  /** The time from the start of the pause until the restore, in which a write would be lost. */
  private Duration quietTime() {
    return transferTime().plusSeconds(2);
  }

  /** How long no password rotation may run. Using the counters adds up to two metrics intervals. */
  private Duration timeWithoutRotation() {
    return isBusy() && canCount()
        ? quietTime().plus(MetricsInterval.LENGTH.multipliedBy(2))
        : quietTime();
  }

  private Stream<BusyTime> rotationTimes(Instant now) {
    Instant end = now.plus(PATIENCE).plus(timeWithoutRotation().multipliedBy(2));
    return rotations.stream().flatMap(rotation -> rotation.busyTimesUntil(end));
  }

  private static Optional<Instant> gap(Stream<BusyTime> busyTimes, Duration length, Instant now) {
    return BusyTime.firstGap(busyTimes, length, now, now.plus(PATIENCE).plus(length));
  }
}
