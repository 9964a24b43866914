package vaultsnapshot.cli.plan.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SamplePlans.change;
import static vaultsnapshot.support.plans.SamplePlans.incident;
import static vaultsnapshot.support.plans.SamplePlans.plan;
import static vaultsnapshot.support.plans.SamplePlans.report;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.plan.notes.MergeSkipTexts;
import vaultsnapshot.cli.plan.notes.NoteRenderer;
import vaultsnapshot.cli.plan.policy.PolicyDiff;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.PlannedChange.Action;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.GoldenFile;
import vaultsnapshot.support.plans.SamplePlans;

/**
 * Compares screens with the files in {@code cli/src/test/resources/plans}. {@code -Dgolden=update}
 * rewrites them.
 */
final class PlanRendererTest {
  private static final Layout TERMINAL = new Layout(80);

  private static void assertGolden(String name, String actual) throws IOException {
    GoldenFile.assertMatches("cli/src/test/resources/plans/" + name, actual.strip() + "\n");
  }

  private static List<Line> screen(PlanReport report) {
    return new PlanRenderer(report, TERMINAL, SamplePlans.NOW).renderToFit("type d");
  }

  private static RunResult resultOf(Plan plan, List<Skip> remaining) {
    return RunResult.of(
        plan.changes().stream().map(PlannedChange::path).toList(), remaining, List.of());
  }

  @Test
  void policyHasALineDiff() throws IOException {
    assertGolden("policy.txt", Line.join(screen(SamplePlans.policy())));
  }

  @Test
  void planThatFitsIsNotFolded() throws IOException {
    assertGolden("small-undo.txt", Line.join(screen(incident(1))));
  }

  @Test
  void foldedPlanStillNamesTheRiskyChanges() throws IOException {
    assertGolden("large-undo.txt", Line.join(screen(incident(30))));
  }

  @Test
  void unusualChangesStandOutInASmallWindow() throws IOException {
    Layout window = new Layout(100, new Layout.TerminalSize(35, 100));
    List<Line> lines =
        new PlanRenderer(SamplePlans.badApply(), window, SamplePlans.NOW).renderToFit("type d");

    assertThat(Line.height(lines, window)).isLessThanOrEqualTo(33);
    assertThat(Line.join(lines))
        .contains(
            "svc-17/db  written 13:36", "svc-58/db  written 13:46", "-'*'", "- path \"secret/*\"");
    assertGolden("bad-apply.txt", Line.join(lines));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void pageCountsWrappedLines(int width) {
    List<Line> lines = Collections.nCopies(50, new Line("x".repeat(101), Layout.Colour.NONE));

    assertThat(Line.firstPage(lines, "More?", new Layout(width, new Layout.TerminalSize(35, 100))))
        .hasSize(17);
  }

  @Test
  void jsonHasThePlanAndTheResult() throws IOException {
    PlanJson json = new PlanJson(incident(0));
    JsonObject document = json.planDocument();
    document.add(
        "result", json.resultJson(resultOf(json.report().plan(), json.report().plan().failures())));
    assertGolden("undo.json", PlanJson.format(document));
  }

  @Test
  void resultCountsTheItemsThatNeedOverwrite() {
    PlanReport report = SamplePlans.policy();
    Skip kept =
        new Skip(new FullPath("secret/a"), Skip.Category.KEPT, OmissionReason.DIFFERS.note());
    RunResult result = resultOf(report.plan(), List.of(kept));

    assertThat(Line.join(new ResultRenderer(report, result, Layout.PLAIN, true).summaryLines()))
        .containsSubsequence("Skipped 1 item", "add --overwrite", "Recovered ");
  }

  @Test
  void tokenOfTheBackupIsOnlyInTheDetailsAndInAnEmptyPlan() {
    List<Note> token = List.of(PlanNotice.TOKENS_REVOKED.note(1));
    Plan plan = SamplePlans.policy().plan();

    assertThat(Line.join(renderer(plan.plusNotices(token)).renderAllItems()))
        .doesNotContain("token");
    assertThat(Line.join(renderer(plan.plusNotices(token)).renderAllDetails()))
        .contains("1 unexpired token");
    assertThat(Line.join(renderer(plan().plusNotices(token)).renderAllItems()))
        .contains("1 unexpired token");
    assertThat(
            Line.join(
                renderer(plan.plusNotices(List.of(PlanNotice.TOKENS_REVOKED.note(2))))
                    .renderAllItems()))
        .contains("2 unexpired tokens");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 14, 500})
  void sharedReasonAppearsOnceEvenInAFoldedPlan(int size) {
    List<Skip> conflicts =
        IntStream.range(0, size)
            .mapToObj(i ->
                new Skip(
                    new FullPath("secret/" + i),
                    Skip.Category.CONFLICT,
                    MergeSkipReason.EDITED_LATER.note("value")))
            .toList();
    PlanRenderer renderer = renderer(Plan.of(List.of(), conflicts, List.of(), 0));

    assertThat(Line.join(renderer.renderAllItems()))
        .containsOnlyOnce("edited again")
        .contains("--path secret/0 --path secret/1", "--exclude secret/" + (size - 1));
    assertThat(Line.join(renderer.renderToFit("type d"))).containsOnlyOnce("edited again");
    assertThat(Line.height(renderer.renderToFit("type d"), TERMINAL)).isLessThanOrEqualTo(38);
  }

  @ParameterizedTest
  @CsvSource({"12, 12", "20, 0"})
  void manyEqualEvictionsAreFoldedEvenIfTheyFit(int count, long rowsWithEviction) {
    PlannedChange[] changes =
        IntStream.range(0, count)
            .mapToObj(i ->
                SamplePlans.rotated("kv/" + i)
                    .plusNotes(List.of(SideEffect.EVICTS_VERSIONS.note(i))))
            .toArray(PlannedChange[]::new);

    String screen = Line.join(renderer(SamplePlans.plan(changes)).renderToFit("type d"));

    assertThat(screen.lines().filter(line -> line.contains("max_versions is reached")).count())
        .as(screen)
        .isEqualTo(rowsWithEviction);
    assertThat(screen.contains("Permanently evicts")).isEqualTo(rowsWithEviction == 0);
  }

  private static PlanRenderer renderer(Plan plan) {
    return new PlanRenderer(report(Operation.UNDO, plan), TERMINAL, SamplePlans.NOW);
  }

  @Test
  void resultsListWhatIsExcludedAndWhatIsLeft() throws IOException {
    PlanReport report =
        incident(1).withAddedExclusions(List.of(new FullPath("auth/userpass/users/ken")));
    List<String> screens = new ArrayList<>();
    for (Layout layout : List.of(TERMINAL, Layout.PLAIN)) {
      for (List<Skip> remaining : List.of(List.<Skip>of(), report.plan().skipped())) {
        ResultRenderer result =
            new ResultRenderer(
                report, resultOf(report.plan(), remaining), layout, layout.isPlain());
        screens.add(
            (Line.join(result.summaryLines()) + "\n" + Line.join(result.failureLines())).strip());
      }
    }
    assertGolden("results.txt", String.join("\n=====\n", screens));
  }

  @Test
  void everyCodeHasItsWording() throws IOException {
    StringBuilder text = new StringBuilder();
    CodesPage page = new CodesPage();
    Map<Class<?>, String> headings =
        Map.of(
            SideEffect.class,
            "Side effects of a change",
            OmissionReason.class,
            "Left out by design",
            ItemProblem.class,
            "Problems",
            PlanNotice.class,
            "Notices about a mount or a run",
            SnapshotWarning.class,
            "Notices about a snapshot",
            MergeSkipReason.class,
            "Reasons why a change isn't reverted");
    for (Class<?> type : Note.Code.enums()) {
      text.append("## %s\n".formatted(headings.get(type)));
      for (Object code : type.getEnumConstants()) {
        // These notices list items of the plan itself.
        FullPath other =
            new FullPath(
                code == PlanNotice.OUTDATED_ITEMS || code == PlanNotice.ITEMS_LEFT_BEHIND
                    ? "ITEM"
                    : "OTHER");
        SampleValues sample = SampleValues.of((Note.Code) code);
        Note note =
            new Note(
                (Note.Code) code,
                code == MergeSkipReason.ALIAS_TAKEN || code == ItemProblem.ALIAS_IN_USE
                    ? List.of(
                        new FullPath("identity/entity/name/OTHER"), new FullPath("auth/userpass/"))
                    : Collections.nCopies(code == MergeSkipReason.LINK_TO_NAMESAKE ? 3 : 1, other),
                sample.values());
        NoteRenderer words =
            new NoteRenderer(
                Set.of(
                            ItemProblem.NEEDS_OVERWRITE,
                            ItemProblem.NEEDS_REVIEW,
                            PlanNotice.EXACT_KEEPS_IDS,
                            PlanNotice.OUTDATED_ITEMS,
                            PlanNotice.ITEMS_LEFT_BEHIND)
                        .contains(code)
                    ? SamplePlans.policy()
                    : incident(0),
                new FullPath("ITEM"),
                note);
        page.add(headings.get(type), note.code(), sample.withNames(words.text()));
        text.append(PlanJson.jsonName(note.code()))
            .append(": ")
            .append(sample.withNames(words.text()))
            .append('\n');
        MergeSkipTexts.remedyTexts(words)
            .forEach(remedy -> text.append("  ").append(sample.withNames(remedy)).append('\n'));
      }
    }
    GoldenFile.assertMatches("cli/src/test/resources/note-messages.txt", text.toString());
    page.assertIsCurrent();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 9, 90, 5_000})
  void planOfAnySizeFitsOnAScreenWithItsRisks(int size) {
    List<Line> lines = screen(incident(size));

    assertThat(Line.height(lines, TERMINAL)).isLessThanOrEqualTo(38);
    assertThat(Line.join(lines))
        .containsSubsequence(
            "Irreversible changes (1)",
            "legacy/db",
            "stripe",
            "Access changes (" + (size + Math.min(size, 11) + 1),
            "bob",
            "Conflicts, skipped (1)");
  }

  @Test
  void smallPlanScrollsInASmallWindow() {
    Layout window = new Layout(80, new Layout.TerminalSize(24, 80));
    PlanRenderer renderer = new PlanRenderer(incident(1), window, SamplePlans.NOW);

    assertThat(renderer.renderToFit("type d"))
        .hasSizeGreaterThan(24)
        .isEqualTo(renderer.renderAllItems());
  }

  @Test
  void shortenedPlanNamesTheOneItemThatLosesWork() {
    PlannedChange[] changes =
        IntStream.range(100, 200)
            .mapToObj(i -> change(Action.UPDATE, "secret/" + i))
            .toArray(PlannedChange[]::new);
    changes[25] = changes[25].plusNotes(List.of(SideEffect.REVERTS_WRITES.note(2)));
    changes[50] = changes[50].plusNotes(List.of(SideEffect.REPLACES_CREDENTIALS.note("password")));

    assertThat(Line.join(screen(report(Operation.RECOVER, plan(changes)))))
        .contains(
            "shortened",
            "Reverts more than one write: secret/125\n",
            "Replaces current passwords or keys: secret/150\n");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void bulkChangeGetsACountAndAFewNames(int prefixCount) {
    PlannedChange[] changes =
        IntStream.range(0, 200)
            .mapToObj(i -> "secret/team%d/key%03d".formatted(i % prefixCount, i))
            .map(path ->
                change(Action.UPDATE, path).plusNotes(List.of(SideEffect.LOSES_VALUE.note())))
            .toArray(PlannedChange[]::new);
    Layout window = new Layout(120, new Layout.TerminalSize(50, 120));
    PlanRenderer renderer =
        new PlanRenderer(report(Operation.UNDO, plan(changes)), window, SamplePlans.NOW);

    assertThat(Line.join(renderer.renderToFit("type d")))
        .contains("Irreversible changes (200)", 200 / prefixCount + " items: key000, ", ", ...")
        .doesNotContain("key020");
  }

  @Test
  void bulkChangeDoesNotHideWhoGainsAccess() {
    FieldDiff gain = new FieldDiff.ListDiff("token_policies", List.of(), List.of("admin"));
    PlannedChange[] changes =
        Stream.concat(
                IntStream.range(0, 95).mapToObj(i -> "auth/approle/role/app" + i),
                IntStream.range(10, 24).mapToObj(i -> "auth/userpass/users/user" + i))
            .map(path -> change(Action.UPDATE, path, gain))
            .toArray(PlannedChange[]::new);
    Layout window = new Layout(120, new Layout.TerminalSize(50, 120));
    PlanRenderer renderer =
        new PlanRenderer(report(Operation.UNDO, plan(changes)), window, SamplePlans.NOW);

    assertThat(Line.join(renderer.renderToFit("type d"))).contains("user10", "user23");
  }

  @Test
  void shortenedUndoNamesALaterWriteAndEachGrantedPolicy() {
    FieldDiff policies =
        new FieldDiff.ListDiff(
            "token_policies", List.of("wide"), List.of("narrow", "payments-admin"));
    PlannedChange secret =
        change(Action.UPDATE, "secret/rotated")
            .withWriteTimes(
                new WriteTimes(
                    Stream.of("13:41", "13:50")
                        .map(time -> Instant.parse("2026-12-24T" + time + ":00Z"))
                        .toList(),
                    false));
    PlannedChange[] changes =
        Stream.concat(
                Stream.of(secret),
                IntStream.range(0, 50)
                    .mapToObj(i -> change(Action.UPDATE, "auth/userpass/users/" + i, policies)))
            .toArray(PlannedChange[]::new);

    assertThat(Line.join(screen(report(Operation.UNDO, plan(changes)))))
        .contains(
            "+payments-admin",
            "outside your times: secret/rotated\n",
            "more than one write: secret/rotated\n");
  }

  @Test
  void longPolicyDiffFillsTheScreen() {
    List<Line> lines =
        screen(
            report(
                Operation.RECOVER,
                plan(
                    change(
                        Action.CREATE,
                        "sys/policies/acl/a",
                        new FieldDiff.PolicyDocument("policy", "", "# rule\n".repeat(500))))));

    assertThat(lines).hasSize(38);
    assertThat(Line.join(lines)).contains("+ # rule", "more lines", "type d");
  }

  @Test
  void onlyTerminalsGetColours() {
    for (Layout layout : List.of(TERMINAL, Layout.PLAIN)) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      Line.print(screen(SamplePlans.policy()), new SafeOutput(out), layout);
      assertThat(out.toString(UTF_8).contains("\u001b[32m      + path"))
          .isEqualTo(!layout.isPlain());
    }
  }

  /** Padding would move the rest of a text to the start of the terminal's next row. */
  @Test
  void textFromTheClusterCannotFakeALine() {
    List<String> tricks =
        new ArrayList<>(List.of("\n", "\r", "\u001b[2K", "\u2028", "\u0085", "\u202e"));
    IntStream.range(1, 160)
        .forEach(count -> tricks.addAll(List.of(" ".repeat(count), "x".repeat(count))));
    for (String trick : tricks) {
      String fake = "vault " + trick + "Plan: fake";
      PlannedChange change =
          change(
                  Action.UPDATE,
                  "sys/" + fake,
                  new FieldDiff.Value(fake, fake, fake),
                  new FieldDiff.ListDiff(fake, List.of(fake), List.of()),
                  new FieldDiff.PolicyDocument("policy", "", fake))
              .plusNotes(List.of(SideEffect.JOINS_GROUPS.note(fake)));
      for (Line line : screen(report(Operation.UNDO, plan(change)))) {
        assertThat(line.text()).matches("[ -~]*").doesNotMatch("(.{80})*Plan: fake.*");
      }
    }
  }

  @Test
  void diffKeepsThePathOfAChangedRule() {
    String policy = "path \"a\" {\n}\npath \"b\" {\n#1\n#2\n#3\n#4\n  capabilities = [\"read\"]\n}";

    assertThat(PolicyDiff.diffLines(policy, policy.replace("read", "sudo")))
        .containsExactly(
            "  ...",
            "  path \"b\" {",
            "  ...",
            "  #3",
            "  #4",
            "-   capabilities = [\"read\"]",
            "+   capabilities = [\"sudo\"]",
            "  }");
  }
}
