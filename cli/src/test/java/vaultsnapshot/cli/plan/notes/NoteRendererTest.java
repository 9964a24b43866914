package vaultsnapshot.cli.plan.notes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.plans.SamplePlans;

/** The notes with a flag, a marker or many values. A saved plan can give them any values. */
final class NoteRendererTest {
  private static final String ESCAPE = "\u001b";

  @ParameterizedTest
  @CsvSource({"true, an earlier snapshot, Earlier snapshot", "false, its neighbor, Its neighbor"})
  void otherSealKeyNamesItsWitness(boolean inS3, String witness, String label) {
    assertThat(text(SnapshotWarning.OTHER_SEAL_KEY.note("own", "a.snap", "other", inS3)))
        .contains(
            "than %s:\n  This snapshot: own\n  %s (a.snap): other\n".formatted(witness, label));
  }

  @ParameterizedTest
  @CsvSource({"true, the CLI has no earlier snapshot", "false, other files in a directory"})
  void unconfirmedSealKeySaysWhy(boolean inS3, String reason) {
    assertThat(text(SnapshotWarning.SEAL_KEY_UNCONFIRMED.note("own", inS3)))
        .contains("with the key own.", reason);
  }

  @ParameterizedTest
  @CsvSource({"a.snap, Earlier snapshot (a.snap)", "'', Earlier snapshots"})
  void uncomparedSealKeyNamesWhatWasUnreadable(String snapshot, String label) {
    assertThat(text(SnapshotWarning.SEAL_KEY_NOT_COMPARED.note("own", snapshot, "denied")))
        .contains("This snapshot: own\n  %s: denied\n".formatted(label));
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void heldVersionHasOnlyTheCommandsThatItNeeds(boolean isDeleted, boolean isSuperseded) {
    String text = text(ItemProblem.VERSION_STILL_HELD.note(3, isDeleted, isSuperseded));

    assertThat(text.contains("kv undelete -versions=3")).isEqualTo(isDeleted);
    assertThat(text.contains("kv rollback -version=3")).isEqualTo(isSuperseded);
  }

  @Test
  void uncertainVersionIsNotPromised() {
    assertThat(text(SideEffect.KEEPS_VERSION.note(3))).contains("3 stays");
    assertThat(text(SideEffect.KEEPS_VERSION.note(3, "uncertain"))).contains("supersedes");
  }

  @Test
  void wholeRecoveryIsNotOfferedInAnotherNamespace() {
    FullPath mount = new FullPath("kv/");

    assertThat(text(PlanNotice.WITHOUT_KV_HISTORY.noteAbout(mount))).contains("--whole");
    assertThat(text(PlanNotice.WITHOUT_KV_HISTORY.noteAbout(mount, "other-namespace")))
        .doesNotContain("--whole");
  }

  @Test
  void conflictNamesFieldsAsTheApiDoes() {
    assertThat(text(MergeSkipReason.EDITED_LATER.note("allowed_dnssans")))
        .endsWith("allowed_dns_sans");
  }

  static Stream<Note> forgedNotes() {
    String forged = "a" + ESCAPE + "[2J\nforged";
    return Stream.of(
        SnapshotWarning.OTHER_CLUSTER.note(forged, forged),
        SnapshotWarning.SEAL_KEY_UNAVAILABLE.note(forged, forged),
        SnapshotWarning.OTHER_SEAL_KEY.note(forged, forged, forged, true),
        SnapshotWarning.OTHER_SEAL_KEY.note(forged, forged, forged, false),
        SnapshotWarning.SEAL_KEY_NOT_COMPARED.note(forged, forged, forged),
        SnapshotWarning.SEAL_KEY_UNCONFIRMED.note(forged, true),
        SnapshotWarning.SEAL_KEY_UNCONFIRMED.note(forged, false),
        SnapshotWarning.DOUBTFUL_TIME.note(forged, 1, forged, 2),
        SnapshotWarning.RAFT_INDEX_DROPS.note(forged, 1, forged, 2),
        SnapshotWarning.SEVERAL_CLUSTERS.note(forged, 1, forged, 2, forged, forged),
        SnapshotWarning.OTHER_NODES.note(forged, forged, forged),
        ItemProblem.VERSION_STILL_HELD.note(forged, true, true));
  }

  @ParameterizedTest
  @MethodSource("forgedNotes")
  void controlCharactersAreEscaped(Note note) {
    assertThat(text(note)).contains("forged").doesNotContain(ESCAPE, "\nforged");
  }

  static Stream<Note> invalidNotes() {
    return Stream.of(
        SnapshotWarning.OTHER_SEAL_KEY.note("own", "a.snap", "other"),
        SnapshotWarning.SEAL_KEY_UNCONFIRMED.note("own", "yes"),
        SnapshotWarning.DOUBTFUL_TIME.note("b.snap", "one", "a.snap", 2),
        ItemProblem.VERSION_STILL_HELD.note(3, true));
  }

  @ParameterizedTest
  @MethodSource("invalidNotes")
  void invalidValueIsRejectedWhenItIsShown(Note note) {
    assertThatThrownBy(() -> text(note)).isInstanceOf(Note.InvalidArgument.class);
  }

  private static String text(Note note) {
    PlanReport report = SamplePlans.report(PlanReport.Operation.RECOVER, SamplePlans.plan());
    return new NoteRenderer(report, new FullPath("kv/a"), note).text();
  }
}
