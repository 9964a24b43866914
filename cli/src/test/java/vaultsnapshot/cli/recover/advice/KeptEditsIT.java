package vaultsnapshot.cli.recover.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.BaoSetup;

/** Follows the advice with which a repair keeps a colleague's work, or finds a listed path. */
final class KeptEditsIT {
  private static final String GROUP = "identity/group/name/dev";
  private static final String ROLE = "auth/approle/role/web";

  @AutoClose private static BackedUpCluster cluster;
  private static OperatedCluster vault;
  private static List<String> people;

  @BeforeAll
  static void damageBackUpAndEdit() throws IOException {
    cluster = new BackedUpCluster(3);
    vault = cluster.vault;
    Map.of("secret", "kv2", "kv", "kv1", "auth/approle", "approle").forEach(vault::enable);
    people =
        Stream.of("ann", "bob", "eve").map(name -> vault.identity("entity", name, "{}")).toList();
    Stream.of("limits", "parent", "parent/child").forEach(name -> cluster.put(name, "old"));
    edit(people.subList(0, 2), "right", "{'max_versions':20}");
    vault.write("sys/policies/acl/once", "{'policy':'# right'}");
    cluster.backUpUntil(3);
    vault.write("sys/policies/acl/once", "{'policy':'# wrong'}");
    edit(List.of(), "wrong", "{'max_versions':5}");
    cluster.backUpUntil(1);
    edit(people.subList(2, 3), "wrong,later", "{'custom_metadata':{'owner':'later'}}");
  }

  private static void edit(List<String> members, String text, String metadata) {
    vault.admin().post(GROUP, Json.of("member_entity_ids", members));
    vault.write(ROLE, "{'token_policies':'%s'}", text);
    vault.write("sys/policies/acl/text", "{'policy':'# %s'}", text);
    vault.write("kv/value", "{'value':'%s'}", text);
    Stream.of("limits", "parent").forEach(name -> vault.write("secret/metadata/" + name, metadata));
  }

  private static List<PrintedCommand> undosOfferedFor(String path) {
    String screen = cluster.atPrompt("recover " + path, "o", "q").assertExitCode(3).output();
    assertThat(screen).contains("Found s3://");
    return PrintedCommand.allIn(screen).stream()
        .filter(command -> command.arguments().getFirst().equals("undo"))
        .toList();
  }

  @Test
  void offeredUndoKeepsTheLaterEdit() {
    for (String path : List.of(GROUP, ROLE, "secret/limits")) {
      List<String> words = undosOfferedFor(path).getFirst().arguments();
      assertThat(words.get(2)).endsWith(cluster.key(2));
      cluster.atPrompt(String.join(" ", words), "127.0.0.1").assertExitCode(0);
    }

    assertThat(Json.textList(vault.read(GROUP), "member_entity_ids")).hasSameElementsAs(people);
    assertThat(Json.textList(vault.read(ROLE), "token_policies")).containsOnly("right", "later");
    assertThat(vault.read("secret/metadata/limits").toString())
        .contains("\"max_versions\":20", "later");
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret/parent", "kv/value"})
  void noUndoIsOfferedThatSelectsMoreOrOnlyConflicts(String path) {
    assertThat(undosOfferedFor(path)).isEmpty();
  }

  @Test
  void laterEditOfAPolicyGetsAWarningWithoutACommand() {
    String screen =
        cluster
            .atPrompt("recover sys/policies/acl/once sys/policies/acl/text", "o", "q")
            .assertExitCode(3)
            .output();

    assertThat(BackedUpCluster.unwrapped(screen))
        .containsOnlyOnce("also reverts edits")
        .containsSubsequence(
            "~ sys/policies/acl/once", "~ sys/policies/acl/text", "also reverts edits")
        .doesNotContain("vault-snapshot undo");
  }

  @Test
  void conflictShowsTheRulesThatTheIncidentDropped() {
    BaoSetup setup = new BaoSetup(vault.admin());
    UnaryOperator<String> rule = name -> "path \"kv/" + name + "\" { capabilities = [\"read\"] }\n";
    Stream.of("dropped", "later").forEach(name -> vault.write("kv/" + name, "{'a':'b'}"));
    setup.policy("app", rule.apply("kept") + rule.apply("dropped"));
    String[] incident = vault.around(() -> setup.policy("app", rule.apply("kept")));
    setup.policy("app", rule.apply("kept") + rule.apply("later"));

    Result undo = vault.undo(incident);
    String removed =
        undo.out()
            .lines()
            .filter(line -> line.matches(" +- .*"))
            .map(line -> line.replaceFirst("-", ""))
            .collect(Collectors.joining("\n"));
    setup.policy("app", vault.read("sys/policies/acl/app", "policy") + removed);

    assertThat(undo.exitCode()).isEqualTo(3);
    assertThat(
            Stream.of("kv/dropped", "kv/later")
                .map(vault.admin().withToken(vault.logInWithPolicy("app"))::statusOf))
        .containsOnly(Optional.of(200));
  }

  @Test
  void otherClusterIsNamedFirst() {
    String role = "auth/approle/role/lost";
    vault.write(role, "{}");
    String snapshot = vault.snapshot();
    vault.delete(role);
    try (OperatedCluster staging = new OperatedCluster(1)) {
      staging.enable("auth/approle", "approle");
      Result wrong =
          vault.run(
              new TestCommandLine(staging.variables()),
              staging.keys(),
              "recover",
              role,
              "secret/",
              "--snapshot",
              snapshot,
              "--dry-run");

      assertThat(wrong.assertExitCode(3).output())
          .containsSubsequence("is from another cluster", "VAULT_ADDR", "! " + role)
          .doesNotContain("--whole");
    }
    vault.recover(snapshot, role).assertExitCode(0);
    assertThat(vault.has(role)).isTrue();
  }

  private static String pathFile(String lines) throws IOException {
    return "--paths=" + Files.writeString(vault.file("paths"), lines);
  }

  private static String snapshotBeforeLosing(String... paths) {
    Stream.of(paths).forEach(path -> vault.write(path, "{'value':'old'}"));
    String snapshot = vault.snapshot();
    vault.delete(paths);
    return snapshot;
  }

  @Test
  void ignoredLinesOfAPlanAreCounted() throws IOException {
    String snapshot = snapshotBeforeLosing("kv/plan/a", "kv/plan/b", "kv/plan/c");
    String lines = "- kv/plan/a\n  + kv/plan/b\n  + kv/plan/c\n";

    assertThat(vault.recover(snapshot, pathFile(lines)).assertExitCode(0).output())
        .containsSubsequence("Ignored 2 lines", "Apply?", "Ignored 2 lines", "change + to -");
    assertThat(vault.admin().list("kv/plan")).containsExactly("a");

    vault.recover(snapshot, pathFile(lines.replace('+', '-'))).assertExitCode(0);
    assertThat(vault.admin().list("kv/plan")).hasSize(3);
  }

  @Test
  void nameWithASpaceNeedsQuotes() throws IOException {
    String snapshot = snapshotBeforeLosing("kv/space/db", "kv/space/db%20old");

    assertThat(vault.recover(snapshot, pathFile("- kv/space/db old")).assertExitCode(2).output())
        .contains("quotes");
    vault.recover(snapshot, pathFile("- 'kv/space/db old'")).assertExitCode(0);

    assertThat(vault.admin().list("kv/space")).containsExactly("db old");
  }

  @Test
  void folderInAFileGetsItsOption() throws IOException {
    String snapshot = snapshotBeforeLosing("kv/app/a", "kv/app/b");

    String option =
        vault
            .undo(snapshot, pathFile("kv/app/"))
            .assertExitCode(2)
            .output()
            .replaceFirst("(?s).* --path (\\S+).*", "--path=$1");
    vault.undo(snapshot, option).assertExitCode(0);

    assertThat(vault.admin().list("kv/app")).hasSize(2);
  }

  @Test
  void deletedItemHasItsMovedMountsNewName() throws IOException {
    vault.enable("old", "database");
    List<String> roles = Stream.of("a", "b", "c", "d").map("old/roles/"::concat).toList();
    roles.forEach(role -> vault.write(role, "{'db_name':'main'}"));
    String[] incident =
        vault.around(() -> {
          roles.forEach(vault::delete);
          vault.move("old", "new");
        });

    assertThat(vault.diff(incident[0], incident[1], "--path=new/roles/a"))
        .contains("- old/roles/a")
        .doesNotContain("- old/roles/b");
    vault
        .undo(incident[0], incident[1], "--path=new/roles/a", pathFile("- new/roles/b"))
        .assertExitCode(0);
    assertThat(vault.admin().list("new/roles")).containsExactly("a", "b");
    vault
        .undo(incident[0], incident[1], "--path=old/roles/", "--exclude=new/roles/d")
        .assertExitCode(0);
    assertThat(vault.admin().list("new/roles")).containsExactly("a", "b", "c");
  }

  @Test
  void wildcardGetsNoSuggestion() {
    assertThat(vault.recover(vault.snapshot(), "secret/data/+/child").assertExitCode(3).output())
        .contains("Wildcards aren't supported")
        .doesNotContain("secret/+", "parent/child");
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/sys/internal/ui/mounts/kv/one, kv/one",
    "/gateway/v1/kv/two, kv/two",
    "/v1/kv/three?list=true, kv/three/a",
    "/v1/sys/policy/four, sys/policies/acl/four"
  })
  void urlSelectsItsItem(String url, String item) {
    vault.write(item, "{'policy':'#'}");
    String snapshot = vault.snapshot();
    vault.delete(item);

    cluster
        .atPrompt("recover https://127.0.0.1%s --snapshot %s".formatted(url, snapshot), "y", "y")
        .assertExitCode(0);

    assertThat(vault.has(item)).isTrue();
  }
}
