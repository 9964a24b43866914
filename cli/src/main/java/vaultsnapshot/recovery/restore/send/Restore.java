package vaultsnapshot.recovery.restore.send;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.UnclearChangeException;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollingClock;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.vault.SessionPinning;
import vaultsnapshot.vault.SystemApi;

/**
 * Replaces all data of a cluster with a snapshot. It never repeats an upload that a node may have
 * processed.
 *
 * <p>{@link SnapshotUpload} sends the snapshot, and this class then polls until it is applied. Each
 * {@code poll…} method is one try, returns true once the wait is over, and records what it sees in
 * {@link #effect} and {@link #sealedItself}. If it throws a {@code VaultException}, the polling
 * goes on, because nodes don't respond during a restore. Any other exception ends the restore.
 */
public final class Restore {
  /** A longer wait is reported. OpenBao 2.7 needs up to 23 s to apply even a small snapshot. */
  private static final Duration USUAL_DURATION = Duration.ofSeconds(30);

  private static final Duration COMPLETION_TIMEOUT = Duration.ofMinutes(10);

  static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long the cluster may keep serving its old data after accepting the snapshot, or keep
   * rejecting requests, before that counts as a failure. Normally, a node stops responding as soon
   * as it has accepted a snapshot.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

  /** How long all nodes get to seal themselves. A standby must first receive the snapshot. */
  private static final Duration SEALING_TIMEOUT = Duration.ofSeconds(20);

  /** How long to wait for a node to become active. An election takes up to 15 s. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

  /** The caller's session. In a pause, it is pinned to the node that must receive the snapshot. */
  private final VaultSession callerSession;

  /** The same session without a pin, because another node can be active after the restore. */
  private final VaultSession cluster;

  private final TargetCluster target;
  private final NetworkSpeed networkSpeed;
  private final Consumer<RestoreStage> progress;
  private final PollingClock pollingClock;
  private final NodeUnsealer unsealer;
  private final RestoreErrors errors;

  /** The restore has worked once this is gone from the cluster. */
  private final RestoreMarker marker = new RestoreMarker();

  /** What the restore has done to the cluster's data so far. The upload sets it first. */
  private final AtomicReference<RestoreEffect> effect =
      new AtomicReference<>(RestoreEffect.UNCHANGED);

  private boolean sealedItself;

  /** When the active node began to respond only with errors. */
  private Optional<Instant> refusingSince = Optional.empty();

  /** The API address of the node that receives the snapshot, unless its listener redacts it. */
  private Optional<String> receivingNodeAddress = Optional.empty();

  private ActiveNode activeNode;

  public Restore(
      VaultSession callerSession,
      TargetCluster target,
      NetworkSpeed networkSpeed,
      Consumer<RestoreStage> progress,
      PollingClock pollingClock) {
    this.callerSession = callerSession;
    this.cluster = SessionPinning.unpinned(callerSession);
    this.networkSpeed = networkSpeed;
    this.target = target;
    this.progress = progress;
    this.pollingClock = pollingClock;
    this.unsealer = new NodeUnsealer(cluster, target);
    this.errors = new RestoreErrors(target);
    this.activeNode = callerSession.node();
  }

  /** Returns a session with the node that was most recently seen to be active. */
  public VaultSession session() {
    return cluster.withNode(activeNode);
  }

  /** You can call this after a failure too. */
  public RestoreEffect effect() {
    return effect.get();
  }

  public boolean sealedItself() {
    return sealedItself;
  }

  /**
   * Returns the nodes that need a restart, in the order in which to restart them. Until then,
   * OpenBao's standbys use the policies and mounts from before the restore. The active node comes
   * last: once restarted, the standbys use the restored keys for cluster traffic, and can't reach a
   * node that has the previous keys.
   */
  public List<URI> nodesToRestart() {
    return target.standbyAddresses().isEmpty()
        ? List.of()
        : target.addresses().stream().filter(node -> !unsealer.isKnownAsUnsealed(node)).toList();
  }

  /**
   * Sends the snapshot, and waits until the node has applied it or has sealed itself. Afterwards,
   * call {@link #unsealIfSelfSealed} or {@link #requireActiveNodeIfSelfSealed}.
   *
   * @param force whether to use {@code snapshot-force}, so that the node accepts a snapshot that
   *     its seal can't decrypt
   * @param beforeLastBytes a callback that runs on another thread before the last bytes are sent.
   *     If it fails, nothing is restored
   * @throws UnclearChangeException if the upload failed, but a node may have restored the snapshot
   */
  public void apply(
      Task<InputStream> archiveOpener, long sizeBytes, boolean force, IoRunnable beforeLastBytes)
      throws IOException, InterruptedException {
    progress.accept(RestoreStage.SENDING);
    VaultSession uploadSession = ActiveNodeRoute.pinForRestore(callerSession, target);
    uploadSession.vault().requireStillActive(cluster.node());
    receivingNodeAddress = readLeaderAddress();

    // A forced restore can leave a Shamir node sealed, and then the marker can't be read. So wait
    // for the seal instead, and use the marker only to confirm a refusal.
    boolean waitsForSeal = force && target.seal().isShamir();
    if (waitsForSeal) {
      marker.tryToWrite(uploadSession);
    } else {
      marker.write(uploadSession);
    }

    new SnapshotUpload(uploadSession, target, networkSpeed, pollingClock, marker, effect)
        .run(cluster, archiveOpener, sizeBytes, force, beforeLastBytes);

    progress.accept(RestoreStage.APPLYING);
    Instant startDeadline = pollingClock.clock().instant().plus(START_TIMEOUT);
    awaitCompletion(waitsForSeal ? this::pollSeal : () -> pollMarkerAndSeal(startDeadline));
  }

  /** A deadlocked node looks like a busy one, so the error sends the user to the node's log. */
  private void awaitCompletion(Task<Boolean> hasFinished) throws IOException, InterruptedException {
    if (pollingClock.pollUntil(USUAL_DURATION, hasFinished)) {
      return;
    }
    progress.accept(RestoreStage.STILL_APPLYING);
    if (!pollingClock.pollUntil(COMPLETION_TIMEOUT.minus(USUAL_DURATION), hasFinished)) {
      effect.set(RestoreEffect.UNCLEAR);
      throw errors.applyTimeoutError(COMPLETION_TIMEOUT);
    }
  }

  private boolean pollSeal() throws IOException, InterruptedException {
    sealedItself = isSealed(cluster.node().address());
    return sealedItself;
  }

  /**
   * Polls whether the snapshot has been applied, or the receiving node has sealed itself. It also
   * checks whichever node is active now, because the receiving node can fail and another one take
   * over.
   *
   * @param startDeadline the time from which the cluster's old data means a failure
   */
  private boolean pollMarkerAndSeal(Instant startDeadline)
      throws IOException, InterruptedException {
    boolean isPastStartDeadline = pollingClock.clock().instant().isAfter(startDeadline);
    try {
      boolean isMarkerGone =
          !isSealed(cluster.node().address()) && !marker.readIsPresent(shortTimeoutSession());
      // Check the seal status again, because the node can seal itself while the request for the
      // marker is pending.
      if (pollSeal()) {
        return true;
      }
      if (isMarkerGone) {
        effect.set(RestoreEffect.APPLIED);
        return true;
      }
    } catch (VaultException unavailable) {
      // The receiving node is busy or has failed, so ask the active one.
    }
    return isPastStartDeadline ? requireNewDataOnActiveNode() : pollActiveNodeForNewData();
  }

  /**
   * Polls whether the active node serves the snapshot's data. False means that the node that
   * received the snapshot may not have begun to apply it yet.
   *
   * @throws VaultException if no node is active now
   * @throws ExplainedException if another node has taken over with the old data
   */
  private boolean pollActiveNodeForNewData() throws IOException, InterruptedException {
    // Find the active node again. Behind a load balancer, the previous response may have come from
    // a standby.
    activeNode = shortTimeoutSession().vault().findActiveNode(target.addresses());
    if (!pollMarkerOnActiveNode()) {
      effect.set(RestoreEffect.APPLIED);
      return true;
    }
    Optional<String> leader = readLeaderAddress();
    boolean hasNewLeader =
        leader.isPresent()
            && receivingNodeAddress.isPresent()
            && !leader.equals(receivingNodeAddress);
    if (hasNewLeader) {
      effect.set(RestoreEffect.UNCHANGED);
      throw errors.notReplicatedError(leader.get());
    }
    return false;
  }

  /**
   * Polls like {@link #pollActiveNodeForNewData}, once the node has had time to begin. Old data
   * then means a failure even if the node was never seen sealed: with auto-unseal, a node that
   * fails can be active again before any check notices.
   *
   * @return true, which ends the polling
   */
  private boolean requireNewDataOnActiveNode() throws IOException, InterruptedException {
    if (pollActiveNodeForNewData()) {
      return true;
    }
    // A node that sealed itself has finished trying. Any other may still apply the snapshot.
    effect.set(sealedItself ? RestoreEffect.UNCHANGED : RestoreEffect.UNCLEAR);
    throw errors.stillServesOldDataError();
  }

  /** Returns the active node's own API address, which identifies it even behind a load balancer. */
  private Optional<String> readLeaderAddress() throws VaultException, InterruptedException {
    return SystemApi.of(shortTimeoutSession().vault()).readLeaderAddress(activeNode.address());
  }

  /**
   * Returns true if the old data is still there. Persistent errors end the wait: a node whose audit
   * device fails is active, but rejects every request.
   */
  private boolean pollMarkerOnActiveNode() throws IOException, InterruptedException {
    try {
      return marker.readIsPresent(shortTimeoutSession().withNode(activeNode));
    } catch (VaultException failure) {
      boolean hasConnectionFailed = failure.getCause() != null;
      if (hasConnectionFailed) {
        // That is normal while a node applies the snapshot.
        throw failure;
      }
      Instant now = pollingClock.clock().instant();
      refusingSince = refusingSince.or(() -> Optional.of(now));
      if (now.isBefore(refusingSince.orElseThrow().plus(START_TIMEOUT))) {
        throw failure;
      }
      effect.set(RestoreEffect.UNCLEAR);
      throw errors.rejectsRequestsError(failure);
    }
  }

  private boolean isSealed(URI node) throws VaultException, InterruptedException {
    return SystemApi.of(shortTimeoutSession().vault()).isSealed(node);
  }

  /** Nodes don't respond while they apply the snapshot, so a poll needs a short timeout. */
  private VaultSession shortTimeoutSession() {
    return cluster.withTimeout(CHECK_TIMEOUT);
  }

  /**
   * If the nodes have sealed themselves, unseals them with the cluster's own keys, and checks that
   * they have the restored data.
   *
   * @param keys the cluster's unseal keys; empty if the user didn't enter them
   */
  public void unsealIfSelfSealed(List<byte[]> keys) throws IOException, InterruptedException {
    if (!sealedItself || !target.seal().isShamir() || keys.isEmpty()) {
      requireActiveNodeIfSelfSealed();
      return;
    }
    pollingClock.pollUntil(SEALING_TIMEOUT, () -> unsealer.unsealNodes(keys));
    Task<Boolean> hasNewData =
        () -> {
          // Keep unsealing while waiting: a busy standby seals itself late, and without it there
          // may be no quorum.
          unsealer.unsealNodes(keys);
          return requireNewDataOnActiveNode();
        };
    if (!pollingClock.pollUntil(ELECTION_TIMEOUT, hasNewData)) {
      throw errors.noActiveNodeError();
    }
  }

  /**
   * Fails if the receiving node has sealed itself, unless another node becomes active with the
   * snapshot's data. A sealed node doesn't show whether the restore worked: it seals itself if its
   * disk is full, and also if it has the restored data but can't open an audit device.
   */
  public void requireActiveNodeIfSelfSealed() throws IOException, InterruptedException {
    if (!sealedItself) {
      return;
    }
    effect.set(RestoreEffect.UNCLEAR);
    if (!target.standbyAddresses().isEmpty()
        && pollingClock.pollUntil(ELECTION_TIMEOUT, this::requireNewDataOnActiveNode)) {
      return;
    }
    throw errors.selfSealedError();
  }
}
