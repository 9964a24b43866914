package vaultsnapshot.cli.recover.paths;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** People type the paths that the API accepts, and not always those that {@code diff} prints. */
@Tag("both-products-weekly")
final class TypedPathsIT {
  @AutoClose private static OperatedCluster vault;
  private static String snapshot;
  private static String entity;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/userpass", "userpass");
    vault.enable("auth/approle", "approle");
    vault.enable("secret", "kv2");
    vault.write("secret/data/db", "{'data':{'a':'b'}}");
    List.of("AMiller", "departed")
        .forEach(name -> vault.write("auth/userpass/users/" + name, "{'password':'secret'}"));
    vault.write("auth/approle/role/Web", "{}");
    IntStream.range(0, 12)
        .forEach(number -> vault.write("sys/policies/acl/a" + number, "{'policy':'#'}"));
    vault.write("sys/policies/acl/payments", "{'policy':'#'}");
    entity = vault.identity("entity", "Ann", "{}");
    snapshot = vault.snapshot();
    vault.delete(
        "auth/approle/role/web",
        "identity/entity/name/Ann",
        "sys/auth/userpass",
        "sys/mounts/secret");
  }

  private static JsonPlan plan(int exitCode, String path) {
    return JsonPlan.of(vault.recover(snapshot, path, "--dry-run", "--json"), exitCode);
  }

  @Test
  void slashIsOnlyAdvisedForAPathWithoutOne() {
    assertThat(vault.recover(snapshot, "auth/token/roles/a").assertExitCode(3).output())
        .contains("End it with a slash");
    assertThat(vault.recover(snapshot, "auth/token/roles/a/").assertExitCode(3).output())
        .contains("as 'vault-snapshot diff' prints it")
        .doesNotContain("End it with a slash");
  }

  @Test
  void tokenMountIsNeverCalledAbsent() {
    JsonPlan withoutRoles = plan(3, "auth/token/");
    assertThat(withoutRoles.codes("auth/token/")).isEmpty();
    assertThat(withoutRoles.codes("auth/token/roles/"))
        .containsExactly(ItemProblem.EMPTY_IN_SNAPSHOT, ItemProblem.TOKENS_NEED_RESTORE);
    assertThat(plan(3, "cubbyhole/").codes("cubbyhole/")).contains(ItemProblem.TOKENS_NEED_RESTORE);

    vault.write("sys/auth/token/tune", "{'max_lease_ttl':'800h'}");
    vault.recover(snapshot, "auth/token/", "--overwrite").assertExitCode(0);
    assertThat(vault.read("sys/auth/token/tune", "max_lease_ttl")).isEqualTo("2764800");
  }

  @Test
  void otherSpellingsOfAnItemAreFound() {
    assertThat(plan(0, "auth/approle/role/WEB").changes())
        .containsEntry("auth/approle/role/web", "create");
    assertThat(plan(0, "identity/entity/name/ann").changes())
        .containsEntry("identity/entity/name/Ann", "create");
    assertThat(plan(0, "identity/entity/id/" + entity).changes())
        .containsEntry("identity/entity/name/Ann", "create");
  }

  @ParameterizedTest
  @CsvSource({"sys/auth/userpass, auth/userpass/", "sys/mounts/secret, secret/"})
  void apiPathOfAMountIsRefusedWithASuggestion(String path, String mount) {
    assertThat(vault.recover(snapshot, path, "--dry-run").assertExitCode(3).output())
        .contains("path: " + mount)
        .doesNotContain("isn't in this snapshot");
  }

  @Test
  void partOfAnItemNamesTheItem() {
    String item = "auth/approle/role/web";
    String part = item + "/role-id";

    assertThat(plan(3, part).notes(part))
        .containsExactly(ItemProblem.PART_OF_ITEM.noteAbout(new FullPath(item)));
  }

  @Test
  void listBeginsWithTheNearestNameAndSaysThatItIsCut() {
    assertThat(
            vault
                .recover(snapshot, "sys/policies/acl/paymnets", "--dry-run")
                .assertExitCode(3)
                .output())
        .containsPattern("The snapshot has: sys/policies/acl/payments, .*, and \\d+ more");
  }

  @Test
  void nothingOfADisabledEngineIsTheSame() {
    assertThat(plan(0, "secret/").unchanged()).isZero();
  }

  @Test
  void wholeAuthMethodComesBackWithoutAnExcludedUser() {
    Result refused =
        vault.recover(
            snapshot,
            "auth/userpass/",
            "--whole",
            "--exclude",
            "auth/userpass/users/nobody",
            "--dry-run");
    assertThat(refused.assertExitCode(2).output()).contains("--exclude");

    Result result =
        vault.recover(
            snapshot,
            "auth/userpass/",
            "--whole",
            "--exclude",
            "auth/userpass/users/Departed",
            "--json");

    JsonPlan plan = JsonPlan.of(result, 0);
    assertThat(plan.notes("auth/userpass/")).contains(SideEffect.WITHOUT_ITEMS.note(1));
    assertThat(Json.textList(plan.json(), "excluded"))
        .singleElement()
        .asString()
        .isEqualToIgnoringCase("auth/userpass/users/departed");

    assertThat(vault.admin().list("auth/userpass/users")).containsExactly("amiller");
    vault.logIn("auth/userpass/login/AMiller", "{'password':'secret'}");
  }

  @Test
  void pathsFileTakesTheNewNamesOfAMovedMount() throws IOException {
    vault.enable("old", "kv1");
    List.of("old/a", "old/b").forEach(path -> vault.write(path, "{'value':'right'}"));
    String before = vault.snapshot();
    List.of("old/a", "old/b").forEach(path -> vault.write(path, "{'value':'wrong'}"));
    vault.write("sys/mounts/old/tune", "{'description':'intended'}");
    vault.move("old", "new");
    Path file = Files.writeString(vault.file("moved"), "new/\nnew/a\n");

    assertThat(JsonPlan.of(vault.undo(before, "--paths", file.toString(), "--json"), 0).written())
        .containsExactlyInAnyOrder("old/", "old/a");
    assertThat(vault.read("old/a", "value")).isEqualTo("right");
    assertThat(vault.read("old/b", "value")).isEqualTo("wrong");
  }

  @Test
  void savedPlanKeepsAnExclusionInAMovedMount() {
    vault.enable("here", "kv1");
    List.of("here/a", "here/b").forEach(path -> vault.write(path, "{'value':'right'}"));
    String before = vault.snapshot();
    vault.delete("here/a", "here/b");
    vault.move("here", "there");
    String file = vault.file("moved.json").toString();
    vault
        .recover(before, "here/", "--overwrite", "--exclude", "there/b", "--out", file)
        .assertExitCode(0);

    vault
        .run(new TestCommandLine(vault.variables()), List.of("yes"), "recover", "--plan", file)
        .assertExitCode(0);

    assertThat(Stream.of("here/a", "here/b").filter(vault::has)).containsExactly("here/a");
  }
}
