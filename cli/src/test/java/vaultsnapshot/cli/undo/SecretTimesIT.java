package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PastedVaultCommands;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;

/** Secrets are written before, during and after an incident, between the same two backups. */
@Tag("both-products-weekly")
final class SecretTimesIT {
  private static final String HOST = "127.0.0.1";
  private static final String NO_VALUE = "none";

  /**
   * A capital letter writes that value, and {@code ten} writes ten values, which evicts all older
   * ones. {@code rm} soft-deletes the current version, {@code purge} deletes the metadata, and
   * {@code max} sets {@code max_versions}.
   */
  private static final String TABLE =
      """
      # secret              | first | before start | within   | after end | later | result | code
      clean/damaged         | A     |              | X        |           |       | A      |
      clean/early           | A     | B            |          |           |       | B      | kept-from-before-start
      clean/late            | A     |              |          | C         |       | C      | kept-from-after-end
      clean/around          | A     | B            |          | C         | D     | D      | kept-from-after-end
      clean/deleted-early   | A     | rm           |          |           |       | none   | kept-from-before-start
      clean/deleted-late    | A     |              |          | rm        |       | none   | kept-from-after-end
      conflict/revived-3    | A     | rm X rm      | X        |           |       | X      | written-before-start
      conflict/revived-2    | A     | B rm         | X        |           |       | X      | written-before-start
      conflict/revived      | A     | rm           | X        |           |       | X      | deleted-before-start
      clean/rewritten       | A     | A            | X        |           |       | A      |
      clean/rotated         | A     | B            | X        |           |       | B      | from-start-version
      clean/rotated-twice   | A     | B C          | X Y      |           |       | C      | from-start-version
      clean/rotated-deleted | A     | B            | rm       |           |       | B      | from-start-version
      clean/rotation-hidden | A     | B            | X rm:2   |           |       | B      | from-start-version
      clean/old-destroyed   | A     | B destroy:1  | X        |           |       | B      | from-start-version
      clean/created         |       | B            | X        |           |       | B      | from-start-version
      clean/created-deleted |       | B            | rm       |           |       | B      | from-start-version
      clean/added           |       |              | X        |           |       | X      | added
      undated/destroyed     | A     |              | destroy:1 |          |       | A      | from-destroyed-version
      clean/damage-repeated | A     |              | X        | X         |       | A      |
      clean/repaired        | A     | B            | X        | B         |       | B      |
      clean/damaged-again   | A     | X A          | X        |           |       | A      |
      clean/rollback-late   | A     | B            |          | A         |       | A      |
      clean/busy-unchanged  | A     |              |          | ten A     |       | A      |
      clean/one-version     | max:1 A |            | X        |           |       | A      |
      conflict/stale        | A     | B            | A        |           |       | A      | rolled-back
      conflict/rolled-back  | A     | B C          | X        |           | B     | B      | rolled-back
      conflict/evicted-late | A     |              | X        | ten       |       | J      | range-evicted
      conflict/rerun        | max:1 A |            | X        | X         |       | X      | range-evicted
      clean/recreated-early | A     | purge B      | X        |           |       | B      | from-start-version
      undated/evicted       | A     | B            | ten      |           |       | A      | start-version-evicted
      undated/recreated     | A     | B            | purge X  |           |       | A      |
      undated/purged        | A     | B            | purge    |           |       | A      |
      undated/settings      | A     |              | label X  |           |       | A      |
      conflict/damaged      | A     |              | X        |           |       | A      |
      conflict/settings     | A     | B label      |          |           |       | B      | kept-with-other-settings
      conflict/third-value  | A     |              | X        | C         |       | C      | written-after-end
      conflict/edited-later | A     | B            | X        |           | D     | D      | edited-later
      conflict/destroyed    | A     | B            | X destroy:2 |        |       | X      | start-version-destroyed
      conflict/only-destroyed | A   | B            | destroy:2 |          |       | none   | start-version-destroyed
      conflict/destroyed-later | A  | B            | X        |           | destroy:2 | X  | destroyed-later
      conflict/recreated-late | A   |              | purge    | C         |       | C      | written-after-end
      """;

  /** The secrets of the tests that run a command of their own. */
  private static final String OTHERS =
      """
      screen/rotated  | A | B | X |   | | B |
      screen/early    | A | B |   |   | | B |
      screen/late     | A |   |   | C | | C |
      outside/early   | A | B |   |   | | B |
      outside/late    | A |   |   | C | | C |
      synced/early    | A | B |   |   | | B |
      synced/config   | A |   | A |   | | A |
      patched/db      | A | patch | X | | | A |
      twice/db        | A | X | X |   | | X |
      stale/db        | A | B | A |   | | A |
      busy/db         | A |   | X | ten | | J |
      two-busy/bad    | A |   | X | ten | | J |
      two-busy/good   | A |   | B | ten | | J |
      busy/early      | A | B |   |   | | B |
      busy/damaged    | A |   | X |   | | A |
      named/damaged   | A |   | X |   | | A |
      named/early     | A | B |   |   | | B |
      drifting/db     | A | X |   |   | | A |
      saved/rotated   | A | B | X |   | | B |
      local/rotated   | A | B | X | C | | C |
      evicting/db     | A | B | X |   | | X |
      reverted/rotated | A | B | X |  | | X |
      reverted/created |  | B | X |   | | X |
      by-name/db      | A |   | X | C | | A |
      many/damaged    | A |   | X |   | | A |
      """;

  @AutoClose private static OperatedCluster vault;
  @TempDir private static Path history;
  private static Map<String, String> variables;
  private static CommandRunner runner;
  private static Instant firstBackup;
  private static Instant start;
  private static Instant end;
  private static Instant nextBackup;
  private static final Map<String, JsonPlan> RUNS = new HashMap<>();

  record Secret(String name, List<String> phases, String result, String code) {
    String folder() {
      return name.split("/", 2)[0];
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static Stream<Secret> parse(String table) {
    return table
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> Stream.of(line.split("\\|", -1)).map(String::strip).toList())
        .map(cells -> new Secret(cells.get(0), cells.subList(1, 6), cells.get(6), cells.get(7)));
  }

  static Stream<Secret> secrets() {
    return parse(TABLE);
  }

  @BeforeAll
  static void haveAnIncidentAndUndoIt() throws IOException, InterruptedException {
    vault = new OperatedCluster(1);
    variables = new HashMap<>(Buckets.newBucket("prod"));
    variables.putAll(LocalAws.shared().environment());
    variables.putAll(vault.variables());
    runner = new CommandRunner(variables);
    vault.enable("secret", "kv2");

    play(0);
    firstBackup = backUp();
    nextSecond();
    play(1);
    start = nextSecond();
    play(2);
    end = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    nextSecond();
    play(3);
    nextBackup = backUp();
    play(4);

    RUNS.put("clean", JsonPlan.of(script(undo("clean/") + " --json"), 0));
    RUNS.put("conflict", JsonPlan.of(script(undo("conflict/") + " --json"), 3));
    RUNS.put("undated", JsonPlan.of(atPrompt(undo("undated/") + " --json"), 0));
  }

  private static void play(int phase) {
    List<Secret> all = new ArrayList<>(parse(TABLE + OTHERS).toList());
    IntStream.range(0, 60)
        .forEach(i -> all.add(new Secret("many/" + i, List.of("A", "B", "", "", ""), "B", "")));
    for (Secret secret : all) {
      Stream.of(secret.phases().get(phase).split(" "))
          .filter(step -> !step.isEmpty())
          .forEach(step -> perform(step, secret.name()));
    }
  }

  private static void perform(String step, String name) {
    String[] words = step.split(":", 2);
    switch (words[0]) {
      case "rm" -> {
        if (words.length == 1) {
          vault.delete("secret/data/" + name);
        } else {
          vault.write("secret/delete/" + name, "{'versions':[%s]}", words[1]);
        }
      }
      case "destroy" -> vault.write("secret/destroy/" + name, "{'versions':[%s]}", words[1]);
      case "max" -> vault.write("secret/metadata/" + name, "{'max_versions':%s}", words[1]);
      case "patch" ->
          vault
              .admin()
              .patch(
                  "secret/data/" + name, Json.of("data", Json.of("a", 1, "b", 2, "c", 3, "d", 4)));
      case "purge" -> vault.delete("secret/metadata/" + name);
      case "label" -> vault.write("secret/metadata/" + name, "{'custom_metadata':{'a':'b'}}");
      case "ten" -> "KLMNOPQRSJ".chars().forEach(c -> vault.putSecret(name, Character.toString(c)));
      default -> vault.putSecret(name, step);
    }
  }

  /** Typed times and the names of snapshots have whole seconds. */
  private static Instant nextSecond() throws InterruptedException {
    Thread.sleep(1_100);
    return Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }

  private static Instant backUp() throws IOException, InterruptedException {
    Instant time = nextSecond();
    String key = new SnapshotName("prod", time, Optional.empty()).key();
    Path snapshot = Path.of(vault.snapshot());
    Buckets.put(variables, key, snapshot, vault.clusterId());
    Files.copy(snapshot, history.resolve(snapshot.getFileName()));
    return time;
  }

  private static String valueOf(String name) {
    return vault.has("secret/data/" + name) ? vault.getSecret(name) : NO_VALUE;
  }

  private static String undo(String path) {
    return "undo %s %s --path secret/%s".formatted(start, end, path);
  }

  private static Result script(String command) {
    String[] arguments = (command + " --confirm " + HOST).split(" ");
    return runner.answer(vault.keys(), arguments);
  }

  private static Result atPrompt(String command) {
    return vault.run(TestCommandLine.compact(variables, 120), List.of(HOST), command.split(" "));
  }

  private static String advice(String output) {
    return String.join(" ", PrintedCommand.allIn(output).getFirst().arguments());
  }

  private static List<Note.Code> noticesOf(JsonPlan plan) {
    return plan.notices().stream().map(Note::code).toList();
  }

  @ParameterizedTest
  @MethodSource("secrets")
  void secretGetsItsValueFromTheStartTimeUnlessItWasWrittenLater(Secret secret) {
    JsonPlan run = RUNS.get(secret.folder());
    List<String> codes =
        run.codes("secret/" + secret.name()).stream().map(PlanJson::jsonName).toList();

    assertThat(valueOf(secret.name())).isEqualTo(secret.result());
    if (secret.code().isEmpty()) {
      assertThat(codes).noneMatch(code -> code.matches("added|kept-.*|.*start-version.*"));
    } else {
      assertThat(codes).contains(secret.code());
    }
  }

  @Test
  void secondRunFindsNothingToDo() {
    JsonPlan again = JsonPlan.of(script(undo("clean/") + " --json"), 0);

    assertThat(again.changes()).isEmpty();
    assertThat(again.skipped(Skip.Category.ADDED)).containsOnly("secret/clean/added");
  }

  @Test
  void keptSecretKeepsItsSettingsToo() {
    assertThat(vault.read("secret/metadata/conflict/settings").get("custom_metadata").toString())
        .contains("\"a\"");
  }

  @Test
  void onlyAnUndatedChangeWidensThePeriod() {
    assertThat(noticesOf(RUNS.get("clean"))).doesNotContain(PlanNotice.WIDER_THAN_REQUESTED);
    assertThat(noticesOf(RUNS.get("undated"))).contains(PlanNotice.WIDER_THAN_REQUESTED);
    assertThat(vault.read("secret/metadata/undated/settings").get("custom_metadata").toString())
        .doesNotContain("\"a\"");
  }

  @Test
  void screenNamesTheKeptSecretsAndItsCommandRevertsTheEarlyValuesToo() {
    Result result = atPrompt(undo("screen/")).assertExitCode(0);

    assertThat(result.out())
        .containsPattern("~ secret/screen/rotated +back to version 2 \\(20")
        .containsPattern(", and kept \\(2\\): secret/screen/early, secret/screen/late\n")
        .containsOnlyOnce("If the incident began earlier")
        .doesNotContain("Conflicts", "Skip them?", "covers more time");
    assertThat(result.out().replace('\n', ' '))
        .containsPattern(
            "Undone. Reverted 1 item. Kept 2 secrets written outside \\S+ secret/screen/early, secret/screen/late\\.");
    assertThat(valueOf("screen/rotated")).isEqualTo("B");

    script(advice(result.out())).assertExitCode(0);
    assertThat(Stream.of("rotated", "early", "late").map(name -> valueOf("screen/" + name)))
        .containsExactly("A", "A", "C");
  }

  @Test
  void manyKeptSecretsLeaveThePlanAndItsCommandShort() {
    Result result = atPrompt(undo("many/")).assertExitCode(0);

    assertThat(result.out().lines()).hasSizeLessThan(25).noneMatch(line -> line.length() > 250);
    assertThat(result.out()).contains("(and 50 more)").doesNotContain("shortened");
    assertThat(valueOf("many/59")).isEqualTo("B");

    script(advice(result.out())).assertExitCode(0);
    assertThat(valueOf("many/59")).isEqualTo("A");
  }

  @Test
  void timesWithoutAnyChangeFail() {
    Result result = script(undo("outside/")).assertExitCode(3);

    assertThat(result.out()).contains("Nothing that you selected was changed within");
    assertThat(List.of(valueOf("outside/early"), valueOf("outside/late")))
        .containsExactly("B", "C");
  }

  @ParameterizedTest
  @ValueSource(strings = {"synced/", "twice/"})
  void writeOfTheSameValueDoesNotVouchForTheTimes(String folder) {
    assertThat(script(undo(folder)).assertExitCode(3).out())
        .contains("Nothing that you selected was changed within");
  }

  @Test
  void patchedValueEqualsItsCopyWithAnotherOrderOfKeys() {
    script(undo("patched/")).assertExitCode(0);

    assertThat(vault.read("secret/data/patched/db").getAsJsonObject("data").keySet()).hasSize(5);
  }

  @Test
  void staleWriteIsAConflictWhoseCommandBringsTheRotatedValueBack() {
    Result result = script(undo("stale/")).assertExitCode(3);

    script(advice(result.out()) + " --yes").assertExitCode(0);

    assertThat(valueOf("stale/db")).isEqualTo("B");
    script(undo("stale/")).assertExitCode(0);
  }

  @Test
  void evictedRangeIsAConflictUntilItIsExcludedOrRepaired() {
    String command = undo("busy/");
    Result result = script(command + " --exclude secret/busy/damaged").assertExitCode(3);
    assertThat(result.out())
        .contains("Vault no longer shows what happened", "only busy")
        .doesNotContain("Nothing that you");

    script(command + " --exclude secret/busy/db").assertExitCode(0);
    assertThat(List.of(valueOf("busy/db"), valueOf("busy/damaged"))).containsExactly("J", "A");

    script(advice(result.out()) + " --yes").assertExitCode(0);
    assertThat(valueOf("busy/db")).isEqualTo("A");
    script(command).assertExitCode(0);
  }

  @Test
  void noCommandOverwritesSeveralSecretsThatMayOnlyBeBusy() {
    Result result = script(undo("two-busy/")).assertExitCode(3);

    assertThat(result.out()).contains("run 'recover' for only that path, with --overwrite");
    assertThat(PrintedCommand.allIn(result.out())).isEmpty();
  }

  @Test
  void keptSecretThatWasNamedFailsWithTheCommandThatRevertsIt() {
    Result result = script(undo("named/early") + " --path secret/named/damaged").assertExitCode(3);

    assertThat(result.out()).contains("only changed outside").doesNotContain("Nothing that you");
    assertThat(List.of(valueOf("named/damaged"), valueOf("named/early"))).containsExactly("A", "B");

    script(advice(result.out()) + " --yes").assertExitCode(0);
    assertThat(valueOf("named/early")).isEqualTo("A");
  }

  @Test
  void repeatedUndoWhoseStartHasDriftedKeepsTheRepair() {
    script("undo %s --path secret/drifting/".formatted(firstBackup)).assertExitCode(0);

    Result again = script("undo %s --path secret/drifting/".formatted(start)).assertExitCode(3);

    assertThat(again.out()).contains("a stale write or a repair");
    assertThat(valueOf("drifting/db")).isEqualTo("A");
  }

  @Test
  void timesOfSnapshotsCountAsTheirNames() {
    String command = "undo %s %s --path secret/by-name/ --json".formatted(firstBackup, nextBackup);

    JsonPlan run = JsonPlan.of(script(command), 0);

    assertThat(run.json().toString()).doesNotContain("\"start\"", "\"end\"");
    assertThat(valueOf("by-name/db")).isEqualTo("A");
  }

  @Test
  void savedPlanWritesTheVersionThatItNames() {
    Path file = vault.file("saved.json");
    JsonPlan plan = JsonPlan.of(script(undo("saved/") + " --json --out " + file), 0);

    script("undo --plan " + file).assertExitCode(0);

    assertThat(plan.codes("secret/saved/rotated")).contains(SideEffect.FROM_START_VERSION);
    assertThat(valueOf("saved/rotated")).isEqualTo("B");
  }

  @Test
  void savedPlanNeverFallsBackToTheRetiredValue() {
    Path file = vault.file("evicting.json");
    script("undo %s --path secret/evicting/ --out %s".formatted(start, file)).assertExitCode(0);
    IntStream.range(0, 10).forEach(_ -> vault.putSecret("evicting/db", "X"));

    assertThat(script("undo --plan " + file).assertExitCode(3).err()).contains("out of date");
    assertThat(valueOf("evicting/db")).isEqualTo("X");
  }

  @Test
  void runCanBeReverted() throws IOException, InterruptedException {
    Result run = script(undo("reverted/")).assertExitCode(0);
    assertThat(valueOf("reverted/created")).isEqualTo("B");

    PastedVaultCommands.run(run.output(), vault.variables());

    assertThat(List.of(valueOf("reverted/rotated"), valueOf("reverted/created")))
        .containsExactly("X", "X");
  }

  @Test
  void adviceOfAPlanFromLocalFilesKeepsTheStartTime() {
    Path plan = vault.file("local.json");
    String save = "%s --history %s --out %s".formatted(undo("local/"), history, plan);
    runner.answer(vault.keys(), save.split(" ")).assertExitCode(3);

    String advice = advice(script("undo --plan " + plan).assertExitCode(3).out());

    // With the first snapshot's name, that command would write the retired value.
    assertThat(advice).startsWith("undo " + start);
  }
}
