package vaultsnapshot.cli.plan.saved;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.plans.SamplePlans.change;
import static vaultsnapshot.support.plans.SamplePlans.incident;
import static vaultsnapshot.support.plans.SamplePlans.plan;
import static vaultsnapshot.support.plans.SamplePlans.report;
import static vaultsnapshot.support.plans.SamplePlans.rotated;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.PlannedChange.Action;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.saved.PlanMacs;
import vaultsnapshot.recovery.saved.SavedPlanCheck;
import vaultsnapshot.support.plans.SamplePlans;

final class SavedPlanTest {

  private static final PlanMacs MACS = new PlanMacs(new byte[32]);
  @TempDir private Path directory;

  private Path save(Plan plan) throws IOException {
    Path file = directory.resolve("plan.json");
    UndoArguments request =
        new UndoArguments(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            false,
            TimeWindow.UNLIMITED,
            Optional.empty(),
            Optional.empty());
    SavedPlan.write(
        file, report(Operation.UNDO, plan), JsonMapper.toObject(request), MACS, SamplePlans.NOW);
    return file;
  }

  private static List<Skip> outdated(Path file, Plan fresh)
      throws IOException, InterruptedException {
    return new SavedPlanCheck(SavedPlan.read(file, Operation.UNDO).approvedPlan(), MACS)
        .findBlockers(fresh, _ -> true, fresh);
  }

  @Test
  void fileHoldsTheWholePlan() throws Exception {
    for (Plan plan :
        List.of(
            incident(3).plan(),
            SamplePlans.policy().plan(),
            plan(
                change(
                    Action.CREATE,
                    "sys/policies/acl/odd",
                    new FieldDiff.PolicyDocument("policy", "", "# \uFFFD \u009b \u202e"))))) {
      assertThat(SavedPlan.read(save(plan), Operation.UNDO).approvedPlan().plan()).isEqualTo(plan);
      assertThat(outdated(save(plan), plan)).isEmpty();
    }
  }

  @Test
  void planOverTheLimitIsNotSaved(@TempDir Path directory) {
    Path file = directory.resolve("plan.json");
    // Each of these characters takes three bytes.
    JsonObject request = Json.of("lines", Collections.nCopies(90, "€".repeat(1 << 20)));

    assertThatThrownBy(() ->
            SavedPlan.write(file, report(Operation.UNDO, plan()), request, MACS, SamplePlans.NOW))
        .hasMessageContaining("larger than 256 MiB");
    assertThat(file).doesNotExist();
  }

  @Test
  void fileInAnotherEncodingIsRejected() throws IOException {
    Path file = save(plan(rotated("kv/müller")));
    Files.writeString(file, Files.readString(file), StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> SavedPlan.read(file, Operation.UNDO))
        .hasMessageContaining("not UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "irreversible\": true|irreversible\": false",
        "access\": true|access\": false",
        "+ path|+ # path",
        "\"1h\"|\"2h\""
      })
  void fileThatUnderstatesAChangeIsOutdated(String text, String edited) throws Exception {
    Plan plan =
        plan(
            Stream.of(incident(0), SamplePlans.policy())
                .flatMap(each -> each.plan().changes().stream())
                .toArray(PlannedChange[]::new));
    Path file = save(plan);
    Files.writeString(file, Files.readString(file).replace(text, edited));

    assertThat(outdated(file, plan)).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3, newer version", "'\"2\"', is not a saved plan", "null, is not a saved plan"})
  void unknownFormatIsRejected(String version, String problem) throws IOException {
    Path file = save(plan());
    Files.writeString(
        file, Files.readString(file).replace("formatVersion\": 1", "formatVersion\": " + version));

    assertThatThrownBy(() -> PlanFile.read(file, "show")).hasMessageContaining(problem);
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
  void damagedFileIsReadOrExplained() throws Exception {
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
        outdated(file, incident(0).plan());
      } catch (InvalidInputException explained) {
        assertThat(explained).hasMessageStartingWith("--plan: ");
      }
    }
  }
}
