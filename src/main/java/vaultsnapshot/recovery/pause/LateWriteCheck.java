package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.Link;
import vaultsnapshot.recovery.cluster.RunningRequests;
import vaultsnapshot.recovery.cluster.WriteCounters;
import vaultsnapshot.recovery.restore.TickGuard;
import vaultsnapshot.recovery.snapshot.NamespacedMount;

/** Detects the writes that the cluster has made since a pause attempt took its snapshot. */
final class LateWriteCheck implements AutoCloseable {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  /**
   * The counters miss requests that finish after their interval, so a check that ends later than
   * this is repeated.
   */
  private static final Duration BLIND_LIMIT = Duration.ofMillis(700);

  private static final int LOOKS = 3;

  /** The server rotates until the restore begins, and its clock isn't known exactly. */
  private static final Duration ROTATION_MARGIN = Duration.ofSeconds(2);

  private final VaultSession cluster;
  private final Polling serverTime;
  private final TickGuard guard;
  private final Duration blindLimit;
  private final List<NamespacedMount> mounts;
  private final RunningRequests requests;
  private final WriteCounters counters;

  /** Volatile, because the HTTP client runs the check on its own thread. */
  private volatile boolean isCounting;

  /**
   * What the check needs to know about the snapshot.
   *
   * @param raftIndex the last write that it certainly contains
   */
  record Baseline(long raftIndex, List<Rotation> rotations) {}

  LateWriteCheck(
      VaultSession cluster,
      Polling serverTime,
      TickGuard guard,
      Link link,
      List<NamespacedMount> mounts) {
    this.cluster = cluster;
    this.serverTime = serverTime;
    this.guard = guard;
    // Allow for the leader check's round trip, or every check would be too late on a slow link.
    this.blindLimit = BLIND_LIMIT.plus(link.roundTrip());
    this.mounts = mounts;
    this.requests = new RunningRequests(cluster, serverTime);
    this.counters = new WriteCounters(cluster, serverTime);
  }

  /** Waits for a new interval of the counters. Take the snapshot right afterwards. */
  void startCounting() throws InterruptedException {
    try {
      counters.start();
      isCounting = true;
    } catch (WriteCounters.UnusableException unusable) {
      // The Raft index decides.
    }
  }

  /**
   * Returns at a moment when the restore can begin. It waits for the counters only if the Raft
   * index has moved.
   */
  Activity since(Baseline snapshot) throws IOException, InterruptedException {
    Activity byIndex = byIndex(snapshot);
    if (byIndex.unknownWrites() == 0 || !isCounting) {
      return byIndex;
    }
    try {
      for (int look = 0; look < LOOKS; look++) {
        Instant counted = counters.awaitEndOfInterval();
        List<String> running = requests.working();
        if (cluster.isPinned()) {
          // The counters and requests prove nothing if their node has become a standby since.
          cluster.within(ANSWER_LIMIT).vault().refreshRaftIndex(cluster.node());
        }
        Activity activity =
            Activity.ofCounters(counters.ofOthers(), mounts, dueRotations(snapshot), running);
        if (!activity.isQuiet() || now().isBefore(counted.plus(blindLimit))) {
          // The metrics interval dictated when this check ran, so the autopilot guard can only wait
          // afterwards.
          guard.awaitWithin(Duration.between(now(), counted.plus(blindLimit)));
          return activity;
        }
      }
    } catch (WriteCounters.UnusableException unusable) {
      // The Raft index decides.
    }
    return byIndex(snapshot);
  }

  /**
   * Lists in-flight requests before it reads the Raft index, so that the index includes the writes
   * of all finished requests.
   */
  private Activity byIndex(Baseline snapshot) throws IOException, InterruptedException {
    // Wait for the autopilot guard first: a write during a wait after the check would be lost.
    guard.await();
    List<String> running = requests.working();
    long index =
        cluster.within(ANSWER_LIMIT).vault().refreshRaftIndex(cluster.node()).raftAppliedIndex();
    // One write is the mark by which Restore notices that the snapshot was applied.
    return Activity.ofIndex(index - snapshot.raftIndex() - 1, dueRotations(snapshot), running);
  }

  private List<String> dueRotations(Baseline snapshot) {
    Instant end = now().plus(ROTATION_MARGIN);
    return snapshot.rotations().stream()
        .filter(rotation -> rotation.mayRunBy(end))
        .map(Rotation::path)
        .toList();
  }

  private Instant now() {
    return serverTime.clock().instant();
  }

  @Override
  public void close() {
    counters.close();
  }
}
