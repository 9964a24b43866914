package vaultsnapshot.recovery.restore.send;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.HttpTransport;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultException.Outcome;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.vault.RaftApi;
import vaultsnapshot.vault.SessionPinning;
import vaultsnapshot.vault.UnclearChangeException;

/**
 * Uploads a snapshot to the active node, and finds out whether a failed upload changed anything.
 *
 * <p>A node can't restore an archive without its end. So the effect is {@code UNCHANGED} until the
 * end is sent, {@code UNCLEAR} from then on, and {@code ACCEPTED} after the node's response. A
 * refusal makes it {@code UNCHANGED} again. If a {@link OldDataMarker} was written, that happens
 * only once the active node proves to still have the marker.
 */
final class RestoreUpload {
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(20);

  /** This is over a minute, so that a read can wait for a rate limit quota with that interval. */
  private static final Duration MARKER_READ_TIMEOUT = Duration.ofSeconds(70);

  private final VaultSession uploadSession;
  private final TargetCluster target;
  private final NetworkSpeed networkSpeed;
  private final PollTimer timer;
  private final OldDataMarker marker;

  /** Also set by the HTTP client's thread, which reads the snapshot. */
  private final AtomicReference<RestoreEffect> effect;

  /** Whether an upload was refused after its end was sent, and the marker is yet to be read. */
  private volatile boolean isRefusalUnconfirmed;

  RestoreUpload(
      VaultSession uploadSession,
      TargetCluster target,
      NetworkSpeed networkSpeed,
      PollTimer timer,
      OldDataMarker marker,
      AtomicReference<RestoreEffect> effect) {
    this.uploadSession = uploadSession;
    this.target = target;
    this.networkSpeed = networkSpeed;
    this.timer = timer;
    this.marker = marker;
    this.effect = effect;
  }

  /**
   * Returns once a node has accepted the snapshot. Each attempt runs {@code beforeLastBytes}, which
   * can fail it while nothing is restored yet. After a refusal, the unpinned session reads the
   * marker, because another node may be active by then.
   */
  void run(
      VaultSession unpinnedSession,
      IoSupplier<InputStream> snapshot,
      long sizeBytes,
      boolean force,
      IoRunnable beforeLastBytes)
      throws IOException, InterruptedException {
    try {
      sendToActiveNode(snapshot, sizeBytes, force, beforeLastBytes);
    } catch (IOException failure) {
      if (isRefusalUnconfirmed) {
        confirmRefusal(unpinnedSession, failure);
      }
      throw failure;
    }
  }

  /**
   * Repeats an upload that a standby has rejected. Sends nothing in between, or a round-robin load
   * balancer could pick the same standby each time.
   */
  private void sendToActiveNode(
      IoSupplier<InputStream> snapshot, long sizeBytes, boolean force, IoRunnable beforeLastBytes)
      throws IOException, InterruptedException {
    for (int attempt = 1; effect.get() != RestoreEffect.ACCEPTED; attempt++) {
      Instant start = timer.clock().instant();
      try (InputStream archive = snapshot.get()) {
        sendOnce(archive, sizeBytes, force, beforeLastBytes);
      } catch (VaultException failure) {
        if (!mayReachStandby() || !StandbyRejection.mayHaveCaused(failure, elapsedSince(start))) {
          throw failure;
        }
        if (attempt == HttpTransport.MAX_BALANCER_TRIES) {
          throw new VaultException(
              "%s uploads failed, possibly because the load balancer routed them to standbys. Set VAULT_ADDR to the active node, and run the command again. The last error: %s"
                  .formatted(attempt, failure.getMessage()),
              failure);
        }
      }
    }
  }

  private void sendOnce(
      InputStream snapshot, long sizeBytes, boolean force, IoRunnable beforeLastBytes)
      throws IOException, InterruptedException {
    AtomicBoolean hasCheckFailed = new AtomicBoolean();
    IoRunnable trackedCheck =
        () -> {
          try {
            beforeLastBytes.run();
          } catch (IOException refused) {
            hasCheckFailed.set(true);
            throw refused;
          }
        };
    // Tracking must be outermost, so that an end that is still held back doesn't count as sent.
    InputStream archive =
        markUnclearAtEnd(holdBackEnd(snapshot, sizeBytes, trackedCheck), sizeBytes);

    try {
      if (marker.isWritten()) {
        RaftApi.of(uploadSession).restoreAfterMarker(archive, sizeBytes, force);
      } else {
        RaftApi.of(uploadSession).restore(archive, sizeBytes, force);
      }
      effect.set(RestoreEffect.ACCEPTED);
    } catch (IOException failure) {
      if (failure instanceof VaultException vaultFailure
          && vaultFailure.outcome() != Outcome.UNKNOWN) {
        recordRefusal();
      }
      // An OpenBao control group responds before it reads the archive. That cuts the upload off, or
      // makes a pause withhold the end, and either error would hide the real cause.
      boolean wasAborted = failure instanceof VaultException.CutOff || hasCheckFailed.get();
      if (target.isOpenBao() && effect.get() == RestoreEffect.UNCHANGED && wasAborted) {
        RestoreTokenCheck.diagnoseControlGroup(
            uploadSession.withTimeout(Restore.SHORT_TIMEOUT), force);
      }
      throw failure;
    }
  }

  private InputStream holdBackEnd(InputStream snapshot, long sizeBytes, IoRunnable check) {
    Instant start = timer.clock().instant();
    IoRunnable awaitDelivery =
        () -> timer.sleeper().sleep(networkSpeed.bufferDrainTime(elapsedSince(start)));
    // The probes notice that a standby has closed the connection, before the end is sent.
    InputStream archive =
        mayReachStandby()
            ? StandbyRejection.withConnectionProbes(
                snapshot, sizeBytes, awaitDelivery, timer.sleeper())
            : snapshot;
    return new DelayedEndStream(
        archive,
        sizeBytes,
        () -> {
          // Wait until the bytes sent so far have left the network buffers. Otherwise, the end of
          // the archive would arrive long after the check.
          awaitDelivery.run();
          check.run();
        });
  }

  private InputStream markUnclearAtEnd(InputStream archive, long sizeBytes) {
    return new ProgressInputStream(
        archive,
        sentBytes -> {
          if (sentBytes > sizeBytes - RaftApi.ARCHIVE_END_BYTES) {
            effect.set(RestoreEffect.UNCLEAR);
            isRefusalUnconfirmed = false;
          }
        });
  }

  private void recordRefusal() {
    boolean hasSentEnd = effect.get() == RestoreEffect.UNCLEAR;
    isRefusalUnconfirmed = marker.isWritten() && hasSentEnd;
    effect.set(isRefusalUnconfirmed ? RestoreEffect.UNCLEAR : RestoreEffect.UNCHANGED);
  }

  /**
   * Makes the effect {@code UNCHANGED} if the active node still has the marker. A refusal alone
   * proves nothing: a proxy that loses Vault's response uploads again, and the restored cluster may
   * refuse that second upload.
   *
   * @throws UnclearChangeException in place of an error from Vault that the marker doesn't confirm.
   *     The caller throws any other error as it is
   */
  private void confirmRefusal(VaultSession unpinnedSession, IOException refusal)
      throws IOException, InterruptedException {
    // The poll retries after a VaultException, and ends with the first read that succeeds.
    AtomicBoolean hasMarker = new AtomicBoolean();
    boolean wasMarkerRead =
        timer.pollUntil(
            CONFIRMATION_TIMEOUT,
            () -> {
              VaultSession session = unpinnedSession.withTimeout(MARKER_READ_TIMEOUT);
              ActiveNode activeNode = session.client().findActiveNode(target.addresses());
              hasMarker.set(marker.existsOn(session.withNode(activeNode)));
              return true;
            });
    if (hasMarker.get()) {
      effect.set(RestoreEffect.UNCHANGED);
    } else if (refusal instanceof VaultException failure) {
      throw wasMarkerRead ? markerGoneError(failure) : markerUnreadableError(failure);
    }
  }

  private static UnclearChangeException markerGoneError(VaultException refusal) {
    // The refusal's own advice would mislead.
    String message = refusal.messageWithoutAdvice().orElse(Failures.message(refusal));
    return mayBeRestoredError(
        new VaultException(message, refusal),
        "your token is no longer valid, or its cubbyhole was replaced. If the token has expired, log in again");
  }

  private static UnclearChangeException markerUnreadableError(VaultException refusal) {
    return mayBeRestoredError(
        new VaultException(Failures.message(refusal), refusal),
        "no active node has confirmed that it still has the old data");
  }

  private static UnclearChangeException mayBeRestoredError(VaultException refusal, String reason) {
    return new UnclearChangeException(
        refusal,
        "The snapshot may have been restored despite the error, because a proxy can upload it twice, and %s. Repeat the restore only if the cluster doesn't have the snapshot's data"
            .formatted(reason));
  }

  /**
   * A load balancer may pick a standby. The CLI allows that only for Vault, whose standbys reject
   * the upload safely.
   */
  private boolean mayReachStandby() {
    return !SessionPinning.isPinned(uploadSession) && !target.standbyAddresses().isEmpty();
  }

  private Duration elapsedSince(Instant start) {
    return Duration.between(start, timer.clock().instant());
  }
}
