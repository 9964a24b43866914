package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.files.DiskSync;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.InFlightRequests;
import vaultsnapshot.recovery.cluster.MetricsInterval;
import vaultsnapshot.recovery.cluster.PauseState;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.ServerClock;
import vaultsnapshot.recovery.restore.send.AutopilotTickGuard;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.SessionPinning;
import vaultsnapshot.vault.SnapshotApi;

/**
 * Pauses the clients, takes a snapshot, adds the lost data to it, and restores it.
 *
 * <p>The restore undoes all writes since the snapshot, and the pause doesn't stop every write. But
 * Vault ignores an uploaded snapshot until the checksums at its end arrive. So those last bytes are
 * sent only if no request is running, and the cluster has written nothing but lease expiries. See
 * {@link LateWriteCheck}. {@link UploadWatch} reports the writes that come even later.
 */
public final class PausedRestore {
  /** How long a node may take to begin an uploaded restore, or to respond in the leader search. */
  private static final Duration MAX_NODE_REACTION_TIME = Duration.ofSeconds(5);

  /** The upload, the check for late writes and the polling of metrics run at the same time. */
  private static final int PREOPENED_CONNECTIONS = 3;

  /** Extra disk space for the data written since planning, and for the recovered data. */
  private static final long SPARE_BYTES = 32L << 20;

  private static final Duration DOWNLOAD_TIMEOUT = Duration.ofHours(1);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration END_PAUSE_TIMEOUT = Duration.ofMinutes(5);

  /**
   * How long to keep trying to end the pause after Ctrl-C. The process exits 25 s after the signal,
   * and must report by then whether clients are still paused.
   */
  private static final Duration TIMEOUT_AFTER_INTERRUPT = Duration.ofSeconds(10);

  /**
   * A session whose requests can reach any node, for example through a load balancer. It is used to
   * end the pause, which must work after a leader election. The pause's other requests need a
   * session that is pinned to the active node.
   */
  private final VaultSession anyNodeSession;

  private final PausePlan plan;
  private final PauseListener listener;
  private final PollTimer localTimer;
  private RestoreEffect effect = RestoreEffect.UNCHANGED;

  /** What the last check for late writes found. Volatile: the HTTP client's thread runs it. */
  private volatile ClusterActivity activity = ClusterActivity.NONE;

  /**
   * The local settings for a pause.
   *
   * @param user the name of the user who runs the command. It is stored in the cluster, so that
   *     others can see who began the pause
   * @param backup an existing file, which receives a snapshot of the cluster from just before the
   *     restore
   */
  public record Options(String user, Path backup, Path temporaryDirectory) {}

  public PausedRestore(
      VaultSession session, PausePlan plan, PauseListener listener, PollTimer localTimer) {
    this.anyNodeSession = session;
    this.plan = plan;
    this.listener = listener;
    this.localTimer = localTimer;
  }

  /** The pause is always ended afterwards, unless no node can be reached. */
  public PauseResult run(Options options) {
    PollTimer serverTimer;
    String tokenName;
    AutopilotTickGuard guard;
    VaultSession pinnedSession;
    try {
      requireSpace(options);
      tokenName = ClientPause.requireTokenCanPause(anyNodeSession, plan.cluster().rateLimits());
      pinnedSession = pinToActiveNode();
      guard =
          AutopilotTickGuard.observe(
              pinnedSession,
              plan.target(),
              plan.schedule().network(),
              listener::onDeadlockGuardUnavailable,
              localTimer);
      serverTimer = awaitStart(pinnedSession);
    } catch (IOException | InterruptedException failure) {
      return new PauseResult(
          effect,
          Optional.of(explainFailureBeforePause(failure)),
          PauseState.NOT_PAUSED,
          Duration.ZERO,
          ClusterActivity.NONE);
    }
    Instant pausedAt = localNow();
    String owner = "%s (token '%s')".formatted(options.user(), tokenName);
    ClientPause pause = ClientPause.of(plan.cluster().rateLimits(), owner, pausedAt);
    Runnable reportProgress = () -> listener.onStillPaused(Duration.between(pausedAt, localNow()));
    PollTimer reportingServerTimer =
        new PollTimer(
            serverTimer.clock(),
            duration -> {
              reportProgress.run();
              localTimer.sleeper().sleep(duration);
            });
    Optional<Exception> failure = Optional.empty();
    Optional<UploadWatch> upload = Optional.empty();
    try {
      listener.onStage(RestoreStage.PAUSING);
      // Use the session that waits when it is rate limited, because the cluster's own quotas can
      // refuse the first request. That request exempts the paths that the pause needs.
      pause.begin(LogicalApi.of(pinnedSession, "").withTimeout(RESPONSE_TIMEOUT));
      // From here on, don't wait and retry when a request is rate limited. The quota that refuses
      // it is the pause's own, so waiting wouldn't help.
      VaultSession session = pinnedSession.withRateLimitWait(RateLimitWait.none());
      upload =
          Optional.of(
              restoreWithRetries(
                  session, pause, guard, options, reportingServerTimer, reportProgress));
    } catch (ClosedByInterruptException | InterruptedIOException interrupted) {
      failure = Optional.of(new InterruptedException());
    } catch (IOException | InterruptedException | RuntimeException restoreFailure) {
      failure = Optional.of(restoreFailure);
    } catch (Error error) { // The pause must end even if the memory runs out.
      failure = Optional.of(new IllegalStateException(error));
    }
    PauseState pauseState = endPause(pause, failure, reportingServerTimer);
    Duration length = Duration.between(pausedAt, localNow());
    long lostInUpload =
        upload
            .map(watch -> watch.countLostWrites(options.backup(), plan.cluster().snapshot()))
            .orElse(0L);
    return new PauseResult(
        effect, failure, pauseState, length, activity.plusUnexplainedWrites(lostInUpload));
  }

  /** Another run's pause can begin at any moment, and then makes any of the checks fail. */
  private Exception explainFailureBeforePause(Exception failure) {
    if (failure instanceof InterruptedException) {
      return failure;
    }
    try {
      ClientPause.requireNoRivalPause(anyNodeSession.withTimeout(MAX_NODE_REACTION_TIME));
      return failure;
    } catch (ExplainedException | InterruptedException betterReason) {
      return betterReason;
    }
  }

  /** Three snapshots need space: the backup, and the temporary fresh and merged ones. */
  private void requireSpace(Options options) throws IOException {
    long size = plan.cluster().sizeBytes();
    Path directory = options.backup().toAbsolutePath().resolveSibling("");
    Path temporary = options.temporaryDirectory();
    boolean isSameDisk =
        Files.getAttribute(directory, "unix:dev").equals(Files.getAttribute(temporary, "unix:dev"));
    long bytes = isSameDisk ? 3 * size : size;
    requireSpace(directory, bytes, "Free up space, or run the command in another directory");
    requireSpace(temporary, 2 * size, "Free up space, or set TMPDIR to another directory");
  }

  private static void requireSpace(Path directory, long bytes, String remedy)
      throws ExplainedException {
    long freeBytes = directory.toFile().getUsableSpace();
    if (freeBytes < bytes + SPARE_BYTES) {
      throw new ExplainedException(
          "This recovery needs %s of disk space in %s, but only %s are free. %s."
              .formatted(
                  Amounts.formatSize(bytes + SPARE_BYTES),
                  directory,
                  Amounts.formatSize(freeBytes),
                  remedy));
    }
  }

  /** Finds the active node and opens connections before the pause, to add no downtime. */
  private VaultSession pinToActiveNode() throws IOException, InterruptedException {
    if (plan.target().standbyAddresses().isEmpty()) {
      return anyNodeSession;
    }
    // The result isn't needed. This call teaches the client which node addresses time out, so that
    // it tries them last when it looks for the active node after the restore.
    anyNodeSession.client().findActiveNode(plan.target().addresses());
    VaultSession pinnedSession = ActiveNodeRoute.pinForPause(anyNodeSession, plan.target());
    SessionPinning.warmUpPool(pinnedSession, PREOPENED_CONNECTIONS);
    return pinnedSession;
  }

  /** Waits for the start while clients can still work. Returns a timer on the server's clock. */
  private PollTimer awaitStart(VaultSession pinnedSession)
      throws IOException, InterruptedException {
    recheckCluster(pinnedSession);
    PollTimer serverTimer = ServerClock.estimate(pinnedSession, localTimer);
    Instant now = serverTimer.clock().instant();
    Instant start = plan.schedule().earliestStart(now);
    if (start.isAfter(now)) {
      listener.onPostponed(Duration.between(now, start));
      localTimer.sleeper().sleep(Duration.between(now, start));
      recheckCluster(pinnedSession);
    }
    if (plan.schedule().attemptUsesCounters(/* attempt= */ 1, start)) {
      // The counters of sys/metrics tell lease expiries from other writes, but only for whole
      // intervals. Wait until just before the next interval now, while clients aren't blocked yet.
      // That needs a more exact clock than the estimate, which can be half a second off.
      serverTimer = ServerClock.measure(pinnedSession, localTimer);
      Instant blockedAt = serverTimer.clock().instant().plus(plan.schedule().timeToBegin());
      localTimer.sleeper().sleep(MetricsInterval.timeUntilNextInterval(blockedAt));
      requirePlannedQuotas(pinnedSession);
    }
    return serverTimer;
  }

  /** Repeats the checks of the cluster, which may have changed while the user reviewed the plan. */
  private void recheckCluster(VaultSession pinnedSession) throws IOException, InterruptedException {
    // Wait for in-flight requests before the pause too, so that a request that never ends is found
    // without any downtime.
    new InFlightRequests(pinnedSession, localTimer).awaitCompletion(listener::onWaitingForRequests);
    requirePlannedQuotas(pinnedSession);
    ClientPause.requireTokenCanPause(pinnedSession, plan.cluster().rateLimits());
  }

  private void requirePlannedQuotas(VaultSession pinnedSession)
      throws IOException, InterruptedException {
    ClientPause.requireNotPaused(LogicalApi.of(pinnedSession, ""));
    if (!RateLimits.read(LogicalApi.of(pinnedSession, "")).equals(plan.cluster().rateLimits())) {
      throw new ExplainedException(
          "Vault's rate limits have changed since the plan was made. Run the command again.");
    }
  }

  /**
   * Returns the watch of the upload that was restored. Sets {@code effect} and {@code activity},
   * which the result needs even if this throws.
   */
  private UploadWatch restoreWithRetries(
      VaultSession session,
      ClientPause pause,
      AutopilotTickGuard guard,
      Options options,
      PollTimer reportingServerTimer,
      Runnable reportProgress)
      throws IOException, InterruptedException {
    PauseSchedule schedule = plan.schedule();
    for (int attempt = 1; attempt <= schedule.maxAttempts(); attempt++) {
      if (attempt > 1) {
        listener.onStage(RestoreStage.RETRYING_PAUSE);
      }
      new InFlightRequests(session, reportingServerTimer)
          .awaitCompletion(listener::onWaitingForRequests);
      boolean mayLoseWrites = schedule.mayLoseWrites() && attempt == schedule.maxAttempts();
      // Each attempt needs a new Restore, with a new cubbyhole marker. A restore is detected by its
      // marker disappearing, and this attempt's snapshot contains the previous attempt's marker.
      Restore restore =
          new Restore(
              session, plan.target(), schedule.network(), listener::onStage, reportingServerTimer);
      try (TempFile mergedFile = TempFile.createIn(options.temporaryDirectory());
          LateWriteCheck lateWrites =
              new LateWriteCheck(
                  session,
                  reportingServerTimer,
                  guard,
                  schedule.network(),
                  plan.cluster().mounts().all());
          UploadWatch upload = new UploadWatch(session, restore, reportingServerTimer.clock())) {
        if (schedule.attemptUsesCounters(attempt, reportingServerTimer.clock().instant())) {
          lateWrites.startCounting();
        }
        LateWriteCheck.Baseline baseline =
            writeBackupAndMerged(session, options, mergedFile, reportProgress);
        pause.requireIntact(
            LogicalApi.of(session, "").withTimeout(RESPONSE_TIMEOUT),
            connectionsForQuotas(PREOPENED_CONNECTIONS));
        IoRunnable beforeLastBytes =
            () -> {
              recordAndRequireQuiet(lateWrites.readActivitySince(baseline), mayLoseWrites);
              upload.start();
            };
        restore.sendAndWait(
            () -> new ProgressInputStream(mergedFile.open(), _ -> reportProgress.run()),
            mergedFile.sizeBytes(),
            /* force= */ false,
            beforeLastBytes);
        restore.requireRestoredIfNodeSealed();
        return upload;
      } catch (NotQuietException cause) {
        listener.onAttemptAborted(activity);
      } finally {
        effect = restore.effect();
      }
    }
    throw new ExplainedException(
        "The recovery was canceled, because it would have overwritten data that Vault wrote in the meantime, such as a rotated password. Try again when Vault is less busy, or add --allow-lost-writes to recover anyway and lose that data.");
  }

  /** Takes a snapshot, and writes it twice: as the backup, and with the recovered data added. */
  private LateWriteCheck.Baseline writeBackupAndMerged(
      VaultSession session, Options options, TempFile mergedFile, Runnable reportProgress)
      throws IOException, InterruptedException {
    try (TempFile freshFile = TempFile.createIn(options.temporaryDirectory())) {
      UnpackedArchive content =
          new SnapshotApi(session.withTimeout(DOWNLOAD_TIMEOUT))
              .download(
                  _ -> reportProgress.run(), archive -> new UnpackedArchive(archive, freshFile));
      SealedSnapshot sealed =
          new SealedSnapshot(() -> content.openCursor(_ -> reportProgress.run(), () -> {}));
      try (UnsealedSnapshot fresh = sealed.unsealWithKeysOf(plan.cluster().snapshot())) {
        // Write both files in parallel, because clients are blocked meanwhile.
        ParallelCalls.run(calls -> {
          calls.add(() -> writeBackup(fresh, options.backup()));
          calls.add(() ->
              plan.snapshotMerge()
                  .writeMerged(fresh, mergedFile, new PackedArchive(mergedFile::open)));
        });
        return new LateWriteCheck.Baseline(
            content.raftIndex(), Rotation.findAll(fresh, plan.cluster().mounts()));
      }
    }
  }

  private void writeBackup(UnsealedSnapshot fresh, Path backup) throws IOException {
    try (FileChannel file = FileChannel.open(backup, StandardOpenOption.WRITE)) {
      plan.snapshotMerge().writeBackup(fresh, Channels.newOutputStream(file.truncate(0)));
      DiskSync.syncFile(backup);
    } catch (ClosedByInterruptException | ExplainedException | FileSystemException explained) {
      throw explained;
    } catch (IOException cause) {
      throw new ExplainedException(
          "The backup file %s can't be written: %s. Run the command in another directory."
              .formatted(backup, Failures.message(cause)),
          cause);
    }
  }

  private void recordAndRequireQuiet(ClusterActivity observed, boolean mayLoseWrites)
      throws NotQuietException {
    activity = observed;
    if (!activity.isQuiet() && !mayLoseWrites) {
      throw new NotQuietException();
    }
  }

  /**
   * Ends the pause, and keeps retrying after Ctrl-C, a lost connection, an election or a 403.
   *
   * <p>Ctrl-C at this point doesn't stop a successful run. Some later writes complete the pause,
   * such as the quotas of a mount that was moved aside, and a second run wouldn't plan them again.
   */
  private PauseState endPause(
      ClientPause pause, Optional<Exception> failure, PollTimer reportingServerTimer) {
    boolean interrupted =
        Thread.interrupted() || failure.filter(InterruptedException.class::isInstance).isPresent();
    listener.onStage(
        interrupted ? RestoreStage.ENDING_PAUSE_BEFORE_EXIT : RestoreStage.ENDING_PAUSE);
    Instant deadline = localNow().plus(interrupted ? TIMEOUT_AFTER_INTERRUPT : END_PAUSE_TIMEOUT);
    // If the node may have received the snapshot without applying it yet, wait first. The snapshot
    // contains the pause's quota configuration, so a restore that begins later would undo ending
    // the pause.
    Duration delay =
        effect == RestoreEffect.UNCHANGED || effect == RestoreEffect.APPLIED
            ? Duration.ZERO
            : MAX_NODE_REACTION_TIME;
    boolean hasReportedFailure = false;
    boolean wasDenied = false;
    PauseState state = PauseState.UNKNOWN;
    while (localNow().isBefore(deadline)) {
      try {
        reportingServerTimer.sleeper().sleep(delay);
        List<VaultException> denials = new ArrayList<>();
        state =
            pause.end(findActiveNodeApi(), connectionsForQuotas(/* knownCount= */ 1), denials::add);
        if (denials.isEmpty()) {
          return state;
        }
        throw denials.getFirst(); // It is reported and retried below, like any other failure.
      } catch (InterruptedException interruption) {
        listener.onStage(RestoreStage.ENDING_PAUSE_BEFORE_EXIT);
        deadline = localNow().plus(TIMEOUT_AFTER_INTERRUPT);
      } catch (IOException reason) {
        // A 403 needs an administrator, so report it even after another failure.
        boolean isDenied = reason instanceof VaultException.PermissionDenied;
        if (!hasReportedFailure || (isDenied && !wasDenied)) {
          listener.onCannotEndPauseYet(hasReportedFailure ? Optional.empty() : failure, reason);
        }
        hasReportedFailure = true;
        wasDenied |= isDenied;
        delay = Duration.ofSeconds(1);
      }
    }
    return state;
  }

  /**
   * The API waits and retries if a request is rate limited. The pause exempts the requests that end
   * it, but the restore reinstates the cluster's own quotas.
   */
  private LogicalApi findActiveNodeApi() throws IOException, InterruptedException {
    VaultSession session = anyNodeSession.withRateLimitWait(RateLimitWait.upTo(RESPONSE_TIMEOUT));
    ActiveNode node =
        session
            .withTimeout(MAX_NODE_REACTION_TIME)
            .client()
            .findActiveNode(plan.target().addresses());
    return LogicalApi.of(session.withNode(node), "").withTimeout(RESPONSE_TIMEOUT);
  }

  /**
   * Returns how many quotas to read at once. Without standbys, every connection leads to the active
   * node. Otherwise, only the {@code knownCount} open connections are known to.
   */
  private int connectionsForQuotas(int knownCount) {
    int parallelism = LogicalApi.of(anyNodeSession, "").parallelism();
    return plan.target().standbyAddresses().isEmpty()
        ? parallelism
        : Math.min(knownCount, parallelism);
  }

  private Instant localNow() {
    return localTimer.clock().instant();
  }

  /** Aborts the upload, because the cluster was active during the pause. */
  private static final class NotQuietException extends IOException {}
}
