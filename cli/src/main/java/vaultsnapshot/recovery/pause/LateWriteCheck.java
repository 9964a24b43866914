package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.recovery.cluster.InFlightRequests;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.WriteDetector;
import vaultsnapshot.recovery.restore.send.AutopilotTickGuard;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.vault.SessionPinning;

/** Detects the writes that the cluster has made since a pause attempt took its snapshot. */
final class LateWriteCheck implements AutoCloseable {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The longest allowed time between the end of a metrics interval and the end of the check. The
   * counters miss any request that finishes in that time, so a slower check is repeated.
   */
  private static final Duration MAX_UNOBSERVED_TIME = Duration.ofMillis(700);

  private static final int MAX_COUNTER_READS = 3;

  /**
   * A rotation this far ahead counts as possibly done. The server keeps rotating passwords until
   * the restore begins, and its clock isn't known exactly.
   */
  private static final Duration ROTATION_MARGIN = Duration.ofSeconds(2);

  private final VaultSession session;
  private final PollTimer serverTimer;
  private final AutopilotTickGuard autopilotGuard;
  private final Duration unobservedTimeLimit;
  private final List<NamespacedMount> mounts;
  private final InFlightRequests inFlightRequests;
  private final WriteDetector detector;

  /** Whether the counters are usable. Volatile: the HTTP client runs the check on its thread. */
  private volatile boolean isCounting;

  /** Describes the pause's snapshot, which certainly has all writes up to {@code raftIndex}. */
  record Baseline(long raftIndex, List<Rotation> rotations) {}

  LateWriteCheck(
      VaultSession session,
      PollTimer serverTimer,
      AutopilotTickGuard autopilotGuard,
      NetworkSpeed network,
      List<NamespacedMount> mounts) {
    this.session = session;
    this.serverTimer = serverTimer;
    this.autopilotGuard = autopilotGuard;
    // Allow for the round trip that confirms the node is still the leader. Otherwise every check
    // would exceed the limit on a slow connection.
    this.unobservedTimeLimit = MAX_UNOBSERVED_TIME.plus(network.roundTrip());
    this.mounts = mounts;
    this.inFlightRequests = new InFlightRequests(session, serverTimer);
    this.detector = new WriteDetector(session, serverTimer);
  }

  /** Waits for a new {@code sys/metrics} interval. Take the snapshot right afterwards. */
  void startCounting() throws InterruptedException {
    try {
      detector.start();
      isCounting = true;
    } catch (WriteDetector.UnusableException unusable) {
      // Without the counters of sys/metrics, the check relies on the Raft index alone.
    }
  }

  /**
   * Returns what the cluster has done since the snapshot. The call is timed so that the restore can
   * begin as soon as it returns. It waits for the counters of {@code sys/metrics} only if the Raft
   * index shows writes.
   */
  ClusterActivity readActivitySince(Baseline baseline) throws IOException, InterruptedException {
    ClusterActivity indexActivity = readActivityFromIndex(baseline);
    if (indexActivity.unexplainedWrites() == 0 || !isCounting) {
      return indexActivity;
    }
    try {
      for (int attempt = 0; attempt < MAX_COUNTER_READS; attempt++) {
        Instant intervalEnd = detector.awaitEndOfInterval();
        List<String> inFlight = inFlightRequests.listStillInFlight();
        if (SessionPinning.isPinned(session)) {
          // Confirm that the node is still active. If it has become a standby, its counters and
          // in-flight requests prove nothing.
          requireStillActive();
        }
        ClusterActivity activity =
            ClusterActivity.ofCounters(
                detector.readCountsOfOtherClients(),
                mounts,
                possiblyRotatedPaths(baseline),
                inFlight);
        Instant validUntil = intervalEnd.plus(unobservedTimeLimit);
        if (!activity.isQuiet() || now().isBefore(validUntil)) {
          // The end of the metrics interval dictated when this check ran. So the wait that avoids
          // Vault's autopilot deadlock can only come afterwards, and only for as long as the check
          // stays valid.
          autopilotGuard.awaitMomentToSendAtOnce(Duration.between(now(), validUntil));
          return activity;
        }
      }
    } catch (WriteDetector.UnusableException unusable) {
      // Without the counters, fall back to the Raft index.
    }
    return readActivityFromIndex(baseline);
  }

  /**
   * Returns the activity that the Raft index shows. It lists the in-flight requests before it reads
   * the index, so that the index includes the writes of all requests that aren't listed.
   */
  private ClusterActivity readActivityFromIndex(Baseline baseline)
      throws IOException, InterruptedException {
    // Do the wait that avoids Vault's autopilot deadlock first. If it came after the check, a write
    // during the wait would be lost.
    autopilotGuard.awaitSafeMoment();
    List<String> inFlight = inFlightRequests.listStillInFlight();
    long index = requireStillActive().highestRaftIndex();
    // Subtract this command's own write: the cubbyhole marker by which Restore detects that the
    // snapshot was applied.
    return ClusterActivity.ofRaftIndex(
        index - baseline.raftIndex() - 1, possiblyRotatedPaths(baseline), inFlight);
  }

  private ActiveNode requireStillActive() throws IOException, InterruptedException {
    return session.withTimeout(RESPONSE_TIMEOUT).client().recheckActiveNode(session.node());
  }

  private List<String> possiblyRotatedPaths(Baseline baseline) {
    Instant end = now().plus(ROTATION_MARGIN);
    return baseline.rotations().stream()
        .filter(rotation -> rotation.mayHaveRunBy(end))
        .map(Rotation::path)
        .toList();
  }

  private Instant now() {
    return serverTimer.clock().instant();
  }

  @Override
  public void close() {
    detector.close();
  }
}
