package vaultsnapshot.cli.plan.suggest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.MergeSkipTexts;
import vaultsnapshot.cli.plan.notes.NoteRenderer;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.tasks.ParallelCalls;

final class SuggestedCommandTest {
  private static final String T1 = "2026-12-24T13:40Z";
  private static final String T2 = "2026-12-24T13:45Z";
  private static final CommandRenderer RENDERER =
      new CommandRenderer(
          "vs", "", Map.of(), false, "", "", ParallelCalls.DEFAULT_THREADS, Optional.empty());

  private static List<FullPath> paths(String... texts) {
    return Stream.of(texts).map(FullPath::new).toList();
  }

  private static Suggester after(SuggestedCommand run, String... differing) {
    return Suggester.of(RENDERER, run, paths(differing), /* canSuggestInteractiveUndo= */ true);
  }

  private static SuggestedUndo undo(Exclusions exclusions) {
    return new SuggestedUndo(T1, Optional.of(T2), Set.of(), Set.of(), false, exclusions, false);
  }

  private static SuggestedRecover recover(Exclusions exclusions, RequestedPath... paths) {
    return new SuggestedRecover(
        "s.snap",
        new LinkedHashSet<>(List.of(paths)),
        Optional.empty(),
        KvChoice.WHOLE_VALUE,
        Set.of(),
        exclusions,
        false);
  }

  private static SuggestedRecover recover(String... paths) {
    return SuggestedRecover.of("s.snap", paths(paths));
  }

  private static Exclusions excluded(String... paths) {
    return Exclusions.of(paths(paths), List.of());
  }

  private static String text(Suggester suggester, String item, Note note) {
    PlanReport.Operation operation =
        suggester.runningCommand().orElseThrow() instanceof SuggestedUndo
            ? PlanReport.Operation.UNDO
            : PlanReport.Operation.RECOVER;
    NoteRenderer words = new NoteRenderer(operation, suggester, new FullPath(item), note);
    return words.text() + "\n" + String.join("\n", MergeSkipTexts.remedyTexts(words));
  }

  private static List<String> commands(Suggester suggester, String item, Note note) {
    return text(suggester, item, note)
        .lines()
        .filter(line -> line.startsWith("  vs "))
        .map(line -> line.substring("  vs ".length()))
        .toList();
  }

  @Test
  void repeatedUndoKeepsItsTimesAndExclusions() {
    Suggester suggester = after(undo(excluded("kv/later")));

    assertThat(suggester.oldCredentialsUndoCommand(paths("auth/u/ann")))
        .hasValue(
            "\n  vs undo %s %s --exclude kv/later --old-credentials auth/u/ann".formatted(T1, T2));
    assertThat(suggester.addOptionAdvice(Flag.EXACT))
        .endsWith("%s %s --exclude kv/later --exact".formatted(T1, T2));
  }

  @Test
  void narrowedUndoKeepsOnlyTheExclusionsThatItNeeds() {
    Suggester suggester = after(undo(excluded("kv/later", "old/kept", "identity/entity/name/bob")));

    assertThat(
            commands(
                suggester,
                "old/a",
                MergeSkipReason.ENGINE_DISABLED.noteAbout(new FullPath("old/"))))
        .containsExactly("undo " + T1 + " --path old/ --exclude old/kept");
    assertThat(commands(suggester, "identity/group/name/dev", MergeSkipReason.DELETED_LATER.note()))
        .containsExactly(
            "undo " + T1 + " --path identity/group/name/dev --exclude identity/entity/name/bob");
  }

  @Test
  void exclusionThatCannotBeTypedLeavesOnlyUnrelatedCommands() {
    Suggester suggester = after(undo(Exclusions.of(List.of(), paths("moved/a"))));

    assertThat(suggester.addOptionAdvice(Flag.EXACT)).isEqualTo("add --exact.");
    assertThat(suggester.undoUpToNowAdvice(paths("moved/"))).contains(T1).doesNotContain("\n");
    assertThat(suggester.undoUpToNowAdvice(paths("kv/a"))).endsWith("--path kv/a");
  }

  @Test
  void changesBelowAConflictAreNotSelected() {
    Suggester suggester = after(undo(Exclusions.NONE), "kv/app", "kv/app/db");
    Note conflict = MergeSkipReason.DELETED_LATER.note();

    assertThat(commands(suggester, "kv/app", conflict))
        .containsExactly("undo " + T1 + " --path kv/app --exclude kv/app/");
    assertThat(commands(suggester, "kv/", conflict)).isEmpty();
  }

  @Test
  void overwriteNeverSpreadsToAFolder() {
    Suggester suggester = after(recover("kv/app/", "sys/policies/acl/web"));
    FullPath group = new FullPath("identity/group/name/dev");

    assertThat(
            commands(
                suggester,
                "sys/policies/acl/web",
                ItemProblem.DEAD_REFERENCE.noteAbout(group, "IDENTITY")))
        .containsExactly("recover identity/group/name/dev --exact --overwrite --snapshot s.snap");
    assertThat(
            commands(
                suggester,
                "sys/policies/acl/web",
                ItemProblem.BREAKS_REFERENCE.noteAbout(group, "IDENTITY")))
        .containsExactly(
            "recover sys/policies/acl/web identity/group/name/dev --exact --overwrite --snapshot s.snap");
    assertThat(commands(suggester, "sys/policies/acl/web", ItemProblem.NEEDS_OVERWRITE.note()))
        .containsExactly("recover sys/policies/acl/web --overwrite --snapshot s.snap");
  }

  @Test
  void copyIsOnlyEverRepeated() {
    Suggester folder =
        after(recover(Exclusions.NONE, RequestedPath.of("t/", Optional.of("copy/"))));
    Suggester item = after(recover(Exclusions.NONE, RequestedPath.of("kv/a", Optional.of("kv/b"))));

    assertThat(
            Stream.of(
                ItemProblem.DIFFERENT_KEY.note(),
                ItemProblem.KEY_TRIMMED.note(2),
                ItemProblem.RETRY_WITH_OVERWRITE.note(),
                ItemProblem.NEEDS_EXACT.note("exportable"),
                ItemProblem.ISSUER_MISSING.noteAbout(new FullPath("t/issuer/a")),
                PlanNotice.WITHOUT_KV_HISTORY.noteAbout(new FullPath("copy/"))))
        .allSatisfy(note -> assertThat(commands(folder, "copy/keys/a", note)).isEmpty());
    assertThat(folder.interactiveUndoCommand()).isEmpty();
    assertThat(commands(item, "kv/b", ItemProblem.NEEDS_OVERWRITE.note()))
        .containsExactly("recover kv/a --to kv/b --overwrite --snapshot s.snap");
  }

  @Test
  void keyInAReplacedMountIsOnlyOfferedAsACopy() {
    assertThat(
            commands(
                after(recover("t/")),
                "t/keys/a",
                ItemProblem.DIFFERENT_KEY.note(ItemProblem.IN_OTHER_MOUNT)))
        .containsExactly("recover t/keys/a --to t/keys/a-recovered --snapshot s.snap");
  }

  @Test
  void itemInAMovedMountIsNotRecoveredByItsNewPath() {
    assertThat(commands(after(recover("old/a")), "new/a", ItemProblem.NEEDS_OVERWRITE.note()))
        .containsExactly("recover old/a --overwrite --snapshot s.snap");
    assertThat(text(after(recover("old/a", "old/b")), "new/a", ItemProblem.NEEDS_OVERWRITE.note()))
        .contains("--overwrite --snapshot s.snap")
        .doesNotContain("vs recover");
  }

  @Test
  void excludedPathIsNeverSuggested() {
    Suggester suggester = after(recover(excluded("pki/issuer/"), RequestedPath.of("pki/")));

    assertThat(
            commands(
                suggester,
                "pki/roles/web",
                ItemProblem.ISSUER_MISSING.noteAbout(new FullPath("pki/issuer/a"))))
        .isEmpty();
    assertThat(suggester.interactiveUndoCommand()).isEmpty();
  }

  @Test
  void secretThatThisPlanSparesIsRecoveredFromASkippedPlansSnapshot() {
    Suggester suggester = after(recover("kv/")).withSparedSecrets(paths("kv/db"));

    assertThat(suggester.recoverFromSnapshotAdvice("newer.snap", paths("kv/db")))
        .isEqualTo("run:\n  vs recover kv/db --snapshot newer.snap");
  }

  @Test
  void undoIsNotSuggestedBesideASparedSecret() {
    Suggester suggester = after(recover("kv/"));

    assertThat(suggester.interactiveUndoCommand()).hasValue("\n  vs undo --path kv/");
    assertThat(suggester.withSparedSecrets(paths("kv/db")).interactiveUndoCommand()).isEmpty();
  }

  @Test
  void whatWasNotComparedGetsNoCommand() {
    assertThat(
            Stream.of(
                MergeSkipReason.ALREADY_DELETED.note(),
                OmissionReason.UNCOMPARED.note(),
                OmissionReason.MFA_SECRETS.note(),
                ItemProblem.DEAD_REFERENCE.noteAbout(new FullPath("auth/approle/role/a"), "ROLE")))
        .allSatisfy(note -> assertThat(commands(after(recover("kv/")), "kv/a", note)).isEmpty());
  }

  @Test
  void pathOutsideTheNamespaceCannotBeTyped() {
    assertThat(recover("other/kv/a").words("team")).isEmpty();
    assertThat(recover("kv//a").words("")).isEmpty();
    assertThat(recover("team/-kv/a").words("team"))
        .hasValue(List.of("recover", "/-kv/a", "--snapshot", "s.snap"));
  }
}
