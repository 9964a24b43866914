package vaultsnapshot.cli.recover.paths;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;

/**
 * One {@code recover} of several paths, whose last good states are in different snapshots:
 *
 * <pre>
 * 12:23  everything is intact
 * 13:23  kv/early is wrong, and the role "old" is deleted
 * 14:23  kv/late is wrong too, and kv/deleted is deleted
 * </pre>
 *
 * <p>Each test starts with the cluster as it was at 14:23.
 */
@Tag("both-products-weekly")
final class SeveralPathsIT {
  private static final String MARK = "matches the newer snapshots";

  @AutoClose private static OperatedCluster vault;
  private static Map<String, String> variables;
  private static CommandRunner runner;

  @BeforeAll
  static void damageOneAfterAnother() {
    vault = new OperatedCluster(1);
    variables = new HashMap<>(Buckets.newBucket("prod"));
    vault.enable("kv", "kv1");
    List.of("early", "late", "deleted")
        .forEach(name -> vault.write("kv/" + name, "{'is':'right'}"));
    vault.enable("auth/approle", "approle");
    vault.write("auth/approle/role/old", "{}");
    store("122300Z");
    vault.delete("auth/approle/role/old");
    vault.write("kv/early", "{'is':'wrong'}");
    store("132300Z");
    damageAllSecrets();
    store("142300Z");
    variables.putAll(LocalAws.shared().environment());
    variables.putAll(vault.variables());
    runner = new CommandRunner(variables);
  }

  private static void store(String time) {
    Buckets.put(variables, "prod/20251224T" + time + ".snap", Path.of(vault.snapshot()));
  }

  /** Earlier tests have recovered some of the secrets. */
  @BeforeEach
  void damageAgain() {
    damageAllSecrets();
  }

  private static void damageAllSecrets() {
    List.of("early", "late").forEach(name -> vault.write("kv/" + name, "{'is':'wrong'}"));
    vault.delete("kv/deleted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/deleted", "kv/late"})
  void terminalSearchesForEachPath(String other) {
    List<String> yesToSearchesAndPlans = Collections.nCopies(4, "yes");

    CommandLineProcess.Result result =
        vault.run(
            TestCommandLine.onTerminal(variables),
            yesToSearchesAndPlans,
            "recover",
            other,
            "kv/early");

    result.assertExitCode(0);
    assertThat(List.of(other, "kv/early")).allMatch(path -> vault.read(path, "is").equals("right"));
  }

  @Test
  void planThatASearchFindsAlsoHasTheNamedPathThatMatchedSoFar() {
    String output = atPrompt(List.of("yes", "yes"), "kv/deleted", "kv/late");

    assertThat(output)
        .containsOnlyOnce("Apply?")
        .containsPattern("~ kv/late[^+~]*" + MARK)
        .containsOnlyOnce(MARK)
        .doesNotContain("nothing to recover");
    assertThat(List.of("kv/deleted", "kv/late"))
        .allMatch(path -> vault.read(path, "is").equals("right"));
  }

  @Test
  void savedPlanOfASearchKeepsTheMarkAndApplies() {
    String file = vault.file("searched.json").toString();
    List<String> answers = List.of("yes", "s", file, "q");
    vault.run(TestCommandLine.onTerminal(variables), answers, "recover", "kv/deleted", "kv/late");

    String shown =
        new TestCommandLine(Map.of()).answer(List.of(), "show", file).assertExitCode(0).out();

    assertThat(shown).containsPattern("~ kv/late[^+~]*" + MARK).containsOnlyOnce(MARK);
    vault
        .run(new TestCommandLine(variables), List.of(), "recover", "--plan", file, "--yes")
        .assertExitCode(0);
    assertThat(vault.read("kv/late", "is")).isEqualTo("right");
  }

  /** The role is only in the oldest snapshot, whose other values may have been retired since. */
  @ParameterizedTest
  @ValueSource(strings = {"kv/late", "kv/deleted"})
  void planLacksAPathThatANewerSnapshotCanRecover(String path) {
    List<String> answers =
        path.equals("kv/late") ? List.of("yes", "q") : List.of("yes", "yes", "q");
    CommandLineProcess.Result result =
        vault.run(
            TestCommandLine.onTerminal(variables),
            answers,
            "recover",
            "auth/approle/role/old",
            path);

    String lastPlan = result.out().substring(result.out().lastIndexOf("Cluster:"));
    assertThat(lastPlan).contains("+ auth/approle/role/old").doesNotContain(path);
  }

  @Test
  void runWithYesOverwritesNoPathThatMatched() {
    String output = atPrompt(List.of("yes"), "kv/deleted", "kv/late", "--overwrite", "--yes");

    assertThat(output)
        .containsPattern("The snapshot of .* has nothing to recover at kv/late")
        .doesNotContain("This snapshot has nothing", MARK);
    assertThat(vault.read("kv/late", "is")).isEqualTo("wrong");
  }

  @Test
  void markSurvivesAShortenedPlanAndAnOlderOne() {
    Map<String, String> other = new HashMap<>(variables);
    other.putAll(Buckets.newBucket("prod"));
    List<String> rotated = IntStream.range(0, 45).mapToObj(i -> "kv/rotated/" + i).toList();
    rotated.forEach(path -> vault.write(path, "{'is':'retired'}"));
    for (String time : List.of("100000Z", "110000Z")) {
      vault.write("kv/gone", "{'is':'%s'}", time);
      Buckets.put(other, "prod/20251224T" + time + ".snap", Path.of(vault.snapshot()));
    }
    rotated.forEach(path -> vault.write(path, "{'is':'current'}"));
    vault.delete("kv/gone");
    Buckets.put(other, "prod/20251224T120000Z.snap", Path.of(vault.snapshot()));
    String[] command =
        Stream.concat(Stream.of("recover", "kv/gone"), rotated.stream()).toArray(String[]::new);

    String output =
        vault.run(TestCommandLine.compact(other, 200), List.of("y", "o", "q"), command).out();

    assertThat(output.lines().filter(line -> line.contains("Matches the newer snapshots")))
        .as(output)
        .hasSize(2)
        .allMatch(line -> line.contains("too: kv/rotated/0"));
  }

  private static String atPrompt(List<String> answers, String... arguments) {
    String[] command =
        Stream.concat(Stream.of("recover"), Stream.of(arguments)).toArray(String[]::new);
    return vault
        .run(TestCommandLine.onTerminal(variables), answers, command)
        .assertExitCode(0)
        .out();
  }

  /** A script isn't offered a search, and the newest snapshot already has the wrong kv/early. */
  @Test
  void scriptEndsWithThePathThatWasNotRecovered() {
    List<String> input = Stream.concat(vault.keys().stream(), Stream.of("yes", "yes")).toList();

    CommandLineProcess.Result result = runner.answer(input, "recover", "kv/deleted", "kv/early");

    result.assertExitCode(0);
    assertThat(result.out().lines().toList().getLast())
        .contains("kv/early", "--snapshot")
        .doesNotContain("kv/deleted");
  }

  @Test
  void refusalOfASecondPlanAdmitsTheFirst() {
    CommandLineProcess.Result result =
        vault.run(
            new TestCommandLine(variables),
            List.of("yes", "yes"),
            "recover",
            "kv/deleted",
            "auth/approle/role/old");

    assertThat(result.assertExitCode(2).output())
        .contains("after it had sent writes")
        .doesNotContain("was not changed", "Nothing was changed");
    assertThat(vault.has("kv/deleted")).isTrue();
  }

  @Test
  void pathInAMovedMountIsNotCalledMatching() {
    vault.enable("old", "kv1");
    vault.write("old/db", "{'is':'right'}");
    String before = vault.snapshot();
    vault.delete("old/db");
    vault.move("old", "new");

    assertThat(vault.recover(before, "old/db", "kv/early").assertExitCode(0).output())
        .contains("kv/early")
        .doesNotContain("old/db");
  }
}
