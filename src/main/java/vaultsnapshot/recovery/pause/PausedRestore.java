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
import java.util.Optional;
import vaultsnapshot.core.archive.UnpackedArchive;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.MetricsInterval;
import vaultsnapshot.recovery.cluster.PauseState;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.RunningRequests;
import vaultsnapshot.recovery.cluster.ServerClock;
import vaultsnapshot.recovery.restore.Effect;
import vaultsnapshot.recovery.restore.Restore;
import vaultsnapshot.recovery.restore.Stage;
import vaultsnapshot.recovery.restore.TickGuard;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/**
 * Pauses the clients, takes a snapshot, adds lost data to it, and restores it.
 *
 * <p>The restore undoes all writes since the snapshot, and the pause doesn't stop every write. But
 * Vault ignores a snapshot without the checksums at its end. So the end is only sent if no request
 * is running, and the cluster has written nothing but expiries. See {@link LateWriteCheck}.
 */
public final class PausedRestore {
  /** A node that has received a whole snapshot stops answering its clients in this time. */
  private static final Duration RESTORE_START = Duration.ofSeconds(5);

  /** The upload, the check for late writes and the reader of the counters run at the same time. */
  private static final int CONNECTIONS = 3;

  /** Extra disk space for the data written since planning, and for the recovered data. */
  private static final long SPARE_BYTES = 32L << 20;

  private static final Duration DOWNLOAD_LIMIT = Duration.ofHours(1);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
  private static final Duration RECONNECT_LIMIT = Duration.ofMinutes(5);

  /**
   * After Ctrl-C, the process ends in 25 s, and must say before that whether clients are paused.
   */
  private static final Duration INTERRUPTED_LIMIT = Duration.ofSeconds(10);

  /**
   * Reaches any node. Everything but the end of the pause needs a session that is pinned to the
   * active one.
   */
  private final VaultSession anyNode;

  private final PausePlan plan;
  private final PauseListener listener;
  private final Polling time;
  private Effect effect = Effect.UNCHANGED;

  /**
   * What the last check for late writes saw. Volatile, because the HTTP client has a thread of its
   * own.
   */
  private volatile Activity activity = Activity.NONE;

  /**
   * What the user chooses.
   *
   * @param user who runs the command, for others who find the pause
   * @param backup an existing file, which gets the data from just before the restore
   */
  public record Options(String user, Path backup, Path temporaryFolder) {}

  public PausedRestore(VaultSession cluster, PausePlan plan, PauseListener listener, Polling time) {
    this.anyNode = cluster;
    this.plan = plan;
    this.listener = listener;
    this.time = time;
  }

  /**
   * Pauses the clients, and restores the merged snapshot. The pause is always ended, unless no node
   * can be reached.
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
      // The cluster's own rate limits can refuse the first request. Afterwards, its paths are
      // exempt.
      pause.begin(beforePause.data("").within(ANSWER_LIMIT));
      // The pause itself sets the quota that refuses requests, so waiting for it would be in vain.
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

  /** The pause writes the backup, and has the fresh and the merged snapshot in temporary files. */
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
   * Returns a session that is pinned to the active node. This runs before the pause, so that the
   * search adds no downtime.
   */
  private VaultSession secureConnections() throws IOException, InterruptedException {
    if (plan.target().standbys().isEmpty()) {
      return anyNode;
    }
    // This identifies the addresses that time out, so that the search after the restore tries them
    // last.
    anyNode.vault().findActiveNode(plan.target().addresses());
    VaultSession pinned = ActiveNodeRoute.forPause(anyNode, plan.target());
    pinned.openConnections(CONNECTIONS);
    return pinned;
  }

  /** Waits for the scheduled start, while clients can still work. Returns the server's clock. */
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
      // Counting starts with a metrics interval. Wait for one now, before clients are blocked.
      serverTime = ServerClock.exact(beforePause, time);
      Duration lead = plan.schedule().lead();
      time.sleeper().sleep(MetricsInterval.untilNext(serverTime.clock().instant().plus(lead)));
      requirePlannedLimits(beforePause);
    }
    return serverTime;
  }

  /** Repeats the checks of the cluster, which may have changed while the user reviewed the plan. */
  private void checkCluster(VaultSession beforePause) throws IOException, InterruptedException {
    // Clients don't need to be paused to find a request that never ends.
    new RunningRequests(beforePause, time).awaitEnd(listener::waitsFor);
    requirePlannedLimits(beforePause);
    ClientPause.checkToken(beforePause, plan.cluster().limits());
  }

  private void requirePlannedLimits(VaultSession beforePause)
      throws IOException, InterruptedException {
    ClientPause.requireNone(beforePause.data(""));
    if (!RateLimits.read(beforePause.data("")).equals(plan.cluster().limits())) {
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
      // Each attempt needs a new mark, because its snapshot contains the previous one.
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
        pause.requireIntact(cluster.data("").within(ANSWER_LIMIT));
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

  /** Writes the backup and the merged snapshot. */
  private LateWriteCheck.Baseline takeSnapshot(
      VaultSession cluster, Options options, StagedFile merged, Runnable tick)
      throws IOException, InterruptedException {
    try (StagedFile fresh = StagedFile.createIn(options.temporaryFolder())) {
      UnpackedArchive content = cluster.within(DOWNLOAD_LIMIT).unpackTo(fresh, _ -> tick.run());
      SealedSnapshot sealed = new SealedSnapshot(() -> content.open(_ -> tick.run(), () -> {}));
      try (OpenSnapshot paused = sealed.unsealWith(plan.cluster().snapshot())) {
        // Write both files in parallel, because clients are blocked meanwhile.
        ParallelCalls.run(calls -> {
          calls.add(() -> writeBackup(paused, options.backup()));
          calls.add(() -> plan.merge().writeMerged(paused, merged, merged::open));
        });
        return new LateWriteCheck.Baseline(
            content.raftIndex(), Rotation.findAll(paused, plan.cluster().mounts()));
      }
    }
  }

  private void writeBackup(OpenSnapshot paused, Path backup) throws IOException {
    try (FileChannel file = FileChannel.open(backup, StandardOpenOption.WRITE)) {
      plan.merge().writeBackup(paused, Channels.newOutputStream(file.truncate(0)));
      file.force(true);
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

  /** Ends the pause, and keeps retrying after Ctrl-C, a lost connection or a leader election. */
  private PauseState endPause(ClientPause pause, Optional<Exception> failure, Polling polling) {
    boolean interrupted =
        Thread.interrupted() || failure.filter(InterruptedException.class::isInstance).isPresent();
    listener.reached(interrupted ? Stage.ENDING_PAUSE_FIRST : Stage.ENDING_PAUSE);
    Instant limit = time.clock().instant().plus(interrupted ? INTERRUPTED_LIMIT : RECONNECT_LIMIT);
    // A restore that hasn't begun yet would undo the end of the pause.
    Duration wait =
        effect == Effect.UNCHANGED || effect == Effect.APPLIED ? Duration.ZERO : RESTORE_START;
    boolean reported = false;
    while (time.clock().instant().isBefore(limit)) {
      try {
        polling.sleeper().sleep(wait);
        // The pause exempts these requests, but the restore brings back the cluster's own quotas.
        VaultSession limited = anyNode.with(RateLimitWait.upTo(ANSWER_LIMIT));
        ActiveNode active =
            limited.within(RESTORE_START).vault().findActiveNode(plan.target().addresses());
        return pause.end(limited.at(active).data("").within(ANSWER_LIMIT));
      } catch (InterruptedException again) {
        listener.reached(Stage.ENDING_PAUSE_FIRST);
        limit = time.clock().instant().plus(INTERRUPTED_LIMIT);
      } catch (IOException reason) {
        if (!reported) {
          listener.cannotEndYet(failure, reason);
        }
        reported = true;
        wait = Duration.ofSeconds(1);
      }
    }
    return PauseState.UNKNOWN;
  }

  private static final class NotQuietException extends IOException {}
}
