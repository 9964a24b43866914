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
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.MetricsInterval;
import vaultsnapshot.recovery.cluster.PauseState;
import vaultsnapshot.recovery.cluster.Polling;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.RunningRequests;
import vaultsnapshot.recovery.cluster.ServerClock;
import vaultsnapshot.recovery.restore.DiskSync;
import vaultsnapshot.recovery.restore.send.Effect;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.restore.send.Stage;
import vaultsnapshot.recovery.restore.send.TickGuard;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.DataApi;
import vaultsnapshot.vault.Pinning;
import vaultsnapshot.vault.SnapshotApi;

/**
 * Pauses the clients, takes a snapshot, adds the lost data to it, and restores it.
 *
 * <p>The restore undoes all writes since the snapshot, and the pause doesn't stop every write. But
 * Vault ignores an uploaded snapshot until the checksums at its end arrive. So those last bytes are
 * sent only if no request is running, and the cluster has written nothing but lease expiries. See
 * {@link LateWriteCheck}.
 */
public final class PausedRestore {
  /**
   * The longest that a node is expected to take to begin a restore, and stop serving clients, after
   * it has received the whole snapshot.
   */
  private static final Duration RESTORE_START = Duration.ofSeconds(5);

  /**
   * The number of connections to open to the active node in advance. The upload, the check for late
   * writes and the polling of {@code sys/metrics} run at the same time.
   */
  private static final int CONNECTIONS = 3;

  /** Extra disk space for the data written since planning, and for the recovered data. */
  private static final long SPARE_BYTES = 32L << 20;

  private static final Duration DOWNLOAD_LIMIT = Duration.ofHours(1);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
  private static final Duration RECONNECT_LIMIT = Duration.ofMinutes(5);

  /**
   * How long to keep trying to end the pause after Ctrl-C. The process exits 25 s after the signal,
   * and must report by then whether clients are still paused.
   */
  private static final Duration INTERRUPTED_LIMIT = Duration.ofSeconds(10);

  /**
   * A session whose requests can reach any node, for example through a load balancer. It is used to
   * end the pause, which must work after a leader election. The pause's other requests need a
   * session that is pinned to the active node.
   */
  private final VaultSession anyNode;

  private final PausePlan plan;
  private final PauseListener listener;
  private final Polling time;
  private Effect effect = Effect.UNCHANGED;

  /**
   * The cluster activity that the last check for late writes found. Volatile, because the HTTP
   * client runs that check on its own thread.
   */
  private volatile Activity activity = Activity.NONE;

  /**
   * The local settings for a pause.
   *
   * @param user the name of the user who runs the command. It is stored in the cluster, so that
   *     others can see who began the pause
   * @param backup an existing file, which receives a snapshot of the cluster from just before the
   *     restore
   */
  public record Options(String user, Path backup, Path temporaryFolder) {}

  public PausedRestore(VaultSession cluster, PausePlan plan, PauseListener listener, Polling time) {
    this.anyNode = cluster;
    this.plan = plan;
    this.listener = listener;
    this.time = time;
  }

  /**
   * Pauses the clients, and restores a fresh snapshot with the recovered data merged in. The pause
   * is always ended, unless no node can be reached.
   */
  public PauseResult run(Options options) {
    Polling serverTime;
    String tokenName;
    TickGuard guard;
    VaultSession beforePause;
    try {
      requireSpace(options);
      tokenName = ClientPause.checkToken(anyNode, plan.cluster().limits());
      beforePause = secureConnections();
      guard =
          TickGuard.observe(
              beforePause, plan.target(), plan.schedule().link(), listener::unguarded, time);
      serverTime = awaitStart(beforePause);
    } catch (IOException | InterruptedException failure) {
      return new PauseResult(
          effect, Optional.of(failure), PauseState.NONE, Duration.ZERO, Activity.NONE);
    }
    Instant since = time.clock().instant();
    ClientPause pause =
        ClientPause.of(
            plan.cluster().limits(), "%s (token '%s')".formatted(options.user(), tokenName), since);
    Runnable tick = () -> listener.pausedFor(Duration.between(since, time.clock().instant()));
    Polling polling =
        new Polling(
            serverTime.clock(),
            duration -> {
              tick.run();
              time.sleeper().sleep(duration);
            });
    Optional<Exception> failure = Optional.empty();
    try {
      listener.reached(Stage.PAUSING);
      // Use the session that waits when it is rate limited, because the cluster's own quotas can
      // refuse the first request. That request exempts the paths that the pause needs.
      pause.begin(DataApi.of(beforePause, "").within(ANSWER_LIMIT));
      // From here on, don't wait and retry when a request is rate limited. The quota that refuses
      // it is the pause's own, so waiting wouldn't help.
      sendUntilQuiet(beforePause.with(RateLimitWait.none()), pause, guard, options, polling, tick);
    } catch (ClosedByInterruptException | InterruptedIOException interrupted) {
      failure = Optional.of(new InterruptedException());
    } catch (IOException | InterruptedException | RuntimeException first) {
      failure = Optional.of(first);
    }
    PauseState end = endPause(pause, failure, polling);
    Duration length = Duration.between(since, time.clock().instant());
    return new PauseResult(effect, failure, end, length, activity);
  }

  /**
   * Fails unless there is enough disk space for three snapshots: the backup file, and temporary
   * files for the fresh and the merged snapshot.
   */
  private void requireSpace(Options options) throws IOException {
    long size = plan.cluster().sizeBytes();
    Path folder = options.backup().toAbsolutePath().resolveSibling("");
    boolean isSameDisk =
        Files.getAttribute(folder, "unix:dev")
            .equals(Files.getAttribute(options.temporaryFolder(), "unix:dev"));
    requireSpace(
        folder,
        isSameDisk ? 3 * size : size,
        "Free up space, or run the command in another directory");
    requireSpace(
        options.temporaryFolder(), 2 * size, "Free up space, or set TMPDIR to another directory");
  }

  private static void requireSpace(Path folder, long bytes, String remedy)
      throws ExplainedException {
    long free = folder.toFile().getUsableSpace();
    if (free < bytes + SPARE_BYTES) {
      throw new ExplainedException(
          "This recovery needs %s of disk space in %s, but only %s are free. %s."
              .formatted(Amounts.size(bytes + SPARE_BYTES), folder, Amounts.size(free), remedy));
    }
  }

  /**
   * Returns a session whose requests all reach the active node, with its connections already open.
   * This runs before the pause, so that finding that node adds no downtime.
   */
  private VaultSession secureConnections() throws IOException, InterruptedException {
    if (plan.target().standbys().isEmpty()) {
      return anyNode;
    }
    // The result isn't needed. This call teaches the client which node addresses time out, so that
    // it tries them last when it looks for the active node after the restore.
    anyNode.vault().findActiveNode(plan.target().addresses());
    VaultSession pinned = ActiveNodeRoute.forPause(anyNode, plan.target());
    Pinning.openConnections(pinned, CONNECTIONS);
    return pinned;
  }

  /**
   * Waits for the scheduled start of the pause, while clients can still work. Returns a time source
   * that follows the server's clock.
   */
  private Polling awaitStart(VaultSession beforePause) throws IOException, InterruptedException {
    checkCluster(beforePause);
    Polling serverTime = ServerClock.rough(beforePause, time);
    Instant now = serverTime.clock().instant();
    Instant start = plan.schedule().start(now);
    if (start.isAfter(now)) {
      listener.postponed(Duration.between(now, start));
      time.sleeper().sleep(Duration.between(now, start));
      checkCluster(beforePause);
    }
    if (plan.schedule().counts(1, start)) {
      // Requests can only be counted from the start of a metrics interval. Wait until just before
      // the next one now, while clients aren't blocked yet.
      serverTime = ServerClock.exact(beforePause, time);
      Duration lead = plan.schedule().lead();
      time.sleeper().sleep(MetricsInterval.untilNext(serverTime.clock().instant().plus(lead)));
      requirePlannedLimits(beforePause);
    }
    return serverTime;
  }

  /** Repeats the checks of the cluster, which may have changed while the user reviewed the plan. */
  private void checkCluster(VaultSession beforePause) throws IOException, InterruptedException {
    // Wait for in-flight requests before the pause too, so that a request that never ends is found
    // without any downtime.
    new RunningRequests(beforePause, time).awaitEnd(listener::waitsFor);
    requirePlannedLimits(beforePause);
    ClientPause.checkToken(beforePause, plan.cluster().limits());
  }

  private void requirePlannedLimits(VaultSession beforePause)
      throws IOException, InterruptedException {
    ClientPause.requireNone(DataApi.of(beforePause, ""));
    if (!RateLimits.read(DataApi.of(beforePause, "")).equals(plan.cluster().limits())) {
      throw new ExplainedException(
          "Vault's rate limits have changed since the plan was made. Run the command again.");
    }
  }

  private void sendUntilQuiet(
      VaultSession cluster,
      ClientPause pause,
      TickGuard guard,
      Options options,
      Polling serverTime,
      Runnable tick)
      throws IOException, InterruptedException {
    PauseSchedule schedule = plan.schedule();
    for (int attempt = 1; attempt <= schedule.attempts(); attempt++) {
      if (attempt > 1) {
        listener.reached(Stage.REPEATING);
      }
      new RunningRequests(cluster, serverTime).awaitEnd(listener::waitsFor);
      boolean despiteWrites = schedule.mayLoseWrites() && attempt == schedule.attempts();
      // Each attempt needs a new Restore, with a new cubbyhole marker. A restore is detected by its
      // marker disappearing, and this attempt's snapshot contains the previous attempt's marker.
      Restore restore =
          new Restore(cluster, plan.target(), schedule.link(), listener::reached, serverTime);
      try (StagedFile merged = StagedFile.createIn(options.temporaryFolder());
          LateWriteCheck look =
              new LateWriteCheck(
                  cluster, serverTime, guard, schedule.link(), plan.cluster().mounts().all())) {
        if (schedule.counts(attempt, serverTime.clock().instant())) {
          look.startCounting();
        }
        LateWriteCheck.Baseline snapshot = takeSnapshot(cluster, options, merged, tick);
        pause.requireIntact(DataApi.of(cluster, "").within(ANSWER_LIMIT));
        IoRunnable lateWriteCheck = () -> requireQuiet(look.since(snapshot), despiteWrites);
        restore.apply(
            () -> new ProgressInputStream(merged.open(), _ -> tick.run()),
            merged.sizeBytes(),
            false,
            lateWriteCheck);
        restore.requireActiveNode();
        return;
      } catch (NotQuietException refused) {
        listener.disturbedBy(activity);
      } finally {
        effect = restore.effect();
      }
    }
    throw new ExplainedException(
        "The recovery was canceled, because it would have overwritten data that Vault wrote in the meantime, such as a rotated password. Try again when Vault is less busy, or add --allow-lost-writes to recover anyway and lose that data.");
  }

  /**
   * Takes a snapshot of the paused cluster, and writes two files from it: the backup, and the
   * snapshot with the recovered data merged in. Returns the baseline for the check for late writes.
   */
  private LateWriteCheck.Baseline takeSnapshot(
      VaultSession cluster, Options options, StagedFile merged, Runnable tick)
      throws IOException, InterruptedException {
    try (StagedFile fresh = StagedFile.createIn(options.temporaryFolder())) {
      UnpackedArchive content =
          new SnapshotApi(cluster.within(DOWNLOAD_LIMIT))
              .download(_ -> tick.run(), archive -> new UnpackedArchive(archive, fresh));
      SealedSnapshot sealed = new SealedSnapshot(() -> content.open(_ -> tick.run(), () -> {}));
      try (OpenSnapshot paused = sealed.unsealWith(plan.cluster().snapshot())) {
        // Write both files in parallel, because clients are blocked meanwhile.
        ParallelCalls.run(calls -> {
          calls.add(() -> writeBackup(paused, options.backup()));
          calls.add(
              () -> plan.merge().writeMerged(paused, merged, new PackedArchive(merged::open)));
        });
        return new LateWriteCheck.Baseline(
            content.raftIndex(), Rotation.findAll(paused, plan.cluster().mounts()));
      }
    }
  }

  private void writeBackup(OpenSnapshot paused, Path backup) throws IOException {
    try (FileChannel file = FileChannel.open(backup, StandardOpenOption.WRITE)) {
      plan.merge().writeBackup(paused, Channels.newOutputStream(file.truncate(0)));
      DiskSync.file(backup);
    } catch (ClosedByInterruptException | ExplainedException | FileSystemException known) {
      throw known;
    } catch (IOException refused) {
      throw new ExplainedException(
          "The backup file %s can't be written: %s. Run the command in another directory."
              .formatted(backup, Failures.message(refused)),
          refused);
    }
  }

  private void requireQuiet(Activity seen, boolean despiteWrites) throws NotQuietException {
    activity = seen;
    if (!activity.isQuiet() && !despiteWrites) {
      throw new NotQuietException();
    }
  }

  /** Ends the pause, and keeps retrying after Ctrl-C, a lost connection, an election or a 403. */
  private PauseState endPause(ClientPause pause, Optional<Exception> failure, Polling polling) {
    boolean interrupted =
        Thread.interrupted() || failure.filter(InterruptedException.class::isInstance).isPresent();
    listener.reached(interrupted ? Stage.ENDING_PAUSE_FIRST : Stage.ENDING_PAUSE);
    Instant limit = time.clock().instant().plus(interrupted ? INTERRUPTED_LIMIT : RECONNECT_LIMIT);
    // If the node may have received the snapshot without applying it yet, wait first. The snapshot
    // contains the pause's quota configuration, so a restore that begins later would undo ending
    // the pause.
    Duration wait =
        effect == Effect.UNCHANGED || effect == Effect.APPLIED ? Duration.ZERO : RESTORE_START;
    boolean reported = false;
    boolean wasDenied = false;
    PauseState state = PauseState.UNKNOWN;
    while (time.clock().instant().isBefore(limit)) {
      try {
        polling.sleeper().sleep(wait);
        // Wait and retry if a request is rate limited. The pause exempts these requests, but the
        // restore brings back the cluster's own quotas.
        VaultSession limited = anyNode.with(RateLimitWait.upTo(ANSWER_LIMIT));
        ActiveNode active =
            limited.within(RESTORE_START).vault().findActiveNode(plan.target().addresses());
        List<VaultException> denials = new ArrayList<>();
        state = pause.end(DataApi.of(limited.at(active), "").within(ANSWER_LIMIT), denials::add);
        if (denials.isEmpty()) {
          return state;
        }
        throw denials.getFirst();
      } catch (InterruptedException again) {
        listener.reached(Stage.ENDING_PAUSE_FIRST);
        limit = time.clock().instant().plus(INTERRUPTED_LIMIT);
      } catch (IOException reason) {
        // A 403 needs an administrator, so report it even after another failure.
        boolean isDenied = reason instanceof VaultException.PermissionDenied;
        if (!reported || (isDenied && !wasDenied)) {
          listener.cannotEndYet(reported ? Optional.empty() : failure, reason);
        }
        reported = true;
        wasDenied |= isDenied;
        wait = Duration.ofSeconds(1);
      }
    }
    return state;
  }

  /** Aborts the upload, because the cluster was active during the pause. */
  private static final class NotQuietException extends IOException {}
}
