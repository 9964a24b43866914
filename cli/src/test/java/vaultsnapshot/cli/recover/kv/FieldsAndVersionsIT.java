package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.OperatedCluster;

/** Repairs secrets with both good and bad edits, before and after the next backup. */
@Tag("both-products-weekly")
final class FieldsAndVersionsIT {

  /** Stands for the unseal keys among the answers. */
  private static final String KEYS = "KEYS";

  private static final String HINT = "This also replaces current values in ";
  private static final String BEFORE = " --snapshot 2h";
  private static final String OLD =
      "{'username':'VALUE-u','host':'VALUE-h','password':'VALUE-old'}";
  private static final String ROTATED = OLD.replace("old", "new");
  private static final String ONLY_PASSWORD = "{'password':'VALUE-new'}";

  @AutoClose private static BackedUpCluster cluster;
  private static OperatedCluster vault;

  @BeforeAll
  static void backUpDamageAndBackUp() throws Exception {
    cluster = new BackedUpCluster(4);
    vault = cluster.vault;
    vault.enable("secret", "kv2");
    put("searched", "{'a':'1','b':'1'}");
    put("moved", withPort(OLD));
    cluster.backUpUntil(4);
    put("moved", OLD.replace("old", "older"));
    names("grown", 2).forEach(name -> put(name, "{'password':'VALUE-older'}"));
    put("searched", "{'a':'2','b':'2'}");
    put("shrunk", withPort(OLD));
    cluster.backUpUntil(3);
    put("searched", "{'a':'2','b':'3'}");
    List<String> dropped = names("dropped", 18);
    vault.enable("plain", "kv1");
    vault.write("plain/db", OLD);
    vault.write("plain/worded", OLD);
    List<String> hinted = List.of("hr/db", "exact/db", "two/a", "two/b");
    hinted.forEach(name -> put(name, OLD));
    put("wide", withSettings("VALUE-old"));
    vault.write("plain/refilled", OLD);
    names("large", 3).forEach(name -> put(name, withSettings("VALUE-old")));
    put("other/dropped7", OLD);
    put("unlabelled", OLD);
    vault.write("secret/metadata/unlabelled", "{'custom_metadata':{'owner':'first'}}");
    putAsDeployJob("authored");
    List<String> stale = names("stale", 2);
    List<String> rotated = names("rotated", 5);
    Stream.of(dropped, stale, rotated, List.of("reused", "labelled", "marked", "shrunk", "renamed"))
        .flatMap(List::stream)
        .forEach(name -> put(name, OLD));
    List<String> reshaped = List.of("moved", "grown0", "grown1", "refilled-n", "refilled-o");
    reshaped.forEach(name -> put(name, OLD));
    // The keyless offer ignores versions within the rounding of a snapshot's time.
    Thread.sleep(1100);
    cluster.backUpUntil(2);
    Thread.sleep(1100);

    dropped.forEach(name -> put(name, ONLY_PASSWORD));
    stale.forEach(
        name -> put(name, OLD.replace("old", "stale"), withPort(OLD.replace("old", "stale"))));
    Stream.concat(rotated.stream(), names("created", 5).stream())
        .forEach(name -> put(name, ROTATED, "{'password':'VALUE-bad'}"));
    put("searched", "{'a':'3','b':'4'}");
    put("labelled", ONLY_PASSWORD);
    put("shrunk", ONLY_PASSWORD);
    reshaped.forEach(name -> put(name, ONLY_PASSWORD));
    put("renamed", OLD.replace("username", "login"), ONLY_PASSWORD);
    names("large", 3).forEach(name -> put(name, ONLY_PASSWORD));
    vault.write("plain/db", ONLY_PASSWORD);
    vault.write("plain/worded", ONLY_PASSWORD);
    hinted.forEach(name -> put(name, ONLY_PASSWORD));
    put("wide", ONLY_PASSWORD);
    vault.write("plain/refilled", ONLY_PASSWORD);
    put("unlabelled", ROTATED);
    vault.write("secret/metadata/unlabelled", "{'custom_metadata':{}}");
    put("dropped10", "{'port':5432}");
    vault.delete("secret/metadata/authored");
    putAsDeployJob("authored");
    put("authored", ONLY_PASSWORD);
    vault.delete("secret/metadata/reused");
    put("reused", "{'other':'VALUE'}", ONLY_PASSWORD);
    put("marked", ROTATED, ROTATED, ONLY_PASSWORD);
    vault.write("secret/delete/marked", "{'versions':[2]}");
    vault.write("secret/destroy/marked", "{'versions':[3]}");
    cluster.backUpUntil(1);
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  /** Returns a value with 30 fields. */
  private static String withSettings(String password) {
    JsonObject value = Json.of("password", password);
    names("setting_", 29).forEach(name -> value.addProperty(name, "VALUE"));
    return value.toString();
  }

  private static void putAsDeployJob(String name) {
    JsonObject request = Json.of("display_name", "deploy");
    String token = vault.admin().createToken(request);
    vault.admin().withToken(token).post("secret/data/" + name, Json.of("data", json(OLD)));
  }

  private static String withPort(String value) {
    return value.replace("}", ",'port':5432}");
  }

  private static void put(String name, String... values) {
    Stream.of(values).forEach(value -> vault.write("secret/data/" + name, "{'data':%s}", value));
  }

  private static void assertReads(String name, String value) {
    assertThat(vault.read("secret/data/" + name).get("data")).isEqualTo(json(value));
  }

  private static String run(int exitCode, List<String> arguments, String... answers) {
    return run(TestCommandLine.compact(cluster.variables()), exitCode, arguments, answers);
  }

  private static String run(
      TestCommandLine cli, int exitCode, List<String> arguments, String... answers) {
    List<String> lines =
        Stream.of(answers)
            .flatMap(answer -> answer.equals(KEYS) ? vault.keys().stream() : Stream.of(answer))
            .toList();
    String screen =
        cli.answer(lines, arguments.toArray(String[]::new)).assertExitCode(exitCode).output();
    assertThat(screen).doesNotContain("VALUE");
    return screen.replaceAll("\u001b\\[[\\d;]*[A-Za-z]", "");
  }

  private static String recover(int exitCode, String arguments, String... answers) {
    return run(exitCode, List.of(("recover secret/" + arguments).split(" ")), answers);
  }

  private static void paste(String screen, String... answers) {
    assertThat(PrintedCommand.allIn(screen)).as(screen).hasSize(1);
    run(0, PrintedCommand.allIn(screen).getFirst().arguments(), answers);
  }

  @Test
  void droppedFieldsReturnAndTheNewPasswordStays() {
    assertThat(recover(0, "dropped0" + BEFORE, "f", "VALUE-typo", "username, host", "y"))
        .containsPattern("host +missing")
        .containsPattern("password +has another value");
    assertThat(recover(0, "dropped1", KEYS, "y", "f", "host username", "y"))
        .contains("add host, username; replace password");
    recover(0, "dropped2 --field host --field username" + BEFORE, "y");
    assertThat(recover(0, "dropped3 --field host --field username", KEYS, "y", "y"))
        .contains("lacks host, username");
    recover(0, "dropped4" + BEFORE, "f host username", "n", KEYS, "y");

    names("dropped", 5).forEach(name -> assertReads(name, ROTATED));
  }

  @Test
  void missingFieldsChoiceTakesNoNames() {
    assertThat(recover(0, "dropped16" + BEFORE, "m host", "f host", "y"))
        .contains("The plan is unchanged");
    recover(0, "dropped17" + BEFORE, "missing fields only", "y");

    assertReads("dropped16", "{'host':'VALUE-h','password':'VALUE-new'}");
    assertReads("dropped17", ROTATED);
  }

  @Test
  void oneKeyRecoversAllMissingFields() {
    recover(0, "large0" + BEFORE, "m", "y");
    recover(0, "large1", KEYS, "y", "m", "y");
    recover(0, "large2", KEYS, "v", "1", "m", "y");
    run(0, List.of("recover", "plain/db"), KEYS, "y", "m", "y");

    names("large", 3).forEach(name -> assertReads(name, withSettings("VALUE-new")));
    assertThat(vault.read("plain/db")).isEqualTo(json(ROTATED));
  }

  @ParameterizedTest
  @CsvSource({
    "hr/db, recover secret/hr/ --overwrite --snapshot 2h",
    "exact/db, recover secret/exact/ --exact --overwrite --snapshot 2h"
  })
  void planWithoutTheKeyLeadsToIt(String secret, String command) {
    String screen = run(3, List.of(command.split(" ")), KEYS, "q");
    assertThat(screen).containsOnlyOnce(HINT + "secret/" + secret).doesNotContain("[m]");

    paste(screen.substring(screen.indexOf(HINT)), "m", "y");

    assertReads(secret, ROTATED);
  }

  @Test
  void oneHintCoversAllSecretsThatAreStillInThePlan() {
    String screen = recover(3, "two/ --overwrite" + BEFORE, KEYS, "e secret/two/a", "q");

    assertThat(screen.lines().filter(line -> line.contains(HINT)))
        .satisfiesExactly(
            both ->
                assertThat(both)
                    .contains("secret/two/a (and 1 more).", "exclude every secret", "for each"),
            rest -> assertThat(rest).contains(HINT + "secret/two/b."));
  }

  @Test
  void hintIsLeftOutWhereItWouldNotHelp() {
    assertThat(recover(3, "two/a" + BEFORE, "n", KEYS, "q")).contains("[m]").doesNotContain(HINT);
    assertThat(recover(0, "two/a --field host --field password --dry-run" + BEFORE, KEYS))
        .contains("replace password")
        .doesNotContain(HINT);
    assertThat(recover(0, "unlabelled --dry-run" + BEFORE, KEYS))
        .contains("replace password", "custom_metadata")
        .doesNotContain(HINT);
  }

  @Test
  void addingFieldsToKvV1IsNotCalledALoss() {
    String[] losses = {"Irreversible", "Overwrites current values", "keeps no copy"};
    String command = "recover plain/worded" + BEFORE;
    JsonPlan json =
        JsonPlan.of(cluster.script(command + " --field host --overwrite --dry-run --json"), 0);

    String screen = run(0, List.of(command.split(" ")), KEYS, "m", "y");

    int second = screen.lastIndexOf("Cluster:");
    assertThat(screen.substring(0, second)).contains(losses);
    assertThat(screen.substring(second))
        .contains("add host", "Backup first")
        .doesNotContain(losses);
    assertThat(json.codes("plain/worded")).contains(SideEffect.LOSES_VALUE);
    assertThat(json.flagged("irreversible")).containsExactly("plain/worded");
  }

  @Test
  void versionsFitTheTerminalAndStartWithTheirMarks() {
    TestCommandLine cli = TestCommandLine.compact(cluster.variables(), 80);

    String screen = run(cli, 3, List.of(("recover secret/wide" + BEFORE).split(" ")), "v", "", "q");

    String table = screen.substring(screen.indexOf("VERSION"), screen.indexOf("Each version"));
    assertThat(table.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    assertThat(table)
        .containsPattern("2  [-\\d: ]+  current")
        .contains(names("- setting_", 29))
        .contains(names("+ setting_", 29));
  }

  @Test
  void oneKeyKeepsAnAddedFieldAndStillWarnsOfLaterVersions() {
    assertThat(recover(0, "dropped10" + BEFORE, "m", "y"))
        .containsSubsequence(
            "remove port", "[m]issing", "a later one may have newer values", "Type v")
        .containsOnlyOnce("[m]issing");
    assertReads("dropped10", withPort(OLD));
  }

  @Test
  void oneKeyCoversTheMissingFieldsOfTheNextVersionOrSnapshot() {
    assertThat(recover(3, "renamed --field username", KEYS, "n")).contains("--live-version 1");
    recover(0, "renamed" + BEFORE, "m", "v 2", "y");
    // The second search finds nothing, and returns to the plan of the first.
    recover(0, "shrunk" + BEFORE, "m", "o", KEYS, "o", "y");

    assertReads("renamed", ROTATED.replace("username", "login"));
    assertReads("shrunk", withPort(ROTATED));
  }

  @Test
  void versionWithoutMissingFieldsReplacesNothing() {
    recover(0, "grown0" + BEFORE, "m", "v 1", "y");
    assertReads("grown0", ROTATED);
  }

  @Test
  void snapshotWithoutMissingFieldsReplacesNothing() {
    recover(0, "grown1" + BEFORE, "m", "o", KEYS, "y");
    assertReads("grown1", ROTATED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n", "o"})
  void missingFieldsThatAColleagueFillsInAreNotReplaced(String answerThatPlansAgain) {
    String name = "refilled-" + answerThatPlansAgain;
    String repaired = "{'password':'VALUE-1','host':'VALUE-2','username':'VALUE-3'}";
    TestCommandLine cli = TestCommandLine.compact(cluster.variables());
    cli.when("Options: [f]ields", () -> put(name, repaired));
    List<String> command = List.of(("recover secret/" + name + BEFORE).split(" "));

    String screen = run(cli, 3, command, "m", answerThatPlansAgain, KEYS, "y");

    assertThat(screen).contains("would be overwritten: host, username");
    assertReads(name, repaired);
  }

  @Test
  void colleaguesRepairIsKeptInKvV1Too() {
    String repaired = "{'password':'VALUE-1','host':'VALUE-2'}";
    TestCommandLine cli = TestCommandLine.compact(cluster.variables());
    cli.when("This is the last one again", () -> vault.write("plain/refilled", repaired));
    List<String> command = List.of(("recover plain/refilled" + BEFORE).split(" "));

    assertThat(run(cli, 3, command, KEYS, "m", "o", "y")).contains("would be overwritten: host.");
    assertThat(vault.read("plain/refilled")).isEqualTo(json(repaired));
  }

  @Test
  void searchSkipsASnapshotWithTheSameMissingFields() {
    recover(0, "moved" + BEFORE, "m", "o", KEYS, "y");
    assertReads("moved", withPort(ROTATED));
  }

  @Test
  void oneKeyCorrectsAChoiceOfTheWrongField() {
    recover(0, "dropped11" + BEFORE, "f password", "m", "y");
    assertReads("dropped11", ROTATED);
  }

  @Test
  void oneKeyIsNotOfferedIfOnlyALabelIsMissing() {
    assertThat(recover(3, "unlabelled" + BEFORE, "n", KEYS, "q"))
        .contains("[f]ields", "custom_metadata")
        .doesNotContain("[m]");
  }

  @Test
  void typoIsRetriedAtEveryQuestion() {
    assertThat(recover(3, "dropped12" + BEFORE, "VALUE", "VALUE", "VALUE"))
        .contains("Type y, n", "Nothing was changed")
        .doesNotContain("Standard input ended");
    assertThat(recover(3, "dropped12" + BEFORE, "", KEYS, "q")).contains("[d]etails");
    assertThat(recover(0, "dropped12", KEYS, "q")).doesNotContain("Type y");
    assertThat(recover(3, "absent", KEYS, "VALUE", "y"))
        .contains("Type y or n.", "None of the searched");
    assertThat(recover(3, "dropped12", KEYS, "x", "x", "x")).contains("weren't searched");
    recover(0, "dropped12", KEYS, "VALUE", "y", "y");
    recover(0, "dropped13" + BEFORE, "VALUE", "y");

    Stream.of("dropped12", "dropped13").forEach(name -> assertReads(name, OLD));
  }

  @Test
  void unknownFieldIsNamedOnlyByItsPosition() {
    assertThat(recover(3, "dropped7" + BEFORE, "f hots", "host usrname", "", "q"))
        .containsSubsequence(
            "Name 1 ", "nearest field is host.", "Name 2 ", "nearest field is username.")
        .doesNotContain("hots", "usrname");
    assertThat(recover(3, "unlabelled" + BEFORE, "f host", "", "q"))
        .contains("has nothing to recover")
        .doesNotContain("nearest");
  }

  @Test
  void fieldsWithCommasGetTheRightOptions() {
    String options = "--field host --field username";
    assertThat(recover(3, "dropped7 --field host,username" + BEFORE, KEYS, "n"))
        .contains(options, "Search ")
        .doesNotContain("other/dropped7", "--live-version");
    assertThat(recover(3, "dropped7 --field host,username --live-version 1")).contains(options);
    assertThat(recover(3, "dropped7 --field host,typo --live-version 1"))
        .contains("--field takes one name")
        .doesNotContain("--field typo");
  }

  @Test
  void liveVersionHelpsWithPaths() {
    Result script =
        new CommandRunner(cluster.variables())
            .run("recover", "secret/data/dropped14", "--live-version=1", "--yes");
    assertThat(script.assertExitCode(3).output())
        .contains("use secret/dropped14 instead", "no secret at this path")
        .doesNotContain("destroyed");
    assertThat(recover(0, "data/dropped14 --live-version 1", "y", "y"))
        .contains("Continue with secret/dropped14?");
    run(
        0,
        List.of("recover", "https://127.0.0.1/v1/secret/data/dropped15", "--live-version=1"),
        "y",
        "y");
    put("data/literal", OLD, ROTATED);
    recover(0, "data/literal --live-version 1", "y");

    Stream.of("dropped14", "dropped15", "data/literal").forEach(name -> assertReads(name, OLD));
  }

  @Test
  void versionsNameTheirAuthorsIfTheServerRecordsThem() {
    String screen = recover(3, "authored" + BEFORE, KEYS, "v", "", "q");

    if (vault.read("secret/metadata/authored").toString().contains("created_by")) {
      assertThat(screen)
          .containsPattern("2  .*by root:.*\n +1  .*by token-deploy:.*\n +s1  .*by token-deploy:");
    } else {
      assertThat(screen).contains("CHANGES").doesNotContain("by root");
    }
  }

  @Test
  void staleValueIsRevertedAndTheAddedFieldStays() {
    recover(0, "stale0" + BEFORE, "f", "port", "password", "y");
    recover(0, "stale1", KEYS, "y", "f", "password", "y");

    names("stale", 2).forEach(name -> assertReads(name, withPort(OLD)));
  }

  @Test
  void rotationBetweenTwoBackupsIsRecovered() {
    assertThat(recover(0, "rotated0" + BEFORE, "v", "3", "9", "2", "y"))
        .containsSubsequence("was written 2 times", "Type v")
        .containsPattern("3  .*  current.*: ~ password, - host, - username\n +2  .* ~ password\\s");
    vault.write("secret/metadata/rotated1", "{'custom_metadata':{'owner':'later'}}");
    recover(0, "rotated1", KEYS, "v", "2", "y");
    assertThat(recover(0, "rotated2", KEYS, "v", "", "y", "v", "2", "y"))
        .containsPattern("1  .*  current in the snapshot.*: .*username");

    names("rotated", 3).forEach(name -> assertReads(name, ROTATED));
    assertThat(vault.read("secret/metadata/rotated1").toString()).contains("later");
  }

  @Test
  void secretThatIsNewerThanTheLastGoodBackupIsRecovered() {
    recover(0, "created0" + BEFORE, KEYS, "v", "1", "y");
    recover(0, "created1", KEYS, "v", "1", "y");
    paste(recover(3, "created2" + BEFORE, KEYS, "y"), "y");
    paste(recover(0, "created3", KEYS, "y"), "y");

    names("created", 4).forEach(name -> assertReads(name, ROTATED));
  }

  @Test
  void deletedSecretGetsNoAdviceToUseARetiredVersion() {
    put("deleted", OLD, ROTATED);
    vault.delete("secret/data/deleted");

    assertThat(recover(3, "deleted", KEYS, "n")).doesNotContain("--live-version");
  }

  @Test
  void fieldsOfADeletedValueAreRefused() {
    vault.delete("secret/data/dropped9");

    assertThat(recover(3, "dropped9" + BEFORE, "q")).doesNotContain("[f]ields");
    assertThat(recover(3, "dropped9 --field host" + BEFORE, KEYS, "n"))
        .contains("The current value is deleted");
  }

  @Test
  void tokenWithoutTheDefaultPolicyCanChooseAVersion() {
    vault.putPolicy("secrets", "path \"secret/*\" { capabilities = [\"read\", \"update\"] }");
    JsonObject request = Json.of("policies", List.of("secrets"), "no_default_policy", true);
    Map<String, String> variables = new HashMap<>(cluster.variables());
    variables.put("VAULT_TOKEN", vault.admin().createToken(request));

    vault
        .run(
            TestCommandLine.compact(variables),
            List.of("v", "1", "y"),
            "recover",
            "secret/created4")
        .assertExitCode(0);

    assertReads("created4", ROTATED);
  }

  @Test
  void fieldsCanBeTakenFromAChosenVersion() {
    recover(0, "rotated3", KEYS, "v", "2", "f", "password", "y");
    assertReads("rotated3", ONLY_PASSWORD);
  }

  @Test
  void quittingWritesNothingAndNeedsNoKeys() {
    assertThat(recover(3, "rotated4" + BEFORE, "q"))
        .contains("Nothing was changed")
        .doesNotContain("hidden", "rollback");
    recover(3, "rotated4", KEYS, "v", "2", "n");
    assertThat(vault.read("secret/metadata/rotated4", "current_version")).isEqualTo("3");
  }

  @Test
  void adviceWithoutKeysKeepsTheOtherFields() {
    String screen = recover(3, "dropped5 --field host --field username --yes" + BEFORE);
    assertThat(screen).doesNotContain("rollback");
    paste(screen, "y");
    assertReads("dropped5", ROTATED);
  }

  @Test
  void scriptGetsNoNewChoice() {
    List<String> answers = Stream.concat(vault.keys().stream(), Stream.of("v", "1", "y")).toList();
    Result result =
        new CommandRunner(cluster.variables())
            .answer(answers, "recover", "secret/dropped6", "--field", "host");
    assertThat(result.assertExitCode(3).output())
        .contains("Search 3 older")
        .doesNotContain("Type v", "CHANGES");
    assertReads("dropped6", ONLY_PASSWORD);
  }

  @Test
  void misspelledFieldStopsTheOthersToo() {
    assertThat(recover(3, "dropped7 --field host --field typo", KEYS, "y"))
        .contains("None of the searched snapshots has secret/dropped7 with host, typo");
    assertReads("dropped7", ONLY_PASSWORD);
  }

  @Test
  void yesStillRecoversTheWholeValue() {
    recover(0, "dropped8" + BEFORE, "y");
    assertReads("dropped8", OLD);
  }

  @Test
  void searchComparesOnlyTheChosenFields() {
    recover(0, "searched --field a", KEYS, "y", "o", "y");
    assertReads("searched", "{'a':'1','b':'4'}");
  }

  @Test
  void reusedNumberHasTwoRows() {
    assertThat(recover(0, "reused" + BEFORE, KEYS, "v", "s1", "f", "host username", "y"))
        .containsPattern(" 1  .*\\+ other.*\n +s1  .*\\+ host");
    assertReads("reused", ROTATED);
  }

  @Test
  void deletedAndDestroyedVersionsAreMarkedAndStaySo() {
    JsonObject metadata = vault.read("secret/metadata/marked");
    assertThat(recover(3, "marked" + BEFORE, "v", "2", "3", "", "q"))
        .containsPattern("current.*\\(since 1\\)\n +3 .* destroyed.*\n +2 .* deleted.*\n");
    assertThat(recover(0, "marked", KEYS, "n")).contains("--live-version 1");
    assertThat(vault.read("secret/metadata/marked")).isEqualTo(metadata);
  }

  @Test
  void offeredUndoKeepsALaterLabel() {
    vault.write("secret/metadata/labelled", "{'custom_metadata':{'owner':'later'}}");
    paste(recover(3, "labelled", KEYS, "o", "q"), KEYS, "127.0.0.1");
    assertReads("labelled", OLD);
    assertThat(vault.read("secret/metadata/labelled").toString()).contains("later");
  }

  @Test
  void searchThatSkipsEverySnapshotFails(@TempDir Path history) throws Exception {
    try (OperatedCluster fresh = new OperatedCluster(1)) {
      fresh.enable("secret", "kv2");
      fresh.write("secret/data/new", "{'data':{'a':'b'}}");
      for (String name : List.of("a.snap", "b.snap")) {
        vault.admin().snapshot(history.resolve(name));
        // Snapshots are ordered by their times, which have whole seconds.
        Thread.sleep(1100);
      }
      fresh.admin().snapshot(history.resolve("c.snap"));
      TestCommandLine cli = TestCommandLine.onTerminal(fresh.variables());
      String[] command = {"recover", "secret/", "--history", history.toString()};

      String screen = fresh.run(cli, List.of("y"), command).assertExitCode(3).output();
      assertThat(screen)
          .contains("The search failed")
          .doesNotContain("a policy or role", "found no");
      assertThat(PrintedCommand.allIn(screen)).hasSize(1);
      PrintedCommand advice = PrintedCommand.allIn(screen).getFirst();
      assertThat(advice.valueOf("--snapshot").orElseThrow()).endsWith("b.snap");
      vault
          .run(cli, List.of("127.0.0.1"), advice.arguments().toArray(String[]::new))
          .assertExitCode(0);
      assertThat(fresh.has("secret/data/marked")).isTrue();

      fresh.delete("secret/metadata/new");
      fresh.run(cli, List.of("o", "y"), command).assertExitCode(0);

      // After one more backup, the search no longer skips everything.
      fresh.admin().snapshot(history.resolve("d.snap"));
      assertThat(fresh.run(cli, List.of("y"), command).assertExitCode(0).output())
          .contains("a skipped snapshot may have your data");
    }
  }
}
