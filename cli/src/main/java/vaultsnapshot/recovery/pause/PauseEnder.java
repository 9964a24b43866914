package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.cluster.UploadWatch;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.vault.LogicalApi;

/**
 * Ends a run's own pause, and keeps retrying after Ctrl-C, a lost connection, an election or a 403.
 * It leaves the pause in place while the node is still receiving the snapshot.
 *
 * @param session a session whose requests can reach any node, because another may be active by now
 */
record PauseEnder(
    VaultSession session,
    TargetCluster target,
    PauseListener listener,
    PollTimer timer,
    DeferredInterrupt interrupt) {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /**
   * Returns whether the clients are still paused.
   *
   * @param blockingQuota the API path of the quota to delete by hand, if the clients were blocked
   * @param failure what has stopped the restore, if anything
   */
  PauseState end(
      ClientPause pause,
      Optional<String> blockingQuota,
      RestoreEffect effect,
      Optional<Exception> failure) {
    listener.onStage(
        interrupt.hasOccurred()
            ? RestoreStage.ENDING_PAUSE_BEFORE_EXIT
            : RestoreStage.ENDING_PAUSE);
    try {
      return interrupt.complete(
          DeferredInterrupt.Step.END_PAUSE,
          () -> listener.onStage(RestoreStage.ENDING_PAUSE_BEFORE_EXIT),
          () -> {
            boolean mayBePending =
                effect != RestoreEffect.UNCHANGED && effect != RestoreEffect.APPLIED;
            if (mayBePending && isStillUploadingAfterWait()) {
              return PauseState.UNKNOWN;
            }
            return endWithRetries(pause, blockingQuota, failure);
          });
    } catch (IOException | InterruptedException outOfTime) {
      return PauseState.UNKNOWN;
    }
  }

  /** A restore that begins after the pause would erase the writes of the clients. */
  private boolean isStillUploadingAfterWait() throws InterruptedException {
    UploadWatch.Status status =
        new UploadWatch(session, timer)
            .awaitQuiet(() -> listener.onStage(RestoreStage.WAITING_FOR_UPLOAD));
    if (status == UploadWatch.Status.UNKNOWN) {
      // The node may have received the snapshot, so give it time to begin the restore.
      timer.sleeper().sleep(UploadWatch.QUIET_TIME);
    }
    return status == UploadWatch.Status.UPLOADING;
  }

  private PauseState endWithRetries(
      ClientPause pause, Optional<String> blockingQuota, Optional<Exception> failure)
      throws InterruptedException {
    Instant deadline = timer.clock().instant().plus(TIMEOUT);
    boolean hasReportedFailure = false;
    boolean wasDenied = false;
    PauseState state = PauseState.UNKNOWN;
    do {
      try {
        List<VaultException> refusals = new ArrayList<>();
        state = endOnce(pause, refusals::add);
        // Only a 403 is worth waiting for, because an administrator can lift it.
        refusals.removeIf(refusal -> !(refusal instanceof VaultException.PermissionDenied));
        if (refusals.isEmpty()) {
          return state;
        }
        throw refusals.getFirst(); // It is reported and retried below, like any other failure.
      } catch (IOException reason) {
        // A 403 needs an administrator, so report it even after another failure.
        boolean isDenied = reason instanceof VaultException.PermissionDenied;
        if (!hasReportedFailure || (isDenied && !wasDenied)) {
          listener.onCannotEndPauseYet(
              hasReportedFailure ? Optional.empty() : failure, reason, blockingQuota);
        }
        hasReportedFailure = true;
        wasDenied |= isDenied;
      }
      timer.sleeper().sleep(RETRY_DELAY);
    } while (timer.clock().instant().isBefore(deadline)
        && !interrupt.hasRunOutOfTime(DeferredInterrupt.Step.END_PAUSE));
    return state;
  }

  private PauseState endOnce(ClientPause pause, Consumer<VaultException> onRefusal)
      throws IOException, InterruptedException {
    // The pause exempts these requests, but if somebody has cleared the exempt paths, the cluster's
    // own quotas can refuse them.
    VaultSession patient = session.withRateLimitWait(RateLimitWait.upTo(RESPONSE_TIMEOUT));
    // Without standbys, every connection leads to the active node.
    int connections =
        target.standbyAddresses().isEmpty() ? LogicalApi.of(session, "").parallelism() : 1;
    return ActiveNodeRoute.runDespiteGateway(
        patient,
        target.addresses(),
        SEARCH_TIMEOUT,
        active ->
            pause.end(
                LogicalApi.of(active, "").withTimeout(RESPONSE_TIMEOUT), connections, onRefusal));
  }
}
