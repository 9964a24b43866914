package vaultsnapshot.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.cli.plan.SamplePlans.change;
import static vaultsnapshot.cli.plan.SamplePlans.incident;
import static vaultsnapshot.cli.plan.SamplePlans.plan;
import static vaultsnapshot.cli.plan.SamplePlans.report;
import static vaultsnapshot.cli.plan.SamplePlans.rotated;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.PlannedChange.Action;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;

final class SavedPlanTest {

  @TempDir private Path directory;

  private Path save(Plan plan) throws IOException {
    Path file = directory.resolve("plan.json");
    SavedPlan.write(file, report(Operation.UNDO, plan), Json.of(), SavedPlanTest::mac);
    return file;
  }

  private List<Note.Code> outdated(Plan saved, Plan fresh) throws IOException {
    return new SavedPlanCheck(SavedPlan.read(save(saved), Operation.UNDO))
        .findOutdated(fresh, fresh, _ -> true, SavedPlanTest::mac).stream()
            .map(skip -> skip.reasons().getFirst().code())
            .toList();
  }

  @Test
  void unchangedPlanIsCurrent() throws IOException {
    assertThat(outdated(incident(3).plan(), incident(3).plan())).isEmpty();
  }

  @Test
  void newPauseOutdatesIt() throws IOException {
    PlannedChange paused = change(Action.CREATE, "auth/jwt/role/a");
    PlannedChange online =
        new PlannedChange(
            paused.path(),
            paused.action(),
            List.of(),
            List.of(),
            paused.access(),
            false,
            List.of(),
            0);

    assertThat(outdated(plan(online), plan(paused))).containsExactly(Problem.NEEDS_NEW_PAUSE);
    assertThat(outdated(plan(paused), plan(online))).isEmpty();
  }

  @Test
  void fileThatUnderstatesAChangeIsOutdated() throws IOException {
    assertThat(outdated(plan(change(Action.UPDATE, "kv/a")), plan(rotated("kv/a"))))
        .containsExactly(Problem.CHANGED_SINCE_SAVED);
    assertThat(
            outdated(
                plan(rotated("kv/a")),
                plan(rotated("kv/a").noting(List.of(SideEffect.DELETED_AFTER.note("1h"))))))
        .containsExactly(Problem.CHANGED_SINCE_SAVED);
  }

  @Test
  void followUpBelongsToItsChange() throws IOException {
    Plan fresh =
        plan(
            change(Action.UPDATE, "pki/issuer/root")
                .noting(List.of(SideEffect.REBUILDS_CRL.note())));

    assertThat(outdated(plan(change(Action.CREATE, "pki/")), fresh)).isEmpty();
    assertThat(outdated(plan(change(Action.CREATE, "other/")), fresh))
        .containsExactly(Problem.NOT_IN_SAVED_PLAN);
  }

  @Test
  void mountThatWasReplacedSinceOutdatesIt() throws IOException {
    Plan plan = plan(change(Action.CREATE, "kv/a"));

    assertThat(
            outdated(
                plan,
                plan.withNotices(List.of(Notice.DIFFERENT_ENGINE.about(new FullPath("kv/"))))))
        .containsExactly(Problem.CHANGED_SINCE_SAVED);
  }

  @Test
  void otherFilesAreNotOverwritten() throws IOException {
    Path keys = Files.writeString(directory.resolve("plan.json"), "{\"keys\":[]}");

    assertThatThrownBy(() -> save(plan())).hasMessageContaining("is not a saved plan");
    assertThat(keys).hasContent("{\"keys\":[]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void fileSavedOnWindowsIsTheSamePlan(Charset charset) throws IOException {
    Path file = save(plan(rotated("kv/müller")));
    SavedPlan original = SavedPlan.read(file, Operation.UNDO);
    Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n"), charset);

    assertThat(SavedPlan.read(file, Operation.UNDO)).isEqualTo(original);
  }

  @Test
  void damagedFileIsReadOrExplained() throws IOException {
    Path file = save(incident(0).plan());
    String text = Files.readString(file).strip();
    List<MatchResult> values =
        Pattern.compile("\"[^\"]*\"|true|false|\\{[^{}]*}|\\[[^\\[\\]]*]")
            .matcher(text)
            .results()
            .toList();
    List<String> others = List.of("null", "7", "[]", "{}", "[null]", "\"x\"", "[1,2]");
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      Files.writeString(file, text.substring(0, random.nextInt(text.length())));
      assertThatThrownBy(() -> SavedPlan.read(file, Operation.UNDO))
          .hasMessageContaining("truncated");

      MatchResult value = values.get(random.nextInt(values.size()));
      Files.writeString(
          file,
          text.substring(0, value.start())
              + others.get(random.nextInt(others.size()))
              + text.substring(value.end()));
      try {
        new SavedPlanCheck(SavedPlan.read(file, Operation.UNDO))
            .findOutdated(incident(0).plan(), incident(0).plan(), _ -> true, SavedPlanTest::mac);
      } catch (InvalidInputException explained) {
        assertThat(explained).hasMessageContaining("Nothing was changed");
      }
    }
  }

  private static String mac(PlannedChange change) {
    return "mac " + change.state();
  }
}
