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
import java.time.InstantSource;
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
import vaultsnapshot.recovery.cluster.InFlightRequests;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.ServerClock;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.gate.PauseGate;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.gate.PauseTokenCheck;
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
 * <p>The restore undoes all writes since the snapshot, so a {@link PauseGate} stops the clients'
 * writes. Vault ignores an uploaded snapshot until the checksums at its end arrive. Those last
 * bytes are sent only if the gate has been closed throughout, and no password has rotated.
 */
public final class PausedRestore {
  /** The gate's writes must leave at the same time, so none should have to connect first. */
  private static final int PREOPENED_CONNECTIONS = 8;

  /** Extra disk space for the data written since planning, and for the recovered data. */
  private static final long SPARE_BYTES = 32L << 20;

  private static final Duration DOWNLOAD_TIMEOUT = Duration.ofHours(1);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * A rotation this far ahead counts as possibly done. The server keeps rotating passwords until
   * the restore begins, and its clock isn't known exactly.
   */
  private static final Duration ROTATION_MARGIN = Duration.ofSeconds(2);

  /**
   * A session whose requests can reach any node, for example through a load balancer. It is used to
   * end the pause, which must work after a leader election. The pause's other requests need a
   * session that is pinned to the active node.
   */
  private final VaultSession anyNodeSession;

  private final PausePlan plan;
  private final PauseListener listener;
  private final PollTimer localTimer;
  private final DeferredInterrupt interrupt;
  private RestoreEffect effect = RestoreEffect.UNCHANGED;

  /** When the downtime began: once the gate has closed, or else with the first request. */
  private volatile Instant blockedAt = Instant.EPOCH;

  /** The static roles that the last check found rotated. The HTTP client's thread runs it. */
  private volatile List<String> rotatedPaths = List.of();

  /**
   * What the pause needs, and gets while the clients can still work.
   *
   * @param session a session that reaches only the active node
   * @param witness a session whose requests fail once that node has stopped being active, even if
   *     it is active again
   */
  private record Preparation(
      VaultSession session,
      VaultSession witness,
      AutopilotTickGuard guard,
      InstantSource serverClock,
      String tokenName) {}

  /** Describes the pause's snapshot, which certainly has all writes up to {@code raftIndex}. */
  private record Baseline(long raftIndex, List<Rotation> rotations) {}

  /**
   * The local settings for a pause.
   *
   * @param user the name of the user who runs the command. It is stored in the cluster, so that
   *     others can see who began the pause
   * @param backup an existing file, which receives a snapshot of the cluster from just before the
   *     restore
   */
  public record Options(String user, Path backup, Path temporaryDirectory) {}

  PausedRestore(
      VaultSession session,
      PausePlan plan,
      PauseListener listener,
      PollTimer localTimer,
      DeferredInterrupt interrupt) {
    this.anyNodeSession = session;
    this.plan = plan;
    this.listener = listener;
    this.localTimer = localTimer;
    this.interrupt = interrupt;
  }

  /** Ends the pause afterwards, unless no node can be reached, or the restore may still arrive. */
  PauseResult run(Options options) {
    Preparation prepared;
    try {
      prepared = prepare(options);
    } catch (IOException | InterruptedException failure) {
      return new PauseResult(
          effect,
          Optional.of(explainFailureBeforePause(failure)),
          PauseState.NOT_PAUSED,
          Duration.ZERO,
          /* usedFallback= */ false,
          rotatedPaths);
    }

    blockedAt = localNow();
    String owner = "%s (token '%s')".formatted(options.user(), prepared.tokenName());
    List<String> loginMounts = plan.passwordLoginMounts();
    ClientPause pause =
        ClientPause.of(plan.cluster().rateLimits(), loginMounts.size(), owner, blockedAt);
    PauseGate gate =
        new PauseGate(
            apiOf(withoutWait(prepared)), pause, plan.target().version(), localTimer.clock());
    Runnable reportProgress = () -> listener.onStillPaused(Duration.between(blockedAt, localNow()));

    Optional<Exception> failure = Optional.empty();
    try {
      listener.onStage(RestoreStage.PAUSING);
      // This session waits when it is rate limited, because the cluster's own quotas can refuse the
      // first request. That request exempts the paths that the pause needs.
      pause.store(apiOf(prepared.session()));
      gate.close(loginMounts, plan.schedule().mayLoseWrites());
      blockedAt = localNow();
      new InFlightRequests(withoutWait(prepared), reportingTimer(reportProgress))
          .awaitCompletion(listener::onWaitingForRequests);
      restoreWithRetries(prepared, gate, options, reportProgress);
    } catch (ClosedByInterruptException | InterruptedIOException | InterruptedException ctrlC) {
      interrupt.remember();
      failure = Optional.of(new InterruptedException());
    } catch (IOException | RuntimeException restoreFailure) {
      failure = Optional.of(restoreFailure);
    } catch (Error error) { // The pause must end even if the memory runs out.
      failure = Optional.of(new IllegalStateException(error));
    }

    Optional<String> blockingQuota = gate.blockingQuota();
    PauseEnder ender =
        new PauseEnder(
            anyNodeSession, plan.target(), listener, reportingTimer(reportProgress), interrupt);
    PauseState pauseState =
        ender.end(
            blockingQuota.map(pause::deletingFirst).orElse(pause), blockingQuota, effect, failure);
    Duration length = Duration.between(blockedAt, localNow());
    return new PauseResult(effect, failure, pauseState, length, gate.usesFallback(), rotatedPaths);
  }

  private Preparation prepare(Options options) throws IOException, InterruptedException {
    requireSpace(options);
    String tokenName = PauseTokenCheck.require(anyNodeSession, plan.cluster().rateLimits());
    VaultSession session = pinToActiveNode();
    AutopilotTickGuard guard =
        AutopilotTickGuard.observe(
            session,
            plan.target(),
            plan.schedule().network(),
            listener::onDeadlockGuardUnavailable,
            localTimer);
    InstantSource serverClock = awaitStart(session);

    // A pin includes the time at which the node became active, so a single node needs one too.
    VaultSession witness =
        SessionPinning.isPinned(session) ? session : SessionPinning.pinned(session);
    requireStillActive(witness);
    return new Preparation(session, witness, guard, serverClock, tokenName);
  }

  /** Once the pause is stored, only its own quotas refuse a request, so waiting wouldn't help. */
  private static VaultSession withoutWait(Preparation prepared) {
    return prepared.session().withRateLimitWait(RateLimitWait.none());
  }

  private static LogicalApi apiOf(VaultSession session) {
    return LogicalApi.of(session, "").withTimeout(RESPONSE_TIMEOUT);
  }

  private PollTimer reportingTimer(Runnable reportProgress) {
    return new PollTimer(
        localTimer.clock(),
        duration -> {
          reportProgress.run();
          localTimer.sleeper().sleep(duration);
        });
  }

  /** Another run's pause can begin at any moment, and then makes any of the checks fail. */
  private Exception explainFailureBeforePause(Exception failure) {
    if (failure instanceof InterruptedException) {
      return failure;
    }
    try {
      ClientPause.requireNoRivalPause(anyNodeSession.withTimeout(RESPONSE_TIMEOUT));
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

  /** Waits for the start while clients can still work. Returns the server's clock. */
  private InstantSource awaitStart(VaultSession pinnedSession)
      throws IOException, InterruptedException {
    recheckCluster(pinnedSession);
    InstantSource serverClock = ServerClock.estimate(pinnedSession, localTimer).clock();
    Instant now = serverClock.instant();
    Instant start = plan.schedule().earliestStart(now);
    if (start.isAfter(now)) {
      listener.onPostponed(Duration.between(now, start));
      localTimer.sleeper().sleep(Duration.between(now, start));
      recheckCluster(pinnedSession);
    }
    return serverClock;
  }

  /** Repeats the checks of the cluster, which may have changed while the user reviewed the plan. */
  private void recheckCluster(VaultSession pinnedSession) throws IOException, InterruptedException {
    // Wait for in-flight requests before the pause too, so that a request that never ends is found
    // without any downtime.
    new InFlightRequests(pinnedSession, localTimer).awaitCompletion(listener::onWaitingForRequests);
    requirePlannedQuotas(pinnedSession);
    PauseTokenCheck.require(pinnedSession, plan.cluster().rateLimits());
  }

  private void requirePlannedQuotas(VaultSession pinnedSession)
      throws IOException, InterruptedException {
    ClientPause.requireNotPaused(LogicalApi.of(pinnedSession, ""));
    if (!RateLimits.read(LogicalApi.of(pinnedSession, "")).equals(plan.cluster().rateLimits())) {
      throw new ExplainedException(
          "Vault's rate limits have changed since the plan was made. Run the command again.");
    }
  }

  /** Sets {@code effect} and {@code rotatedPaths}, which the result needs even if this throws. */
  private void restoreWithRetries(
      Preparation prepared, PauseGate gate, Options options, Runnable reportProgress)
      throws IOException, InterruptedException {
    // The node's Raft index now includes every acknowledged write, so the download refuses a
    // snapshot that lacks one, as from a standby to which a load balancer has switched.
    VaultSession session = withoutWait(prepared).withNode(requireStillActive(prepared.witness()));
    for (int attempt = 1; attempt <= PauseSchedule.MAX_ATTEMPTS; attempt++) {
      if (attempt > 1) {
        listener.onStage(RestoreStage.RETRYING_PAUSE);
      }
      boolean mayRevertRotation =
          plan.schedule().mayLoseWrites() && attempt == PauseSchedule.MAX_ATTEMPTS;
      // Each attempt needs a new Restore, with a new cubbyhole marker. A restore is detected by its
      // marker disappearing, and this attempt's snapshot contains the previous attempt's marker.
      Restore restore =
          new Restore(
              session,
              plan.target(),
              plan.schedule().network(),
              listener::onStage,
              reportingTimer(reportProgress));
      try (TempFile mergedFile = TempFile.createIn(options.temporaryDirectory())) {
        Baseline baseline = writeBackupAndMerged(session, options, mergedFile, reportProgress);
        IoRunnable beforeLastBytes =
            () -> {
              rotatedPaths = checkBeforeRestore(prepared, gate, baseline);
              if (!rotatedPaths.isEmpty() && !mayRevertRotation) {
                throw new RotatedException();
              }
            };
        sendAndWait(restore, mergedFile, beforeLastBytes, reportProgress);
        return;
      } catch (RotatedException cause) {
        listener.onAttemptAborted(rotatedPaths);
      } finally {
        effect = restore.effect();
      }
    }
    throw new ExplainedException(
        "The recovery was canceled, because it would have overwritten a password that Vault rotated in the meantime. Temporarily increase the rotation_period of those roles, or add --allow-lost-writes to recover anyway, and rotate them again afterwards.");
  }

  private void sendAndWait(
      Restore restore, TempFile snapshot, IoRunnable beforeLastBytes, Runnable reportProgress)
      throws IOException, InterruptedException {
    try {
      restore.sendAndWait(
          () -> new ProgressInputStream(snapshot.open(), _ -> reportProgress.run()),
          snapshot.sizeBytes(),
          /* force= */ false,
          beforeLastBytes);
      restore.requireRestoredIfNodeSealed();
    } catch (ClosedByInterruptException | InterruptedIOException | InterruptedException ctrlC) {
      if (restore.effect() == RestoreEffect.UNCHANGED) {
        throw ctrlC;
      }
      // It is too late to cancel, because the whole snapshot was sent. Until the node responds,
      // only a proxy may have it.
      interrupt.remember();
      listener.onStage(
          restore.effect() == RestoreEffect.UNCLEAR
              ? RestoreStage.WAITING_BEFORE_EXIT
              : RestoreStage.FINISHING_BEFORE_EXIT);
      interrupt.complete(
          DeferredInterrupt.Step.APPLY,
          /* onInterrupt= */ () -> {},
          () -> {
            restore.awaitApplied();
            restore.requireRestoredIfNodeSealed();
            return true;
          });
    }
  }

  /**
   * Fails if a client's request may have passed the gate. Returns the paths of the static roles
   * that may have rotated since the snapshot.
   */
  private List<String> checkBeforeRestore(Preparation prepared, PauseGate gate, Baseline baseline)
      throws IOException, InterruptedException {
    gate.requireIntact(connectionsForQuotas());
    prepared.guard().awaitSafeMoment();
    // A node that is becoming active admits requests before it has loaded its quotas.
    long index = requireStillActive(prepared.witness()).highestRaftIndex();

    // A rotation writes to storage. This command's only write is the marker of Restore.
    if (index <= baseline.raftIndex() + 1) {
      return List.of();
    }
    Instant restoreTime = prepared.serverClock().instant().plus(ROTATION_MARGIN);
    return baseline.rotations().stream()
        .filter(rotation -> rotation.mayHaveRunBy(restoreTime))
        .map(Rotation::path)
        .toList();
  }

  private static ActiveNode requireStillActive(VaultSession witness)
      throws VaultException, InterruptedException {
    return witness.withTimeout(RESPONSE_TIMEOUT).client().recheckActiveNode(witness.node());
  }

  /** Takes a snapshot, and writes it twice: as the backup, and with the recovered data added. */
  private Baseline writeBackupAndMerged(
      VaultSession session, Options options, TempFile mergedFile, Runnable reportProgress)
      throws IOException, InterruptedException {
    try (TempFile freshFile = TempFile.createIn(options.temporaryDirectory())) {
      UnpackedArchive content =
          new SnapshotApi(session.withTimeout(DOWNLOAD_TIMEOUT))
              .download(
                  _ -> reportProgress.run(), archive -> new UnpackedArchive(archive, freshFile));
      session.node().requireFreshIndex(content.raftIndex());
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
        return new Baseline(content.raftIndex(), Rotation.findAll(fresh, plan.cluster().mounts()));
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

  /**
   * Returns how many quotas to read at once. Without standbys, every connection leads to the active
   * node. Otherwise, only the open connections are known to, and the upload occupies one.
   */
  private int connectionsForQuotas() {
    int parallelism = apiOf(anyNodeSession).parallelism();
    return plan.target().standbyAddresses().isEmpty()
        ? parallelism
        : Math.min(PREOPENED_CONNECTIONS - 1, parallelism);
  }

  private Instant localNow() {
    return localTimer.clock().instant();
  }

  /** Aborts the upload, because a password may have rotated during the pause. */
  private static final class RotatedException extends IOException {}
}
