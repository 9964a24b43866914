package vaultsnapshot.recovery.restore.send;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.HttpTransport;
import vaultsnapshot.core.vault.http.UnclearChangeException;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultException.Outcome;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollingClock;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.vault.RaftApi;
import vaultsnapshot.vault.SessionPinning;
import vaultsnapshot.vault.SystemApi;

/**
 * Replaces all data of a cluster with a snapshot. It never repeats an upload that a node may have
 * processed.
 */
public final class Restore {
  /**
   * How long to wait before reporting that the node is taking unusually long. OpenBao 2.7 needs up
   * to 23 s to apply even a small snapshot.
   */
  private static final Duration USUAL_DURATION = Duration.ofSeconds(30);

  private static final Duration COMPLETION_TIMEOUT = Duration.ofMinutes(10);

  static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long the cluster may keep serving its old data after accepting the snapshot, or keep
   * rejecting requests, before that counts as a failure. Normally, a node stops responding as soon
   * as it has accepted a snapshot.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

  /**
   * How long to wait for all nodes to seal themselves, so that they can be unsealed. A standby
   * seals itself only once it has received the snapshot too.
   */
  private static final Duration SEALING_TIMEOUT = Duration.ofSeconds(20);

  /** How long to wait for a node to become active. An election takes up to 15 s. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

  /**
   * How long one read of the marker after a refusal may take. It is over a minute, so that the read
   * can wait for a rate limit quota with that interval.
   */
  private static final Duration PROOF_TIMEOUT = Duration.ofSeconds(70);

  private static final String FULL_DISK = "a full disk ('no space left on device')";

  /**
   * The session that uploads the snapshot. In a pause, it is already pinned to the node that must
   * receive the snapshot.
   */
  private VaultSession uploadSession;

  private final VaultSession cluster;
  private final TargetCluster target;
  private final NetworkSpeed network;
  private final Consumer<RestoreStage> progress;
  private final PollingClock polling;
  private final NodeUnsealer unsealer;

  /**
   * A random marker that is written to the token's cubbyhole before the restore. The snapshot
   * doesn't contain it, so once it is gone, the snapshot has been applied.
   */
  private final String mark = UUID.randomUUID().toString();

  /**
   * What the restore has done to the cluster's data so far. Volatile, because it is also set by the
   * HTTP client's thread that reads the snapshot.
   */
  private volatile RestoreEffect effect = RestoreEffect.UNCHANGED;

  private boolean isMarkWritten;

  /**
   * Whether the last upload whose end was sent was refused, which the marker has yet to confirm.
   */
  private volatile boolean isRefusalUnconfirmed;

  private boolean sealedItself;

  /** When the active node began to respond only with errors. */
  private Optional<Instant> refusingSince = Optional.empty();

  /** The API address of the node that receives the snapshot, unless its listener redacts it. */
  private Optional<String> receiver = Optional.empty();

  /** The node that is active, as far as it is known. */
  private ActiveNode active;

  /** Prepares the restore and changes nothing. */
  public Restore(
      VaultSession cluster,
      TargetCluster target,
      NetworkSpeed network,
      Consumer<RestoreStage> progress,
      PollingClock polling) {
    this.uploadSession = cluster;
    this.cluster = SessionPinning.unpinned(cluster);
    this.network = network;
    this.target = target;
    this.progress = progress;
    this.polling = polling;
    this.unsealer = new NodeUnsealer(this.cluster, target);
    this.active = cluster.node();
  }

  /** Returns a session with the node that was most recently seen to be active. */
  public VaultSession session() {
    return cluster.withActiveNode(active);
  }

  /**
   * Returns what the restore has done to the cluster's data so far. You can call this after a
   * failure too.
   */
  public RestoreEffect effect() {
    return effect;
  }

  /** Returns whether the node sealed itself while it applied the snapshot. */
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
    return target.standbys().isEmpty()
        ? List.of()
        : target.addresses().stream().filter(node -> !unsealer.isKnownAsUnsealed(node)).toList();
  }

  /**
   * Sends the snapshot, and waits until the node has applied it or has sealed itself. Afterwards,
   * call {@link #unseal} or {@link #requireActiveNodeIfSelfSealed}.
   *
   * @param force whether to use {@code snapshot-force}, so that the node accepts a snapshot that
   *     its seal can't decrypt
   * @param beforeEnd a callback that runs on another thread before the last bytes are sent. If it
   *     fails, nothing is restored
   * @throws UnclearChangeException if the upload failed, but a node may have restored the snapshot
   */
  public void apply(Task<InputStream> snapshot, long sizeBytes, boolean force, IoRunnable beforeEnd)
      throws IOException, InterruptedException {
    // Don't wait for the marker after a forced restore into a Shamir node. That can leave the node
    // sealed, and then the marker can't be read.
    boolean needsMark = !(force && target.seal().isShamir());
    prepare(needsMark);
    try {
      sendToActiveNode(snapshot, sizeBytes, force, beforeEnd);
    } catch (IOException failure) {
      if (isRefusalUnconfirmed) {
        requireUnchanged(failure);
      }
      throw failure;
    }
    progress.accept(RestoreStage.APPLYING);
    awaitCompletion(needsMark);
  }

  /**
   * Repeats an upload that a standby has rejected. Sends nothing in between, or a round-robin load
   * balancer could pick the same standby each time.
   */
  private void sendToActiveNode(
      Task<InputStream> snapshot, long sizeBytes, boolean force, IoRunnable beforeEnd)
      throws IOException, InterruptedException {
    for (int attempt = 1; effect != RestoreEffect.ACCEPTED; attempt++) {
      Instant start = polling.clock().instant();
      try (InputStream archive = snapshot.run()) {
        send(archive, sizeBytes, force, beforeEnd);
      } catch (VaultException notRestored) {
        if (!mayReachStandby() || !StandbyRejection.explains(notRestored, elapsedSince(start))) {
          throw notRestored;
        }
        if (attempt == HttpTransport.TRIES_THROUGH_BALANCER) {
          throw new VaultException(
              "%s uploads failed, possibly because the load balancer routed them to standbys. Set VAULT_ADDR to the active node, and run the command again. The last error: %s"
                  .formatted(attempt, notRestored.getMessage()),
              notRestored);
        }
      }
    }
  }

  /**
   * Fails unless the active node still has the marker. A refusal alone proves nothing: a proxy that
   * loses Vault's response uploads again, and the restored cluster may refuse that second upload.
   */
  private void requireUnchanged(IOException refusal) throws IOException, InterruptedException {
    AtomicBoolean hasMark = new AtomicBoolean();
    boolean isRead =
        polling.pollUntil(
            START_TIMEOUT,
            () -> {
              VaultSession patient = cluster.withTimeout(PROOF_TIMEOUT);
              hasMark.set(
                  hasMarker(
                      patient.withActiveNode(patient.vault().findActiveNode(target.addresses()))));
              return true;
            });
    if (hasMark.get()) {
      effect = RestoreEffect.UNCHANGED;
    } else if (refusal instanceof VaultException failure) {
      // If the marker is gone, the refusal's own advice would mislead.
      String error =
          failure.messageWithoutAdvice().filter(_ -> isRead).orElse(Failures.message(failure));
      throw new UnclearChangeException(
          new VaultException(error, failure),
          "The snapshot may have been restored despite the error, because a proxy can upload it twice, and %s. Repeat the restore only if the cluster doesn't have the snapshot's data"
              .formatted(
                  isRead
                      ? "your token is no longer valid, or its cubbyhole was replaced. If the token has expired, log in again"
                      : "no active node has confirmed that it still has the old data"));
    }
  }

  /**
   * Returns whether the upload may reach a standby, because a load balancer routes each request
   * anew. This is only allowed with Vault, whose standbys reject the upload safely.
   */
  private boolean mayReachStandby() {
    return !SessionPinning.isPinned(uploadSession) && !target.standbys().isEmpty();
  }

  private Duration elapsedSince(Instant start) {
    return Duration.between(start, polling.clock().instant());
  }

  private void prepare(boolean needsMark) throws IOException, InterruptedException {
    progress.accept(RestoreStage.SENDING);
    uploadSession = ActiveNodeRoute.pinForRestore(uploadSession, target);
    uploadSession.vault().requireStillActive(cluster.node());
    receiver = readLeaderAddress();
    try {
      RaftApi.of(needsMark ? uploadSession : uploadSession.withTimeout(CHECK_TIMEOUT))
          .writeMarker(mark);
      isMarkWritten = true;
    } catch (VaultException failure) {
      // Unless it is needed, the marker only confirms a refusal, and a batch token can't write it.
      if (needsMark) {
        throw failure;
      }
    }
  }

  /**
   * Waits until the snapshot is applied. From outside, a deadlocked node looks like a busy one, so
   * the error sends the user to the node's log.
   */
  private void awaitCompletion(boolean needsMark) throws IOException, InterruptedException {
    Instant latestStart = polling.clock().instant().plus(START_TIMEOUT);
    Task<Boolean> finished = () -> hasFinished(needsMark, latestStart);
    if (polling.pollUntil(USUAL_DURATION, finished)) {
      return;
    }
    progress.accept(RestoreStage.STILL_APPLYING);
    if (!polling.pollUntil(COMPLETION_TIMEOUT.minus(USUAL_DURATION), finished)) {
      effect = RestoreEffect.UNCLEAR;
      throw new ExplainedException(
          "The node accepted the snapshot but didn't apply it within %s minutes. To find the cause in the node's log, see docs/outage/restore-hangs.md"
              .formatted(COMPLETION_TIMEOUT.toMinutes()));
    }
  }

  private void send(InputStream snapshot, long sizeBytes, boolean force, IoRunnable beforeEnd)
      throws IOException, InterruptedException {
    Instant start = polling.clock().instant();
    AtomicBoolean isEndWithheld = new AtomicBoolean();
    IoRunnable awaitDelivery =
        () -> polling.sleeper().sleep(network.backlogAfter(elapsedSince(start)));
    InputStream archive =
        mayReachStandby()
            ? StandbyRejection.probeConnectionBeforeEnd(
                snapshot, sizeBytes, awaitDelivery, polling.sleeper())
            : snapshot;
    IoRunnable onceDelivered =
        () -> {
          // Wait until the bytes sent so far have left the network buffers. Otherwise, the end of
          // the archive would arrive long after the checks in beforeEnd.
          awaitDelivery.run();
          try {
            beforeEnd.run();
          } catch (IOException refused) {
            isEndWithheld.set(true);
            throw refused;
          }
        };
    InputStream tracked =
        new ProgressInputStream(
            new HeldBackEnd(archive, sizeBytes, onceDelivered),
            sentBytes -> {
              if (sentBytes > sizeBytes - RaftApi.END_BYTES) {
                effect = RestoreEffect.UNCLEAR;
                isRefusalUnconfirmed = false;
              }
            });
    try {
      if (isMarkWritten) {
        RaftApi.of(uploadSession).restoreAfterMarker(tracked, sizeBytes, force);
      } else {
        RaftApi.of(uploadSession).restore(tracked, sizeBytes, force);
      }
      effect = RestoreEffect.ACCEPTED;
    } catch (IOException failure) {
      if (failure instanceof VaultException vault && vault.outcome() != Outcome.UNKNOWN) {
        isRefusalUnconfirmed = isMarkWritten && effect == RestoreEffect.UNCLEAR;
        effect = isRefusalUnconfirmed ? RestoreEffect.UNCLEAR : RestoreEffect.UNCHANGED;
      }
      boolean isCutOff = failure instanceof VaultException.CutOff;
      if (target.isOpenBao()
          && effect == RestoreEffect.UNCHANGED
          && (isCutOff || isEndWithheld.get())) {
        RestoreToken.requireNoControlGroup(uploadSession.withTimeout(CHECK_TIMEOUT), force);
      }
      throw failure;
    }
  }

  /**
   * Returns whether the snapshot has been applied, or the receiving node has sealed itself. It also
   * checks whichever node is active now, because the receiving node can fail and another one take
   * over.
   */
  private boolean hasFinished(boolean needsMark, Instant latestStart)
      throws IOException, InterruptedException {
    boolean late = polling.clock().instant().isAfter(latestStart);
    try {
      boolean replaced =
          needsMark && !isSealed(cluster.node().address()) && !hasMarker(shortTimeoutSession());
      // Check the seal status again, because the node can seal itself while the request for the
      // marker is pending.
      sealedItself = isSealed(cluster.node().address());
      if (replaced && !sealedItself) {
        effect = RestoreEffect.APPLIED;
      }
      if (sealedItself || replaced || !needsMark) {
        return sealedItself || replaced;
      }
    } catch (VaultException silent) {
      if (!needsMark) {
        throw silent;
      }
    }
    return pollActiveNodeForNewData(late);
  }

  /**
   * Returns whether the active node serves the snapshot's data. False means that the node that
   * received the snapshot may not have begun to apply it yet.
   *
   * @param late whether the node should have begun by now, so that old data means a failure
   * @throws VaultException if no node is active now
   * @throws ExplainedException if the cluster keeps its old data
   */
  private boolean pollActiveNodeForNewData(boolean late) throws IOException, InterruptedException {
    // Find the active node again. Behind a load balancer, the previous response may have come from
    // a standby.
    active = shortTimeoutSession().vault().findActiveNode(target.addresses());
    if (!activeNodeIsMarked()) {
      effect = RestoreEffect.APPLIED;
      return true;
    }
    Optional<String> other =
        readLeaderAddress().filter(now -> receiver.isPresent() && !now.equals(receiver.get()));
    if (other.isPresent()) {
      effect = RestoreEffect.UNCHANGED;
      throw new ExplainedException(
          "%s failed before it replicated the snapshot. %s The cluster still has its old data, and %s is active now.%s"
              .formatted(
                  target.address(),
                  logAdvice(FULL_DISK),
                  Printable.escapeLine(other.get()),
                  catchUpAdvice()));
    }
    // Once the node has had time to begin, old data means a failure even if the node was never seen
    // sealed. With auto-unseal, a node that fails can be active again before any check notices.
    if (late) {
      effect = sealedItself ? RestoreEffect.UNCHANGED : RestoreEffect.UNCLEAR;
      throw new ExplainedException(
          "%s accepted the snapshot, but the cluster is still serving its old data. %s%s"
              .formatted(target.address(), logAdvice(FULL_DISK), catchUpAdvice()));
    }
    return false;
  }

  /**
   * Returns what to look for in the node's log. From outside, a node that was killed after a
   * deadlock looks like one that failed on its own.
   */
  private String logAdvice(String otherCauses) {
    return target.isOpenBao()
        ? "Find the cause in the node's log, such as %s, and fix it.".formatted(otherCauses)
        : "If the node's log has 'stopping raft active node' with no 'applying snapshot' after it, Vault deadlocked: see docs/outage/restore-hangs.md. Otherwise, fix the error in that log, such as %s."
            .formatted(otherCauses);
  }

  /**
   * Returns how to check a leader that failed in a restore. If it applied a snapshot that the
   * others never got, it rejects the new leader's log, although {@code sys/health} reports a
   * standby.
   */
  private String catchUpAdvice() {
    return target.standbys().isEmpty()
        ? ""
        : "\nThe failed node may have applied the snapshot on its own. It then looks like a healthy standby, but doesn't catch up%s. Keep clients away from it, restart and unseal it, and run '%s status' against it and the active node. If its 'Raft Applied Index' doesn't follow the active node's within a minute, replace it: see docs/outage/node-lost.md. Then run this command again."
            .formatted(
                target.isOpenBao() ? ", and serves outdated secrets" : "", target.cliProgram());
  }

  /** Returns the active node's own API address, which identifies it even behind a load balancer. */
  private Optional<String> readLeaderAddress() throws VaultException, InterruptedException {
    return SystemApi.of(shortTimeoutSession().vault()).readLeaderAddress(active.address());
  }

  /**
   * Returns whether the active node still has the cubbyhole marker from before the restore.
   * Persistent errors end the wait: a node whose audit device fails is active, but rejects every
   * request.
   */
  private boolean activeNodeIsMarked() throws IOException, InterruptedException {
    try {
      return hasMarker(shortTimeoutSession().withActiveNode(active));
    } catch (VaultException failure) {
      if (failure.getCause() != null) {
        // The connection failed, as it does while a node applies the snapshot.
        throw failure;
      }
      Instant now = polling.clock().instant();
      refusingSince = refusingSince.or(() -> Optional.of(now));
      if (now.isBefore(refusingSince.orElseThrow().plus(START_TIMEOUT))) {
        throw failure;
      }
      effect = RestoreEffect.UNCLEAR;
      throw new ExplainedException(
          ("The node is active, but rejects requests: %s. This happens when Vault can't"
                  + " write to any audit device, for example because the log collector is down. Fix"
                  + " the audit device, then check whether the cluster has the snapshot's data.")
              .formatted(failure.getMessage()),
          failure);
    }
  }

  /**
   * Returns whether a node still has the cubbyhole marker. The response must come from the active
   * node, because a lagging OpenBao standby may never have had the marker. The restore invalidates
   * the session's pin to the active node, so this pins it again.
   */
  private boolean hasMarker(VaultSession session) throws VaultException, InterruptedException {
    return RaftApi.of(
            SessionPinning.isPinned(uploadSession) ? SessionPinning.pinned(session) : session)
        .hasMarker(mark);
  }

  private boolean isSealed(URI node) throws VaultException, InterruptedException {
    return SystemApi.of(shortTimeoutSession().vault()).isSealed(node);
  }

  /**
   * Returns a session with a short timeout for one poll, because nodes don't respond while they
   * apply the snapshot.
   */
  private VaultSession shortTimeoutSession() {
    return cluster.withTimeout(CHECK_TIMEOUT);
  }

  /**
   * If the nodes have sealed themselves, unseals them with the cluster's own keys, and checks that
   * they have the restored data.
   *
   * @param keys the cluster's unseal keys; empty if the user didn't enter them
   */
  public void unseal(List<byte[]> keys) throws IOException, InterruptedException {
    if (!sealedItself || !target.seal().isShamir() || keys.isEmpty()) {
      requireActiveNodeIfSelfSealed();
      return;
    }
    polling.pollUntil(SEALING_TIMEOUT, () -> unsealer.unsealNodes(keys));
    if (!polling.pollUntil(
        ELECTION_TIMEOUT,
        () -> {
          // Keep unsealing while waiting: a busy standby seals itself late, and without it there
          // may be no quorum.
          unsealer.unsealNodes(keys);
          return pollActiveNodeForNewData(true);
        })) {
      throw new ExplainedException(
          "%s accepted the snapshot, but no node is active yet. Once its log shows that the snapshot is applied, restart the nodes, and unseal them with the unseal keys that this cluster had before the restore. If that doesn't help, check their logs for the cause, such as an audit device that can't write its file."
              .formatted(target.address()));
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
    effect = RestoreEffect.UNCLEAR;
    if (!target.standbys().isEmpty()
        && polling.pollUntil(ELECTION_TIMEOUT, () -> pollActiveNodeForNewData(true))) {
      return;
    }
    String advice = logAdvice("a failed audit device, lost leadership, or " + FULL_DISK);
    // With Shamir, a node can't reload a keyring that its own keys don't decrypt, and seals itself.
    throw new ExplainedException(
        target.seal().isShamir()
            ? "%s is sealed after accepting the snapshot, and no other node is active. That is expected if the encryption key was rotated after an earlier restore. Unseal each node with the cluster's unseal keys, and check whether the cluster has the snapshot's data:\n  %s operator unseal -address=%s\nIf a node doesn't stay unsealed, the restore may have failed. %s"
                .formatted(
                    target.address(),
                    target.cliProgram(),
                    Printable.shellWord(target.addressForCommands().toString()),
                    advice)
            : "%s is sealed after accepting the snapshot, and no other node is active. %s Then restart and unseal all nodes, and check whether the cluster has the snapshot's data."
                .formatted(target.address(), advice));
  }
}
