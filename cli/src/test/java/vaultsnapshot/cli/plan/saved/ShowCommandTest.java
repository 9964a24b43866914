package vaultsnapshot.cli.plan.saved;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.Commands;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.saved.PlanMacs;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.plans.SamplePlans;

final class ShowCommandTest {
  @TempDir private Path home;

  private TestCommandLine show(String content, int exitCode) throws IOException {
    Files.writeString(home.resolve("shown.json"), content);
    TestCommandLine cli = new TestCommandLine(Map.of("HOME", home.toString()));
    assertThat(cli.run(List.of(), "show", "~/shown.json")).as(cli::err).isEqualTo(exitCode);
    return cli;
  }

  private String showIfValid(Path file) throws InvalidInputException {
    PlanFile.read(file, "show");
    TestCommandLine cli = new TestCommandLine(Map.of());
    assertThat(cli.run(List.of(), "show", file.toString())).as(cli::err).isIn(0, 2);
    return cli.out() + cli.err();
  }

  private String showOnTerminal(String typed, String... options) throws IOException {
    save(SamplePlans.incident(90));
    ByteArrayOutputStream screen = new ByteArrayOutputStream();
    PrintStream out = new SafeOutput(screen);
    CommandContext context =
        Contexts.of(
                Map.of(),
                new ByteArrayInputStream(typed.getBytes(UTF_8)),
                out,
                out,
                true,
                InstantSource.system())
            .withLayouts(new Layout.StreamLayouts(new Layout(100), new Layout(100), true));
    String[] arguments =
        Stream.concat(Stream.of("show", home.resolve("plan.json").toString()), Stream.of(options))
            .toArray(String[]::new);
    assertThat(new Commands(context).run(arguments)).isZero();
    return screen.toString(UTF_8);
  }

  @Test
  void terminalStartsWithOneScreenThatHasTheUnusualChange() throws IOException {
    for (String quit : List.of("q\n", "")) {
      String screen = showOnTerminal(quit);
      assertThat(screen).contains("Command:", "stripe", "This plan is shortened");
      assertThat(screen.lines()).hasSizeLessThanOrEqualTo(40);
    }
  }

  @Test
  void pagesAddUpToAllDetails() throws IOException {
    String paged = showOnTerminal("\n".repeat(50));
    assertThat(paged).contains("Enter for more");
    assertThat(paged.replaceAll("(?s)Plan for \\S+, line .*?quit: ", ""))
        .endsWith(showOnTerminal("", "--all"));
  }

  private String save(PlanReport report) throws IOException {
    SavedPlan.write(
        home.resolve("plan.json"),
        report,
        Json.of(
            "paths",
            List.of(),
            "lines",
            List.of(),
            "exclude",
            List.of(),
            "oldCredentials",
            List.of(),
            "exact",
            false,
            "window",
            JsonMapper.toObject(report.incidentWindow())),
        new PlanMacs(new byte[32]),
        SamplePlans.NOW);
    return Files.readString(home.resolve("plan.json"));
  }

  @Test
  void showsWhatItsAuthorSawAndNoStoredMessage() throws IOException {
    PlanReport report = SamplePlans.incident(2);

    String shown = show(save(report).replace("\"message\": \"", "\"message\": \"forged"), 0).out();

    assertThat(shown)
        .startsWith("Command:  undo\nSaved:    2026-12-24 16:30:00 UTC")
        .contains("by " + System.getProperty("user.name"))
        .contains(
            Line.join(new PlanRenderer(report, Layout.PLAIN, SamplePlans.NOW).renderAllItems())
                .replace("./vault", "vault"));
  }

  @Test
  void showsAPlanOfAnEarlierRelease() throws IOException {
    assertThat(
            show(
                    Files.readString(
                        Repository.file("cli/src/test/resources/saved-plans/undo.json")),
                    0)
                .out())
        .contains("token_ttl: 1h -> 1m", "Downtime");
  }

  static List<Path> releasedPlans() throws IOException {
    try (Stream<Path> files = Files.walk(Repository.file("cli/src/test/resources/saved-plans"))) {
      return files
          .filter(file -> file.toString().endsWith(".json") && !file.endsWith("keys.json"))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releasedPlans")
  void showsEveryPathOfAReleasedPlan(Path file) throws IOException {
    String text = Files.readString(file);
    JsonObject plan = Json.parseObject(text).orElseThrow();

    String shown = show(text, 0).out();

    assertThat(Stream.of("changes", "skipped").flatMap(list -> Json.objects(plan, list).stream()))
        .isNotEmpty()
        .allSatisfy(entry -> assertThat(shown).contains(entry.get("path").getAsString()));
  }

  @ParameterizedTest
  @CsvSource({
    "0.18/undo-times, not reverted: it was only written outside",
    "0.19/undo-rollback, version 2"
  })
  void retiredCodeShowsTheStoredMessage(String plan, String message) throws IOException {
    Path file = Repository.file("cli/src/test/resources/saved-plans/" + plan + ".json");

    assertThat(show(Files.readString(file), 0).out())
        .containsSubsequence("the file's own text", "  > " + message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"changes", "skipped", "notices"})
  void storedMessageCannotImitateALineOfThePlan(String list) throws IOException {
    String forged = "Plan: forged";
    String message =
        "\u001b[2J\r%1$s\n  + %1$s%2$s%1$s %3$s"
            .formatted(forged, " ".repeat(200), "x".repeat(200));
    JsonObject plan = Json.parseObject(save(SamplePlans.incident(2))).orElseThrow();
    JsonObject note = Json.of("code", "retired", "reason", "retired", "message", message);
    if (list.equals("changes")) {
      Json.objects(plan, list).getFirst().add("notes", Json.of("n", List.of(note)).get("n"));
    } else {
      note.asMap().putAll(Json.of("path", "secret/a", "category", "omitted").asMap());
      plan.getAsJsonArray(list).add(note);
    }

    String shown = show(plan.toString(), 0).out();

    assertThat(shown).doesNotContain("\u001b", "\r");
    assertThat(shown.lines().filter(line -> line.contains("forged") || line.contains("xxx")))
        .hasSizeGreaterThan(3)
        .allMatch(line -> line.matches(" +> .*") && line.length() < 80);
  }

  @Test
  void showsTheRecordOfARun() throws IOException {
    assertThat(
            show(Files.readString(Repository.file("cli/src/test/resources/plans/undo.json")), 0)
                .out())
        .containsSubsequence("Plan:", "Result: partial", "4 written, 1 conflict");
  }

  @Test
  void wrongValueOfANoteIsNamed() throws IOException {
    Plan plan =
        SamplePlans.plan(
            SamplePlans.rotated("a").plusNotes(List.of(SideEffect.WITH_SECRET_IDS.note(77))));

    assertThat(
            show(
                    save(SamplePlans.report(PlanReport.Operation.UNDO, plan))
                        .replace("\"77\"", "\"many\""),
                    2)
                .err())
        .contains("'with-secret-ids' has a missing or invalid value");
  }

  @Test
  void noTextOfTheFileStartsALineOrControlsTheTerminal() throws IOException {
    String text = Files.readString(Repository.file("cli/src/test/resources/saved-plans/undo.json"));
    Path file = home.resolve("edited.json");
    for (MatchResult string : Pattern.compile("\"[^\"]*\"").matcher(text).results().toList()) {
      Files.writeString(
          file,
          text.substring(0, string.start())
              + "\"\\u001b[2J\\r\\nforged\""
              + text.substring(string.end()));
      try {
        assertThat(showIfValid(file))
            .doesNotContain("\u001b", "\r")
            .doesNotContainPattern("\n *forged");
      } catch (InvalidInputException refused) {
        assertThat(refused).hasMessageNotContaining("forged");
      }
    }
  }
}
