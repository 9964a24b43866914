package vaultsnapshot.recovery.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.StatusApi;

/**
 * Detects client writes by counting the active node's requests in {@code sys/metrics}. The Raft
 * index can't tell a client's write from a lease expiry, because both advance it, but they
 * increment different counters.
 *
 * <p>The node's configuration can filter out metrics. So this class makes test writes, which
 * create, update and delete a marker in the token's cubbyhole, and trusts the counters only if they
 * show those writes.
 *
 * <p>Call {@link #start}, let the restore create its marker, and then call {@link
 * #awaitEndOfInterval()} before each read of the counts.
 */
public final class WriteDetector implements AutoCloseable {
  private static final String MARKER_CREATE_METRIC = "route.create.cubbyhole-";

  /** What the test writes must add. One of the deletes removes an earlier run's marker. */
  private static final Map<String, Long> TEST_WRITE_COUNTS =
      Map.of(
          MARKER_CREATE_METRIC, 1L, "route.update.cubbyhole-", 1L, "route.delete.cubbyhole-", 2L);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * How long to wait for {@code sys/metrics} to show a new interval. It is three intervals, because
   * a node that has just started shows its first interval until its second one has finished.
   */
  private static final Duration NEW_INTERVAL_TIMEOUT = MetricsInterval.LENGTH.multipliedBy(3);

  private static final Duration BACKGROUND_POLL_DELAY = Duration.ofSeconds(2);
  private static final Duration SLOW_POLL_DELAY = Duration.ofMillis(500);
  private static final Duration FAST_POLL_DELAY = Duration.ofMillis(30);

  /**
   * How close to the end of a metrics interval polling speeds up. A write after the end isn't in
   * that interval's counters, so any delay in noticing the end could hide one.
   */
  private static final Duration FAST_POLL_WINDOW = Duration.ofMillis(1_500);

  private final VaultSession session;
  private final PollTimer serverTimer;
  private final NavigableMap<Instant, MetricsInterval> intervals = new ConcurrentSkipListMap<>();
  private final Thread pollingThread = Thread.ofVirtual().unstarted(this::readUntilClosed);
  private volatile Instant countingSince = Instant.MAX;

  public enum UnusableReason {
    /** The token may not read {@code sys/metrics}, or the listener doesn't serve it. */
    UNREADABLE,
    TEST_WRITE_DENIED,
    /** The counters don't show the test requests, or one of the intervals is missing. */
    INCOMPLETE
  }

  /** Tells the caller to detect writes from the Raft index instead. */
  public static final class UnusableException extends Exception {
    private final UnusableReason reason;

    private UnusableException(UnusableReason reason) {
      this.reason = reason;
    }
  }

  /** The timer serves only to tell the active node's time and to sleep. See {@link ServerClock}. */
  public WriteDetector(VaultSession session, PollTimer serverTimer) {
    this.session = session;
    this.serverTimer = serverTimer;
  }

  /** Tries the counters out, which can take as long as one metrics interval. */
  public static Optional<UnusableReason> findUnusableReason(
      VaultSession session, PollTimer serverTimer) throws InterruptedException {
    try (WriteDetector detector = new WriteDetector(session, serverTimer)) {
      // Unlike start(), don't wait for a new interval: earlier requests do no harm in this trial.
      detector.countingSince = detector.readAndStoreInterval().start();
      detector.sendTestRequests();
      // Poll slowly. This runs before the pause exempts sys/metrics, so fast polling could exceed
      // one of the cluster's own rate limit quotas.
      detector.awaitEndOfInterval(SLOW_POLL_DELAY);
      verifyAndSubtractCounts(detector.sumCounts(), TEST_WRITE_COUNTS);
      return Optional.empty();
    } catch (UnusableException unusable) {
      return Optional.of(unusable.reason);
    }
  }

  /** Waits for a new metrics interval to begin, and counts requests from then on. */
  public void start() throws UnusableException, InterruptedException {
    awaitEndOfInterval();
    // The node shows its last finished interval, so the one that has just begun is the next.
    countingSince = intervals.lastKey().plus(MetricsInterval.LENGTH);
    sendTestRequests();
    // Poll in the background: the node shows only one interval, and a snapshot can take minutes.
    pollingThread.start();
  }

  /** Returns a time up to which all finished requests are counted: the last poll before the end. */
  public Instant awaitEndOfInterval() throws UnusableException, InterruptedException {
    return awaitEndOfInterval(FAST_POLL_DELAY);
  }

  private Instant awaitEndOfInterval(Duration pollDelayNearEnd)
      throws UnusableException, InterruptedException {
    Instant previousPollAt = serverTimer.clock().instant();
    Instant deadline = previousPollAt.plus(NEW_INTERVAL_TIMEOUT);
    Instant lastFinishedStart = readAndStoreInterval().start();
    while (previousPollAt.isBefore(deadline)) {
      Duration timeLeft = MetricsInterval.timeUntilNextInterval(serverTimer.clock().instant());
      boolean isNearBoundary =
          timeLeft.compareTo(FAST_POLL_WINDOW) < 0
              || MetricsInterval.LENGTH.minus(timeLeft).compareTo(FAST_POLL_WINDOW) < 0;
      serverTimer.sleeper().sleep(isNearBoundary ? pollDelayNearEnd : SLOW_POLL_DELAY);
      Instant polledAt = serverTimer.clock().instant();
      if (readAndStoreInterval().start().isAfter(lastFinishedStart)) {
        return previousPollAt;
      }
      previousPollAt = polledAt;
    }
    throw new UnusableException(UnusableReason.INCOMPLETE);
  }

  /**
   * Returns the counts by metric name of all intervals that have finished since {@link #start},
   * without the test writes and the one cubbyhole marker that the restore has created since.
   */
  public Map<String, Long> readCountsOfOtherClients() throws UnusableException {
    Map<String, Long> commandCounts = new TreeMap<>(TEST_WRITE_COUNTS);
    commandCounts.merge(MARKER_CREATE_METRIC, 1L, Long::sum);
    return verifyAndSubtractCounts(sumCounts(), commandCounts);
  }

  private Map<String, Long> sumCounts() throws UnusableException {
    Map<String, Long> totals = new TreeMap<>();
    Instant expectedStart = countingSince;
    for (MetricsInterval interval : intervals.tailMap(countingSince).values()) {
      if (!interval.start().equals(expectedStart)) {
        throw new UnusableException(UnusableReason.INCOMPLETE);
      }
      interval.counts().forEach((name, count) -> totals.merge(name, count, Long::sum));
      expectedStart = expectedStart.plus(MetricsInterval.LENGTH);
    }
    return totals;
  }

  private static Map<String, Long> verifyAndSubtractCounts(
      Map<String, Long> allCounts, Map<String, Long> commandCounts) throws UnusableException {
    Map<String, Long> clientCounts = new TreeMap<>(allCounts);
    commandCounts.forEach((name, count) -> clientCounts.merge(name, -count, Long::sum));
    // The test's token lookup proves that the token and lease metrics aren't filtered out.
    boolean showsTokenLookup =
        allCounts.containsKey("token.lookup")
            && allCounts.keySet().stream()
                .anyMatch(name -> name.startsWith("expire.fetch-lease-times"));
    if (!showsTokenLookup || clientCounts.values().stream().anyMatch(count -> count < 0)) {
      throw new UnusableException(UnusableReason.INCOMPLETE);
    }
    clientCounts.values().removeIf(count -> count == 0);
    return clientCounts;
  }

  private void sendTestRequests() throws UnusableException, InterruptedException {
    LogicalApi api = LogicalApi.of(session, "").withTimeout(RESPONSE_TIMEOUT);
    try {
      new StatusApi(session.withTimeout(RESPONSE_TIMEOUT))
          .readUnlessRefused(VaultOperation.LOOK_UP_TOKEN);
      api.delete(ClientPause.RESTORE_MARKER_PATH);
      api.write(ClientPause.RESTORE_MARKER_PATH, Json.of("probe", 1));
      api.write(ClientPause.RESTORE_MARKER_PATH, Json.of("probe", 2));
      api.delete(ClientPause.RESTORE_MARKER_PATH);
    } catch (VaultException writeFailure) {
      throw new UnusableException(UnusableReason.TEST_WRITE_DENIED);
    }
  }

  private MetricsInterval readAndStoreInterval() throws UnusableException, InterruptedException {
    try {
      MetricsInterval interval =
          new StatusApi(session.withTimeout(RESPONSE_TIMEOUT))
              .readMetrics()
              .flatMap(MetricsInterval::parse)
              .orElseThrow(() -> new UnusableException(UnusableReason.UNREADABLE));
      intervals.put(interval.start(), interval);
      return interval;
    } catch (VaultException failure) {
      throw new UnusableException(UnusableReason.UNREADABLE);
    }
  }

  private void readUntilClosed() {
    while (true) {
      try {
        Thread.sleep(BACKGROUND_POLL_DELAY);
        readAndStoreInterval();
      } catch (UnusableException pollFailure) {
        // Keep polling. If a whole interval is missed, sumCounts() detects the gap.
      } catch (InterruptedException closed) {
        return;
      }
    }
  }

  @Override
  public void close() {
    pollingThread.interrupt();
  }
}
