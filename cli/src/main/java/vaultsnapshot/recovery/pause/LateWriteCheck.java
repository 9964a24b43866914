package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.Link;
import vaultsnapshot.recovery.cluster.Polling;
import vaultsnapshot.recovery.cluster.RunningRequests;
import vaultsnapshot.recovery.cluster.WriteCounters;
import vaultsnapshot.recovery.restore.send.TickGuard;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.vault.Pinning;

/** Detects the writes that the cluster has made since a pause attempt took its snapshot. */
final class LateWriteCheck implements AutoCloseable {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  /**
   * The longest allowed time between the end of a metrics interval and the end of the check. The
   * counters miss any request that finishes in that time, so a slower check is repeated.
   */
  private static final Duration BLIND_LIMIT = Duration.ofMillis(700);

  private static final int LOOKS = 3;

  /**
   * How far ahead a password rotation counts as due. The server keeps rotating passwords until the
   * restore begins, and its clock isn't known exactly.
   */
  private static final Duration ROTATION_MARGIN = Duration.ofSeconds(2);

  private final VaultSession cluster;
  private final Polling serverTime;
  private final TickGuard guard;
  private final Duration blindLimit;
  private final List<NamespacedMount> mounts;
  private final RunningRequests requests;
  private final WriteCounters counters;

  /**
   * Whether the check can use the counters of {@code sys/metrics}. Volatile, because the HTTP
   * client runs the check on its own thread.
   */
  private volatile boolean isCounting;

  /**
   * What the check needs to know about the snapshot that the pause has taken.
   *
   * @param raftIndex the Raft index of the last write that the snapshot certainly contains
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
    // Allow for the round trip that confirms the node is still the leader. Otherwise every check
    // would exceed the limit on a slow connection.
    this.blindLimit = BLIND_LIMIT.plus(link.roundTrip());
    this.mounts = mounts;
    this.requests = new RunningRequests(cluster, serverTime);
    this.counters = new WriteCounters(cluster, serverTime);
  }

  /**
   * Waits until a new {@code sys/metrics} interval begins, and counts requests from then on. Take
   * the snapshot right afterwards.
   */
  void startCounting() throws InterruptedException {
    try {
      counters.start();
      isCounting = true;
    } catch (WriteCounters.UnusableException unusable) {
      // Without the counters of sys/metrics, the check relies on the Raft index alone.
    }
  }

  /**
   * Returns what the cluster has done since the snapshot. The call is timed so that the restore can
   * begin as soon as it returns. It waits for the counters of {@code sys/metrics} only if the Raft
   * index shows writes.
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
        if (Pinning.isPinned(cluster)) {
          // Confirm that the node is still active. If it has become a standby, its counters and
          // in-flight requests prove nothing.
          cluster.within(ANSWER_LIMIT).vault().refreshRaftIndex(cluster.node());
        }
        Activity activity =
            Activity.ofCounters(counters.ofOthers(), mounts, dueRotations(snapshot), running);
        if (!activity.isQuiet() || now().isBefore(counted.plus(blindLimit))) {
          // The end of the metrics interval dictated when this check ran. So the wait that avoids
          // Vault's autopilot deadlock can only come afterwards, and only for as long as the check
          // stays valid.
          guard.awaitWithin(Duration.between(now(), counted.plus(blindLimit)));
          return activity;
        }
      }
    } catch (WriteCounters.UnusableException unusable) {
      // Without the counters, fall back to the Raft index.
    }
    return byIndex(snapshot);
  }

  /**
   * Returns the activity that the Raft index shows. It lists the in-flight requests before it reads
   * the index, so that the index includes the writes of all requests that aren't listed.
   */
  private Activity byIndex(Baseline snapshot) throws IOException, InterruptedException {
    // Do the wait that avoids Vault's autopilot deadlock first. If it came after the check, a write
    // during the wait would be lost.
    guard.await();
    List<String> running = requests.working();
    long index =
        cluster.within(ANSWER_LIMIT).vault().refreshRaftIndex(cluster.node()).raftAppliedIndex();
    // Subtract this command's own write: the cubbyhole marker by which Restore detects that the
    // snapshot was applied.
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
