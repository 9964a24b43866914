package vaultsnapshot.cli.recover.paths;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.operator.OperatedCluster.output;

import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
 * Several paths in one {@code recover}, each damaged at another time before the newest snapshot.
 */
@Tag("both-products")
final class SeveralPathsIT {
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
    damageAll();
    store("142300Z");
    variables.putAll(LocalAws.shared().environment());
    variables.putAll(vault.variables());
    runner = new CommandRunner(variables);
  }

  private static void store(String time) {
    Buckets.put(variables, "prod/20251224T" + time + ".snap", Path.of(vault.snapshot()));
  }

  private static void damageAll() {
    List.of("early", "late").forEach(name -> vault.write("kv/" + name, "{'is':'wrong'}"));
    vault.delete("kv/deleted");
  }

  @BeforeEach
  void damageAgain() {
    damageAll();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/deleted", "kv/late"})
  void terminalSearchesForEachPath(String other) {
    output(
        vault.run(
            TestCommandLine.onTerminal(variables),
            Collections.nCopies(4, "yes"),
            "recover",
            other,
            "kv/early"),
        0);

    assertThat(List.of(other, "kv/early")).allMatch(path -> vault.read(path, "is").equals("right"));
  }

  @Test
  void scriptEndsWithThePathThatWasNotRecovered() {
    List<String> input = Stream.concat(vault.keys().stream(), Stream.of("yes", "yes")).toList();

    CommandLineProcess.Result result = runner.answer(input, "recover", "kv/deleted", "kv/early");

    output(result, 0);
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

    assertThat(output(result, 2))
        .contains("Only the writes reported above")
        .doesNotContain("was not changed");
    assertThat(vault.has("kv/deleted")).isTrue();
  }

  @Test
  void pathInAMovedMountIsNotCalledMatching() {
    vault.enable("old", "kv1");
    vault.write("old/db", "{'is':'right'}");
    String before = vault.snapshot();
    vault.delete("old/db");
    vault.move("old", "new");

    assertThat(output(vault.recover(before, "old/db", "kv/early"), 0))
        .contains("kv/early")
        .doesNotContain("old/db");
  }
}
