package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.gate.StandbyCheck;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;

/** Pauses the clients, restores a snapshot with the plan's records, and checks the items. */
public final class PauseRunner implements PauseWriter {
  private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(1);

  private final ClusterConnection connection;
  private final PausePlan plan;
  private final IoSupplier<Path> backupFileCreator;
  private final Listener listener;
  private final DeferredInterrupt interrupt = new DeferredInterrupt(InstantSource.system());

  /** Receives the progress events of a pause, in the order in which these methods are declared. */
  public interface Listener {
    /** Returns the listener for the events up to the end of the restore. */
    PauseListener newProgressListener();

    /** The restore is over, whether or not it has succeeded. */
    void onRestoreEnded(PauseResult result);

    /** Called after the backup was deleted, because the cluster is unchanged. */
    void onBackupDeleted() throws IOException;

    /** Called when the backup is kept, because the cluster may have changed. */
    void onBackupKept(Path backup, PauseResult result);

    void onChecking();

    void onChecked(PostPauseCheck check, PauseResult result);

    /** Called just before the runner throws, if the cluster may already have changed. */
    void onStoppedEarly();
  }

  /** The backup file receives the cluster's snapshot from just before the restore. */
  public PauseRunner(
      ClusterConnection connection,
      PausePlan plan,
      IoSupplier<Path> backupFileCreator,
      Listener listener) {
    this.connection = connection;
    this.plan = plan;
    this.backupFileCreator = backupFileCreator;
    this.listener = listener;
  }

  @Override
  public RunResult write(Runnable onMayHaveChanged) throws IOException, InterruptedException {
    RunResult result;
    try (TempFile reencryptedFile = TempFile.createIn(connection.temporaryDirectory())) {
      plan.snapshotMerge().reencryptIfNeeded(reencryptedFile);
      result = pauseAndCheck(onMayHaveChanged);
    }
    interrupt.resume();
    return result;
  }

  private RunResult pauseAndCheck(Runnable onMayHaveChanged)
      throws IOException, InterruptedException {
    VaultSession session = connection.logIn();
    requireAsPlanned(session);
    PauseListener progress = listener.newProgressListener();
    PausedRestore restore =
        new PausedRestore(session, plan, progress, PollTimer.REAL_TIME, interrupt);
    ItemReadBack readBack = ItemReadBack.readBaseline(session, plan.itemsToVerify());
    Path backup = backupFileCreator.get();
    PauseResult result =
        restore.run(
            new PausedRestore.Options(
                System.getProperty("user.name", ""), backup, connection.temporaryDirectory()));
    listener.onRestoreEnded(result);
    boolean mayHaveChanged = result.effect() != RestoreEffect.UNCHANGED;
    if (mayHaveChanged) {
      onMayHaveChanged.run();
      listener.onBackupKept(backup, result);
    } else {
      Files.delete(backup);
      listener.onBackupDeleted();
    }
    try {
      result.requireSuccess();
      listener.onChecking();
      PostPauseCheck check =
          interrupt.complete(
              DeferredInterrupt.Step.FINISH,
              () -> progress.onStage(RestoreStage.FINISHING_BEFORE_EXIT),
              () ->
                  ActiveNodeRoute.runDespiteGateway(
                      session,
                      plan.target().addresses(),
                      SEARCH_TIMEOUT,
                      active -> PostPauseCheck.finishAndVerify(active, plan, readBack)));
      listener.onChecked(check, result);
      return resultOf(check, result);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      if (mayHaveChanged) {
        listener.onStoppedEarly();
      }
      throw failure;
    }
  }

  /**
   * Fails if a storage record that the plan writes has changed since planning. The pause checks
   * this too, but by then clients are already blocked.
   */
  private void requireAsPlanned(VaultSession session) throws IOException, InterruptedException {
    // The plan's session still has the Raft index from the time of planning.
    if (session.node().highestRaftIndex() == plan.cluster().session().node().highestRaftIndex()) {
      return;
    }
    try (TempFile file = TempFile.createIn(connection.temporaryDirectory())) {
      UnpackedArchive content = connection.takeSnapshot(session, file);
      SealedSnapshot sealed =
          new SealedSnapshot(
              () -> content.openCursor(/* onPosition= */ _ -> {}, /* onClose= */ () -> {}));
      try (UnsealedSnapshot fresh = sealed.unsealWithKeysOf(plan.cluster().snapshot())) {
        plan.snapshotMerge().requireApplicableTo(fresh);
      }
    }
  }

  private RunResult resultOf(PostPauseCheck check, PauseResult result) {
    List<Skip> brokenItems = new ArrayList<>();
    for (Map.Entry<String, List<String>> problem : check.problems().entrySet()) {
      FullPath path = new FullPath(problem.getKey());
      for (String error : problem.getValue()) {
        Note reason = ItemProblem.ERROR.note(TerminalText.escapeLine(error));
        brokenItems.add(new Skip(path, Skip.Category.NEEDS_REPAIR, reason));
      }
    }
    List<Note> notices = new ArrayList<>();
    if (result.mayHaveLostWrites()) {
      notices.add(PlanNotice.LOST_WRITES.note());
    }
    // A standby counts if it is still paused or outdated, but not if it couldn't be checked.
    if (result.pauseState().mayBePaused()
        || check.standbyProblems().stream().anyMatch(StandbyCheck.StandbyProblem::isStale)) {
      notices.add(PlanNotice.CLUSTER_NEEDS_ATTENTION.note());
    }
    return RunResult.of(List.of(), brokenItems, notices);
  }
}
