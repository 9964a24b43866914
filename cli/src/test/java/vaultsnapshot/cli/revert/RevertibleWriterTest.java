package vaultsnapshot.cli.revert;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.pause.RunRecorder;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.revert.RevertibleWriter.Writes;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.plans.SamplePlans;

/** Which files a run has in each phase. */
final class RevertibleWriterTest {
  private static final String SECRET = "secret/db";
  private static final String USER = "auth/userpass/users/ann";

  @TempDir private Path state;
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private boolean downloadBreaks;

  @Test
  void instructionsAreSavedBeforeTheFirstWrite() throws Exception {
    assertThat(backupOf(SECRET).prepareAndShouldProceed(() -> false)).isTrue();

    assertThat(files())
        .containsExactlyInAnyOrder("before.snap", "paths", "planned.json", "revert.txt");
    assertThat(instructions()).contains("before the first write").doesNotContain("after.snap");
  }

  @Test
  void endedRunIsRevertedBetweenTwoSnapshots() throws Exception {
    RevertibleWriter recorder = backupOf(SECRET);
    recorder.prepareAndShouldProceed(() -> false);

    recorder.end(written(SECRET, true));

    assertThat(files())
        .containsExactlyInAnyOrder(
            "before.snap", "after.snap", "paths", "planned.json", "revert.txt");
    assertThat(instructions()).containsSubsequence("undo", "before.snap", "after.snap");
  }

  @Test
  void instructionsAreUpdatedAfterCtrlC() throws Exception {
    RevertibleWriter recorder = backupOf(SECRET);
    recorder.prepareAndShouldProceed(() -> false);

    Thread.currentThread().interrupt();
    recorder.end(written(SECRET, false));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(instructions()).containsSubsequence("undo", "before.snap", "after.snap");
  }

  @Test
  void failedBackupLeavesNoSnapshotAndCanBeDeclined() throws Exception {
    downloadBreaks = true;

    assertThat(backupOf(SECRET).prepareAndShouldProceed(() -> false)).isFalse();

    assertThat(files()).isEmpty();
    assertThat(screen.toString(UTF_8)).contains("a run can't be reverted");
  }

  @Test
  void failedSecondSnapshotIsDeletedAndTheFirstStays() throws Exception {
    RevertibleWriter recorder = backupOf(SECRET);
    recorder.prepareAndShouldProceed(() -> false);
    downloadBreaks = true;

    recorder.end(written(SECRET, true));

    assertThat(files())
        .containsExactlyInAnyOrder("before.snap", "paths", "planned.json", "revert.txt");
    assertThat(instructions()).contains("and also any later edits");
  }

  @Test
  void runThatSentNothingLeavesNothing() throws Exception {
    RevertibleWriter recorder = backupOf(SECRET);
    recorder.prepareAndShouldProceed(() -> false);

    recorder.end(new Writes(Set.of(), Set.of(), false, true));

    assertThat(files()).isEmpty();
  }

  @Test
  void refusedWriteKeepsTheFirstSnapshot() throws Exception {
    RevertibleWriter recorder = backupOf(SECRET);
    recorder.prepareAndShouldProceed(() -> false);

    recorder.end(new Writes(Set.of(), Set.of(), true, true));

    assertThat(files()).contains("before.snap").doesNotContain("revert.txt");
  }

  @Test
  void stoppedPauseKeepsItsOwnBackupAndTakesNoSnapshot() throws Exception {
    RevertibleWriter recorder = backupOf(USER);
    recorder.prepareAndShouldProceed(() -> false);
    assertThat(files()).isEmpty();

    assertThat(
            recorder.trySaveWithPauseBackup(Path.of("pause.snap"), "Restore it as a last resort."))
        .isTrue();
    recorder.end(written(USER, false));

    assertThat(files()).containsExactlyInAnyOrder("paths", "planned.json", "revert.txt");
    assertThat(instructions())
        .containsSubsequence("undo pause.snap", "last resort", "and pause.snap");
  }

  private static Writes written(String path, boolean hasEnded) {
    Set<FullPath> paths = Set.of(new FullPath(path));
    return new Writes(paths, paths, true, hasEnded);
  }

  @Test
  void pathsThatUndoWouldRefuseAreNotSaved() throws Exception {
    String path = "secret/" + "a/".repeat(300) + "b";
    RevertibleWriter recorder = backupOf(path);
    recorder.prepareAndShouldProceed(() -> false);

    recorder.end(written(path, true));

    assertThat(files()).contains("before.snap").doesNotContain("paths");
    assertThat(screen.toString(UTF_8)).contains("The written paths couldn't be saved");
  }

  private RevertibleWriter backupOf(String path) {
    CommandContext context =
        Contexts.of(
            Map.of("XDG_STATE_HOME", state.toString()),
            InputStream.nullInputStream(),
            new SafeOutput(screen),
            new SafeOutput(screen),
            true,
            InstantSource.system());
    PlanReport report =
        SamplePlans.report(Operation.RECOVER, SamplePlans.plan(SamplePlans.rotated(path)))
            .withBackupDecision(Optional.of(PlanReport.BackupDecision.WILL_BE_TAKEN));
    RunRecorder recorder = new RunRecorder(context, Operation.RECOVER, false);
    return new RevertibleWriter(
        context, new RunFiles(context, this::download), report, Optional.empty(), recorder, true);
  }

  private void download(IoSupplier<OutputStream> file, String activity)
      throws IOException, InterruptedException {
    try (OutputStream out = file.get()) {
      out.write(activity.getBytes(UTF_8));
    }
    if (downloadBreaks) {
      throw new ExplainedException("The connection broke");
    }
  }

  private List<String> files() throws IOException {
    return allFiles().stream().map(file -> file.getFileName().toString()).toList();
  }

  private String instructions() throws IOException {
    return Files.readString(
        allFiles().stream().filter(file -> file.endsWith("revert.txt")).findFirst().orElseThrow());
  }

  private List<Path> allFiles() throws IOException {
    try (Stream<Path> all = Files.walk(state)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }
}
