package vaultsnapshot.recovery.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.RunResult.Status;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * The result of an undo, after an incident that changed a policy from "good" to "bad". Each test
 * says what the plan skipped, what the runner reported, and which text the policy has afterwards.
 */
final class VerdictTest {
  private static final FullPath POLICY = new FullPath("sys/policies/acl/app");
  private static final Note ERROR = ItemProblem.ERROR.note("connection reset");
  private static final Skip FAILED_WRITE = new Skip(POLICY, Category.FAILED, ERROR);
  private static final PlannedChange CHANGE =
      Difference.of(Difference.State.DIFFERENT, List.of())
          .toPlannedChange(POLICY, Optional.empty(), false);

  private static SnapshotDiff noLaterChanges;
  private static SnapshotDiff laterChanges;

  @BeforeAll
  static void compareRecordedSnapshots() throws IOException {
    try (UnsealedSnapshot before = OpenableSnapshots.incident("before");
        UnsealedSnapshot after = OpenableSnapshots.incident("after")) {
      noLaterChanges = SnapshotDiff.between(before, before, DiffScope.EVERYTHING);
      laterChanges = SnapshotDiff.between(before, after, DiffScope.EVERYTHING);
    }
  }

  @Test
  void revertedItemIsComplete() {
    assertThat(verdict("good").correctedResult(plan(), run()))
        .isEqualTo(new RunResult(Status.COMPLETE, List.of(POLICY), List.of(), List.of()));
  }

  @Test
  void itemThatMatchesIsWrittenEvenIfItsRequestFailed() {
    RunResult result = verdict("good").correctedResult(plan(), run(FAILED_WRITE));

    assertThat(result.status()).isEqualTo(Status.COMPLETE);
    assertThat(result.writtenPaths()).containsExactly(POLICY);
  }

  @Test
  void itemThatStillDiffersFailsEvenIfItsRequestSucceeded() {
    assertLeaves(
        verdict("bad").correctedResult(plan(), run()),
        new Skip(POLICY, Category.FAILED, ItemProblem.STILL_DIFFERS.note()));
  }

  @Test
  void failedWriteKeepsTheRunnersReason() {
    assertLeaves(verdict("bad").correctedResult(plan(), run(FAILED_WRITE)), FAILED_WRITE);
  }

  @Test
  void refusedWriteKeepsThePlansReason() {
    Skip locked =
        new Skip(
            POLICY,
            Category.FAILED,
            MergeSkipReason.NAMESPACE_LOCKED.noteAbout(new FullPath("team/")));
    Plan refusing = Plan.of(List.of(), List.of(locked), List.of(), 0);

    assertLeaves(verdict("bad").correctedResult(refusing, run()), locked);
    assertThat(verdict("good").correctedResult(refusing, run()).unresolved()).isEmpty();
  }

  @Test
  void neededRepairRemainsAlthoughTheItemMatches() {
    Skip repair = new Skip(POLICY, Category.NEEDS_REPAIR, ERROR);

    assertLeaves(verdict("good").correctedResult(plan(repair), run()), repair);
    assertLeaves(verdict("good").correctedResult(plan(), run(repair)), repair);
  }

  @Test
  void editDuringTheRunIsAConflict() {
    assertLeaves(verdict("edited").correctedResult(plan(), run()), conflict());
  }

  @Test
  void partlyWrittenItemIsNotMistakenForLaterWork() {
    assertLeaves(verdict("edited").correctedResult(plan(), run(partlyWritten())), partlyWritten());
  }

  @Test
  void plannedConflictRemainsBesideAPartialWrite() {
    assertLeaves(
        verdict("edited").correctedResult(plan(conflict()), run(partlyWritten())),
        conflict(),
        partlyWritten());
  }

  @Test
  void addedItemsAndNewCredentialsAreReportedWithoutFailing() {
    RunResult result = verdict("good", laterChanges).correctedResult(plan(), run());

    assertThat(result.status()).isEqualTo(Status.COMPLETE);
    assertThat(result.notices())
        .containsExactly(
            PlanNotice.ADDED_SINCE.noteAbout(new FullPath("sys/policies/acl/added")),
            PlanNotice.CREDENTIALS_CHANGED_SINCE.noteAbout(new FullPath("transit/keys/k")),
            PlanNotice.ISSUED_SINCE.note(1, 1));
  }

  private static void assertLeaves(RunResult result, Skip... remaining) {
    assertThat(result.unresolved()).containsExactly(remaining);
    assertThat(result.status()).isEqualTo(Status.PARTIAL);
    assertThat(result.writtenPaths()).isEmpty();
  }

  private static UndoVerdict verdict(String textAfterwards) {
    return verdict(textAfterwards, noLaterChanges);
  }

  private static UndoVerdict verdict(String textAfterwards, SnapshotDiff diff) {
    return new UndoVerdict(merge(textAfterwards), SampleMerge.states("", "", "", "").now, diff);
  }

  private static MergeResult merge(String textAfterwards) {
    return MergeResult.of(
        SampleMerge.states("", "policy app good", "policy app bad", "policy app " + textAfterwards),
        SampleMerge.selection(""));
  }

  private static Skip conflict() {
    return merge("edited").unrevertedChanges().getFirst().asSkip();
  }

  private static Skip partlyWritten() {
    return new Skip(POLICY, Category.FAILED, ItemProblem.PARTLY_WRITTEN.note());
  }

  private static Plan plan(Skip... skipped) {
    return Plan.of(List.of(CHANGE), List.of(skipped), List.of(), 0);
  }

  private static RunResult run(Skip... failures) {
    return RunResult.of(List.of(POLICY), List.of(failures), List.of());
  }
}
