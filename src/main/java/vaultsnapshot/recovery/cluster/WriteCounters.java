package vaultsnapshot.recovery.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;

/**
 * Counts the active node's requests from the start of a {@code sys/metrics} interval. A lease
 * expiry advances the Raft index just like a client's write, but it increments different counters.
 *
 * <p>The node's configuration can filter out metrics, so the counters are trusted only if they show
 * a probe: a marker in the token's cubbyhole that is created, updated and deleted.
 */
public final class WriteCounters implements AutoCloseable {
  private static final String MARK_CREATED = "route.create.cubbyhole-";

  /** The writes of the probe. It deletes the mark first, because an earlier one can exist. */
  private static final Map<String, Long> PROBE =
      Map.of(MARK_CREATED, 1L, "route.update.cubbyhole-", 1L, "route.delete.cubbyhole-", 2L);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  /** A node that has just started shows its first interval until its second one has finished. */
  private static final Duration CHANGE_LIMIT = MetricsInterval.LENGTH.multipliedBy(3);

  private static final Duration BACKGROUND_STEP = Duration.ofSeconds(2);
  private static final Duration SLOW_STEP = Duration.ofMillis(500);
  private static final Duration FAST_STEP = Duration.ofMillis(30);

  /**
   * Within this time of an interval's end, polling is faster, because any delay could hide a write.
   */
  private static final Duration NEAR_THE_END = Duration.ofMillis(1_500);

  private final VaultSession cluster;
  private final Polling serverTime;
  private final NavigableMap<Instant, MetricsInterval> intervals = new ConcurrentSkipListMap<>();
  private final Thread reader = Thread.ofVirtual().unstarted(this::readUntilClosed);
  private volatile Instant first = Instant.MAX;

  /** Why the counters can't be used to detect writes. */
  public enum Problem {
    /** The token may not read them, or the listener doesn't serve them. */
    UNREADABLE,
    /** The token may not write the probe. */
    NO_PROBE,
    /** The counters lack the probe request or one of the intervals. */
    INCOMPLETE
  }

  /** The counters can't be used, so the caller must detect writes from the Raft index. */
  public static final class UnusableException extends Exception {
    private final Problem problem;

    private UnusableException(Problem problem) {
      this.problem = problem;
    }
  }

  /**
   * @param serverTime see {@link ServerClock}
   */
  public WriteCounters(VaultSession cluster, Polling serverTime) {
    this.cluster = cluster;
    this.serverTime = serverTime;
  }

  /** Finds out whether the counters can be used. This can take as long as one interval. */
  public static Optional<Problem> check(VaultSession cluster, Polling serverTime)
      throws InterruptedException {
    try (WriteCounters counters = new WriteCounters(cluster, serverTime)) {
      counters.first = counters.read().start();
      counters.probe();
      // Before the pause, many requests could exceed one of the cluster's own rate limits.
      counters.awaitEndOfInterval(SLOW_STEP);
      withoutOwn(counters.sum(), PROBE);
      return Optional.empty();
    } catch (UnusableException unusable) {
      return Optional.of(unusable.problem);
    }
  }

  /** Waits for a new interval, and counts from its start. */
  public void start() throws UnusableException, InterruptedException {
    awaitEndOfInterval();
    first = intervals.lastKey().plus(MetricsInterval.LENGTH);
    probe();
    // Poll in the background: the node reports only its last interval, and taking a snapshot can
    // last minutes.
    reader.start();
  }

  /**
   * Waits until the current interval has finished.
   *
   * @return a time up to which all finished requests are counted
   */
  public Instant awaitEndOfInterval() throws UnusableException, InterruptedException {
    return awaitEndOfInterval(FAST_STEP);
  }

  private Instant awaitEndOfInterval(Duration nearTheEnd)
      throws UnusableException, InterruptedException {
    Instant counted = serverTime.clock().instant();
    Instant limit = counted.plus(CHANGE_LIMIT);
    Instant shown = read().start();
    while (counted.isBefore(limit)) {
      Duration left = MetricsInterval.untilNext(serverTime.clock().instant());
      boolean isNear =
          left.compareTo(NEAR_THE_END) < 0
              || MetricsInterval.LENGTH.minus(left).compareTo(NEAR_THE_END) < 0;
      serverTime.sleeper().sleep(isNear ? nearTheEnd : SLOW_STEP);
      Instant asked = serverTime.clock().instant();
      if (read().start().isAfter(shown)) {
        return counted;
      }
      counted = asked;
    }
    throw new UnusableException(Problem.INCOMPLETE);
  }

  /**
   * Returns the counts of all finished intervals since {@link #start}, without the probe's writes
   * and without the one mark that the restore has written since.
   */
  public Map<String, Long> ofOthers() throws UnusableException {
    Map<String, Long> own = new TreeMap<>(PROBE);
    own.merge(MARK_CREATED, 1L, Long::sum);
    return withoutOwn(sum(), own);
  }

  private Map<String, Long> sum() throws UnusableException {
    Map<String, Long> sum = new TreeMap<>();
    Instant expected = first;
    for (MetricsInterval interval : intervals.tailMap(first).values()) {
      if (!interval.start().equals(expected)) {
        throw new UnusableException(Problem.INCOMPLETE);
      }
      interval.counts().forEach((name, count) -> sum.merge(name, count, Long::sum));
      expected = expected.plus(MetricsInterval.LENGTH);
    }
    return sum;
  }

  private static Map<String, Long> withoutOwn(Map<String, Long> all, Map<String, Long> own)
      throws UnusableException {
    Map<String, Long> others = new TreeMap<>(all);
    own.forEach((name, count) -> others.merge(name, -count, Long::sum));
    boolean showsLookup =
        all.containsKey("token.lookup")
            && all.keySet().stream().anyMatch(name -> name.startsWith("expire.fetch-lease-times"));
    if (!showsLookup || others.values().stream().anyMatch(count -> count < 0)) {
      throw new UnusableException(Problem.INCOMPLETE);
    }
    others.values().removeIf(count -> count == 0);
    return others;
  }

  private void probe() throws UnusableException, InterruptedException {
    DataApi api = cluster.data("").within(ANSWER_LIMIT);
    try {
      cluster.within(ANSWER_LIMIT).read(VaultOperation.LOOK_UP_TOKEN);
      api.delete(ClientPause.MARK);
      api.write(ClientPause.MARK, Json.of("probe", 1));
      api.write(ClientPause.MARK, Json.of("probe", 2));
      api.delete(ClientPause.MARK);
    } catch (VaultException refused) {
      throw new UnusableException(Problem.NO_PROBE);
    }
  }

  private MetricsInterval read() throws UnusableException, InterruptedException {
    try {
      MetricsInterval interval =
          cluster
              .within(ANSWER_LIMIT)
              .metrics()
              .flatMap(MetricsInterval::parse)
              .orElseThrow(() -> new UnusableException(Problem.UNREADABLE));
      intervals.put(interval.start(), interval);
      return interval;
    } catch (VaultException failure) {
      throw new UnusableException(Problem.UNREADABLE);
    }
  }

  private void readUntilClosed() {
    while (true) {
      try {
        Thread.sleep(BACKGROUND_STEP);
        read();
      } catch (UnusableException missed) {
        // If a whole interval is missed, sum() detects the gap.
      } catch (InterruptedException closed) {
        return;
      }
    }
  }

  @Override
  public void close() {
    reader.interrupt();
  }
}
