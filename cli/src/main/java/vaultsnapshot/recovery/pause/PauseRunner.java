package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.PollingClock;
import vaultsnapshot.recovery.cluster.StandbyCheck;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;

/**
 * Pauses the clients, writes a plan's storage records by restoring a modified snapshot, and checks
 * that the recovered items work.
 */
public final class PauseRunner implements PauseWriter {
  private final ClusterConnection connection;
  private final PausePlan plan;
  private final Task<Path> backupFileCreator;
  private final Listener listener;

  /** Receives the progress events of a pause, in the order in which these methods are declared. */
  public interface Listener {
    PauseListener restoreListener();

    /** The restore is over, whether or not it has succeeded. */
    void onRestoreEnded(PauseResult result);

    /** Called after the backup was deleted, because the cluster is unchanged. */
    void onBackupDeleted() throws IOException;

    /** Called when the backup is kept, because the cluster may have changed. */
    void onBackupKept(Path backup, PauseResult result);

    void onChecking();

    void onChecked(PauseCheck check, PauseResult result);

    /** Called just before the runner throws, if the cluster may already have changed. */
    void onStoppedEarly();
  }

  /** The backup file receives the cluster's snapshot from just before the restore. */
  public PauseRunner(
      ClusterConnection connection,
      PausePlan plan,
      Task<Path> backupFileCreator,
      Listener listener) {
    this.connection = connection;
    this.plan = plan;
    this.backupFileCreator = backupFileCreator;
    this.listener = listener;
  }

  @Override
  public RunResult write(Runnable onMayHaveChanged) throws IOException, InterruptedException {
    try (StagedFile reencryptedFile = StagedFile.createIn(connection.temporaryDirectory())) {
      plan.merge().reencryptIfNeeded(reencryptedFile);
      return pauseAndCheck(onMayHaveChanged);
    }
  }

  private RunResult pauseAndCheck(Runnable onMayHaveChanged)
      throws IOException, InterruptedException {
    VaultSession cluster = connection.logIn();
    requireAsPlanned(cluster);
    PausedRestore restore =
        new PausedRestore(cluster, plan, listener.restoreListener(), PollingClock.REAL_TIME);
    ItemReadBack readBack = ItemReadBack.readBeforePause(cluster, plan.expectedItems());
    Path backup = backupFileCreator.run();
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
      PauseCheck check = PauseCheck.finishAndVerify(cluster, plan, readBack);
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
  private void requireAsPlanned(VaultSession cluster) throws IOException, InterruptedException {
    if (cluster.node().raftAppliedIndex() == plan.cluster().session().node().raftAppliedIndex()) {
      return;
    }
    try (StagedFile file = StagedFile.createIn(connection.temporaryDirectory())) {
      UnpackedArchive content = connection.takeSnapshot(cluster, file);
      SealedSnapshot sealedSnapshot =
          new SealedSnapshot(() -> content.startPass(_ -> {}, () -> {}));
      try (OpenSnapshot freshSnapshot = sealedSnapshot.unsealWith(plan.cluster().snapshot())) {
        plan.merge().requireApplicableTo(freshSnapshot);
      }
    }
  }

  private static RunResult resultOf(PauseCheck check, PauseResult result) {
    List<Skip> brokenItems = new ArrayList<>();
    for (Map.Entry<String, List<String>> problem : check.problems().entrySet()) {
      FullPath path = new FullPath(problem.getKey());
      for (String error : problem.getValue()) {
        Note reason = ItemProblem.ERROR.note(Printable.escapeLine(error));
        brokenItems.add(new Skip(path, Skip.Category.NEEDS_REPAIR, reason));
      }
    }
    List<Note> notices = new ArrayList<>();
    if (result.hasLostWrites()) {
      notices.add(PlanNotice.LOST_WRITES.note());
    }
    if (result.pauseState().mayBePaused()
        || check.standbyProblems().stream().anyMatch(StandbyCheck.StandbyProblem::isResponding)) {
      notices.add(PlanNotice.CLUSTER_NEEDS_ATTENTION.note());
    }
    return RunResult.of(List.of(), brokenItems, notices);
  }
}
