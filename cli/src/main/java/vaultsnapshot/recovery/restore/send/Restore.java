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
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.vault.NodeApi;
import vaultsnapshot.vault.SessionPinning;
import vaultsnapshot.vault.UnclearChangeException;

/**
 * Replaces all data of a cluster with a snapshot. It never repeats an upload that a node may have
 * processed.
 *
 * <p>{@link RestoreUpload} sends the snapshot, and this class then polls until it is applied. Each
 * {@code poll…} method is one try, returns true once the wait is over, and records what it sees in
 * {@link #effect} and {@link #nodeSealedItself}. If it throws a {@code VaultException}, the polling
 * goes on, because nodes don't respond during a restore. Any other exception ends the restore.
 */
public final class Restore {
  /** A longer wait is reported. OpenBao 2.7 needs up to 23 s to apply even a small snapshot. */
  private static final Duration USUAL_DURATION = Duration.ofSeconds(30);

  private static final Duration COMPLETION_TIMEOUT = Duration.ofMinutes(10);

  static final Duration SHORT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long the cluster may keep serving its old data after accepting the snapshot, or keep
   * rejecting requests, before that counts as a failure. Normally, a node stops responding as soon
   * as it has accepted a snapshot.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(20);

  /** How long all nodes get to seal themselves. A standby must first receive the snapshot. */
  private static final Duration SEALING_TIMEOUT = Duration.ofSeconds(20);

  /** How long to wait for a node to become active. An election takes up to 15 s. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

  /** The caller's session. In a pause, it is pinned to the node that must receive the snapshot. */
  private final VaultSession callerSession;

  /** The caller's session without its pin, so that it can also reach a newly active node. */
  private final VaultSession receiverSession;

  private final TargetCluster target;
  private final NetworkSpeed networkSpeed;
  private final Consumer<RestoreStage> progress;
  private final PollTimer timer;
  private final NodeUnsealer unsealer;
  private final RestoreErrors errors;

  /** The restore has worked once this is gone from the cluster. */
  private final OldDataMarker marker = new OldDataMarker();

  /** What the restore has done to the cluster's data so far. The upload sets it first. */
  private final AtomicReference<RestoreEffect> effect =
      new AtomicReference<>(RestoreEffect.UNCHANGED);

  private boolean nodeSealedItself;

  /** When the active node first responded with an error. A later success doesn't reset it. */
  private Optional<Instant> refusingSince = Optional.empty();

  /** The API address of the node that receives the snapshot, unless its listener redacts it. */
  private Optional<String> receiverAddress = Optional.empty();

  private ActiveNode activeNode;

  public Restore(
      VaultSession callerSession,
      TargetCluster target,
      NetworkSpeed networkSpeed,
      Consumer<RestoreStage> progress,
      PollTimer timer) {
    this.callerSession = callerSession;
    this.receiverSession = SessionPinning.unpinned(callerSession);
    this.networkSpeed = networkSpeed;
    this.target = target;
    this.progress = progress;
    this.timer = timer;
    this.unsealer = new NodeUnsealer(receiverSession, target);
    this.errors = new RestoreErrors(target);
    this.activeNode = callerSession.node();
  }

  public VaultSession activeNodeSession() {
    return receiverSession.withNode(activeNode);
  }

  /** You can call this after a failure too. */
  public RestoreEffect effect() {
    return effect.get();
  }

  public boolean nodeSealedItself() {
    return nodeSealedItself;
  }

  /**
   * Returns the nodes to restart, because OpenBao's standbys keep using the old policies and
   * mounts. A node that was unsealed has already reloaded them. The active node comes last, as in
   * {@link TargetCluster#addresses}: restarted standbys use the restored keys for cluster traffic,
   * and can't reach a node that has the previous keys.
   *
   * @param mayReplaceRaftTlsKeys whether the snapshot may have other keys for cluster traffic. Then
   *     even a single node needs a restart: it can keep its old keys, but gives joining nodes the
   *     restored ones
   */
  public List<URI> nodesToRestart(boolean mayReplaceRaftTlsKeys) {
    return target.standbyAddresses().isEmpty() && !mayReplaceRaftTlsKeys
        ? List.of()
        : target.addresses().stream().filter(node -> !unsealer.hasUnsealed(node)).toList();
  }

  /**
   * Sends the snapshot, and waits until the node has applied it or has sealed itself. The restore
   * has succeeded only once {@link #unsealIfSealed} or {@link #requireRestoredIfNodeSealed}
   * returns.
   *
   * @param force whether to use {@code snapshot-force}, so that the node accepts a snapshot that
   *     its seal can't decrypt
   * @param beforeLastBytes a callback that runs on another thread before the last bytes are sent.
   *     If it fails, nothing is restored
   * @throws UnclearChangeException if the upload failed, but a node may have restored the snapshot
   */
  public void sendAndWait(
      IoSupplier<InputStream> archiveOpener,
      long sizeBytes,
      boolean force,
      IoRunnable beforeLastBytes)
      throws IOException, InterruptedException {
    progress.accept(RestoreStage.SENDING);
    VaultSession uploadSession = ActiveNodeRoute.pinForRestore(callerSession, target);
    uploadSession.client().recheckActiveNode(receiverSession.node());
    receiverAddress = readLeaderAddress();

    // A forced restore can leave a Shamir node sealed, and then the marker can't be read. So wait
    // for the seal instead, and use the marker only to confirm a refusal.
    boolean waitsForSeal = force && target.seal().isShamir();
    if (waitsForSeal) {
      marker.tryToWrite(uploadSession);
    } else {
      marker.write(uploadSession);
    }

    new RestoreUpload(uploadSession, target, networkSpeed, timer, marker, effect)
        .run(receiverSession, archiveOpener, sizeBytes, force, beforeLastBytes);

    progress.accept(RestoreStage.APPLYING);
    if (waitsForSeal) {
      awaitCompletion(this::pollSealed);
    } else {
      awaitApplied();
    }
  }

  /** Waits for the node. After Ctrl-C, this resumes a {@link #sendAndWait} that isn't forced. */
  public void awaitApplied() throws IOException, InterruptedException {
    Instant startDeadline = timer.clock().instant().plus(GRACE_PERIOD);
    awaitCompletion(() -> pollMarkerAndSeal(startDeadline));
  }

  /** A deadlocked node looks like a busy one, so the error sends the user to the node's log. */
  private void awaitCompletion(IoSupplier<Boolean> hasFinished)
      throws IOException, InterruptedException {
    if (timer.pollUntil(USUAL_DURATION, hasFinished)) {
      return;
    }
    progress.accept(RestoreStage.STILL_APPLYING);
    if (!timer.pollUntil(COMPLETION_TIMEOUT.minus(USUAL_DURATION), hasFinished)) {
      effect.set(RestoreEffect.UNCLEAR);
      throw errors.applyTimeoutError(COMPLETION_TIMEOUT);
    }
  }

  private boolean pollSealed() throws IOException, InterruptedException {
    nodeSealedItself = isSealed(receiverSession.node().address());
    return nodeSealedItself;
  }

  /**
   * Polls whether the snapshot has been applied, or the receiving node has sealed itself. It also
   * checks the active node, because another one takes over if the receiving node fails.
   *
   * @param startDeadline the time from which the cluster's old data means a failure
   */
  private boolean pollMarkerAndSeal(Instant startDeadline)
      throws IOException, InterruptedException {
    boolean isOverdue = timer.clock().instant().isAfter(startDeadline);
    try {
      boolean isMarkerGone =
          !isSealed(receiverSession.node().address()) && !marker.existsOn(shortTimeoutSession());
      // Check the seal again, because the node can seal itself while the marker is being read.
      if (pollSealed()) {
        return true;
      }
      if (isMarkerGone) {
        effect.set(RestoreEffect.APPLIED);
        return true;
      }
    } catch (VaultException unavailable) {
      // The receiving node is busy or has failed, so ask the active one.
    }
    return isOverdue ? pollRestoredOrFail() : pollRestored();
  }

  /**
   * Polls whether the active node serves the snapshot's data. False means that the node that
   * received the snapshot may not have begun to apply it yet.
   *
   * @throws VaultException if no node is active now
   * @throws ExplainedException if another node has taken over with the old data
   */
  private boolean pollRestored() throws IOException, InterruptedException {
    // Find the active node again: behind a load balancer, a standby may have responded last time.
    activeNode = shortTimeoutSession().client().findActiveNode(target.addresses());
    if (!activeNodeHasMarker()) {
      effect.set(RestoreEffect.APPLIED);
      return true;
    }
    Optional<String> leader = readLeaderAddress();
    boolean hasNewLeader =
        leader.isPresent() && receiverAddress.isPresent() && !leader.equals(receiverAddress);
    if (hasNewLeader) {
      effect.set(RestoreEffect.UNCHANGED);
      throw errors.notReplicatedError(leader.get());
    }
    return false;
  }

  /**
   * Polls like {@link #pollRestored}, once the node has had time to begin. Old data then means a
   * failure even if the node was never seen sealed: with auto-unseal, a node that fails can be
   * active again before any check notices.
   */
  private boolean pollRestoredOrFail() throws IOException, InterruptedException {
    if (pollRestored()) {
      return true;
    }
    // A node that sealed itself has finished trying. Any other may still apply the snapshot.
    effect.set(nodeSealedItself ? RestoreEffect.UNCHANGED : RestoreEffect.UNCLEAR);
    throw errors.stillServesOldDataError();
  }

  /** Returns the active node's own API address, which identifies it even behind a load balancer. */
  private Optional<String> readLeaderAddress() throws VaultException, InterruptedException {
    return NodeApi.of(shortTimeoutSession().client()).readLeaderAddress(activeNode.address());
  }

  /** Persistent errors end the wait: with a failed audit device, a node rejects every request. */
  private boolean activeNodeHasMarker() throws IOException, InterruptedException {
    try {
      return marker.existsOn(shortTimeoutSession().withNode(activeNode));
    } catch (VaultException failure) {
      boolean hasConnectionFailed = failure.getCause() != null;
      if (hasConnectionFailed) {
        // That is normal while a node applies the snapshot.
        throw failure;
      }
      Instant now = timer.clock().instant();
      refusingSince = refusingSince.or(() -> Optional.of(now));
      if (now.isBefore(refusingSince.orElseThrow().plus(GRACE_PERIOD))) {
        throw failure;
      }
      effect.set(RestoreEffect.UNCLEAR);
      throw errors.rejectsRequestsError(failure);
    }
  }

  private boolean isSealed(URI node) throws VaultException, InterruptedException {
    return NodeApi.of(shortTimeoutSession().client()).isSealed(node);
  }

  /** Nodes don't respond while they apply the snapshot, so a poll needs a short timeout. */
  private VaultSession shortTimeoutSession() {
    return receiverSession.withTimeout(SHORT_TIMEOUT);
  }

  /**
   * If the nodes have sealed themselves, unseals them with the cluster's own keys, and checks that
   * they have the restored data.
   *
   * @param keys the cluster's unseal keys; empty if the user didn't enter them
   */
  public void unsealIfSealed(List<byte[]> keys) throws IOException, InterruptedException {
    if (!nodeSealedItself || !target.seal().isShamir() || keys.isEmpty()) {
      requireRestoredIfNodeSealed();
      return;
    }
    timer.pollUntil(SEALING_TIMEOUT, () -> unsealer.unsealNodes(keys));
    IoSupplier<Boolean> hasNewData =
        () -> {
          // Keep unsealing while waiting: a busy standby seals itself late, and without it there
          // may be no quorum.
          unsealer.unsealNodes(keys);
          return pollRestoredOrFail();
        };
    if (!timer.pollUntil(ELECTION_TIMEOUT, hasNewData)) {
      throw errors.noActiveNodeError();
    }
  }

  /**
   * Fails if the receiving node has sealed itself, unless another node becomes active with the
   * snapshot's data. A sealed node doesn't show whether the restore worked: it seals itself if its
   * disk is full, and also if it has the restored data but can't open an audit device.
   */
  public void requireRestoredIfNodeSealed() throws IOException, InterruptedException {
    if (!nodeSealedItself) {
      return;
    }
    effect.set(RestoreEffect.UNCLEAR);
    if (!target.standbyAddresses().isEmpty()
        && timer.pollUntil(ELECTION_TIMEOUT, this::pollRestoredOrFail)) {
      return;
    }
    throw errors.nodeSealedError();
  }
}
