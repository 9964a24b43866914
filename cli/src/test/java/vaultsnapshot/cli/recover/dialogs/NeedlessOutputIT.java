package vaultsnapshot.cli.recover.dialogs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** Warnings and advice appear only where they apply. No test here changes the cluster. */
@Tag("both-products-weekly")
final class NeedlessOutputIT {

  @AutoClose private static OperatedCluster vault;
  @TempDir private static Path history;
  private static String before;
  private static Instant start;

  @BeforeAll
  static void haveAnIncident() throws InterruptedException {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    List.of("full", "last-chance", "buried", "recreated").forEach(name -> put(name, "old", 10));
    vault.write("secret/data/db", "{'data':{'host':'db','password':'right'}}");
    vault.putPolicy("web", "path \"secret/data/db\" { capabilities = [\"read\"] }");
    String ann = vault.identity("entity", "ann", "{}");
    vault.identity("group", "ops", "{'member_entity_ids':['%s']}", ann);
    before = vault.admin().snapshot(history.resolve("before.snap")).toString();

    // A snapshot's time is rounded to seconds.
    Thread.sleep(2_000);
    start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    put("full", "bad", 1);
    put("last-chance", "bad", 9);
    put("buried", "bad", 10);
    vault.delete("secret/metadata/recreated");
    put("recreated", "bad", 10);
    vault.write("secret/data/db", "{'data':{'password':'wrong'}}");
    vault.delete("sys/policies/acl/web", "identity/group/name/ops", "identity/entity/name/ann");
  }

  private static void put(String name, String prefix, int versions) {
    IntStream.range(0, versions).forEach(i -> vault.putSecret(name, prefix + i));
  }

  private static Result piped(String command) {
    return vault.run(new TestCommandLine(vault.variables()), List.of(), command.split(" "));
  }

  @ParameterizedTest
  @CsvSource({"full, 2, false", "last-chance, 10, false", "buried, 11, true", "recreated, 1, true"})
  void evictionIsOnlyIrreversibleIfTheVersionIsNewerThanTheRecoveredOne(
      String name, int evicted, boolean isIrreversible) {
    String path = "secret/" + name;
    for (String command :
        List.of(
            "recover %s --overwrite --snapshot %s".formatted(path, before),
            "recover %s --field value --snapshot %s".formatted(path, before),
            "undo %s --path %s".formatted(before, path))) {
      String plan = piped(command + " --dry-run").assertExitCode(0).out();

      assertThat(plan)
          .as(command)
          .contains("permanently deletes version " + evicted)
          .contains(isIrreversible ? "Irreversible changes (1)" : "\nChanges (1)");
    }
  }

  @Test
  void evictionFromAnotherSecretIsIrreversible() {
    String copy = "recover secret/db --to secret/full --overwrite --dry-run --snapshot " + before;

    assertThat(piped(copy).assertExitCode(0).out()).contains("Irreversible changes (1)");
  }

  @Test
  void jsonCallsEveryEvictionIrreversible() {
    assertThat(piped("undo " + before + " --path secret/full --dry-run --json").out())
        .containsPattern("\"irreversible\": ?true");
  }

  @Test
  void onlyRecoverAdvisesToAddTheMissingFields() {
    String advice = "only the missing fields";

    assertThat(piped("undo " + before + " --path secret/db --dry-run").out())
        .contains("add host")
        .doesNotContain(advice);
    assertThat(piped("recover secret/db --dry-run --snapshot " + before).out()).contains(advice);
  }

  @Test
  void onlyARunThatCouldHaveWrittenSaysThatItStopped() {
    String undo = "undo %s --history %s --path sys/policies/acl/web".formatted(start, history);

    assertThat(piped(undo + " --dry-run").assertExitCode(2).output())
        .contains("Plan: 1 to create", "No snapshot matches your start time")
        .doesNotContain("The command stopped");
    assertThat(piped(undo + " --confirm 127.0.0.1").assertExitCode(2).err())
        .contains("The command stopped. Nothing was changed.");
  }

  @Test
  void exclusionPrintsOnlyItselfAndTheSummary() {
    assertThat(afterExclusion("undo " + before + " --path secret/", "secret/buried"))
        .contains("Excluded (1): secret/buried", "Plan: 4 to update")
        .doesNotContain("Cluster:", "secret/full");
  }

  @Test
  void exclusionThatChangesAnotherRowPrintsThePlanAgain() {
    assertThat(afterExclusion("undo " + before + " --path identity/", "identity/entity/name/ann"))
        .contains("Cluster:", "identity/group/name/ops", "Excluded (1)");
  }

  /** Returns what is printed between the first question and the second. */
  private static String afterExclusion(String command, String path) {
    TestCommandLine cli = TestCommandLine.compact(vault.variables());
    String output = vault.run(cli, List.of("e " + path, "q"), command.split(" ")).out();
    return output.substring(output.indexOf("Options:"), output.lastIndexOf("Options:"));
  }
}
