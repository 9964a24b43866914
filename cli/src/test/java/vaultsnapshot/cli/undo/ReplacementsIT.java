package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Terminal;

/** Something is deleted and created again, and people go on working with the new one. */
@Tag("both-products-weekly")
final class ReplacementsIT {
  private static final String CONFIRM = "--confirm=127.0.0.1";

  @AutoClose private static OperatedCluster vault;
  private static String userpass;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    userpass = vault.enable("auth/userpass", "userpass");
    vault.enable("docs", "kv1");
    vault.write("docs/page", "{'a':'b'}");
    vault.write(
        "sys/policies/acl/reader", "{'policy':'path \"docs/*\" { capabilities = [\"read\"] }'}");
    for (String name : List.of("ann", "bob", "newcomer")) {
      vault.write("auth/userpass/users/" + name, "{'password':'secret'}");
      vault.alias(vault.identity("entity", name, "{}"), userpass, name);
    }
  }

  private static String[] replaceMount(String path, String type, Runnable fill) {
    return vault.around(() -> {
      vault.delete("sys/mounts/" + path);
      vault.enable(path, type);
      fill.run();
    });
  }

  @Test
  void laterPasswordInAReplacedKvMountStays() {
    vault.enable("apps", "kv2");
    List.of("db", "mail").forEach(name -> vault.write("apps/data/" + name, "{'data':{'a':'old'}}"));
    String[] incident =
        replaceMount(
            "apps", "kv2", () -> vault.write("apps/data/db", "{'data':{'a':'placeholder'}}"));
    vault.write("apps/data/db", "{'data':{'a':'later'}}");

    String conflict = vault.undo(incident).assertExitCode(3).output();
    assertThat(conflict).contains("later changes to apps/db");
    assertThat(vault.read("apps/data/db").toString()).contains("later");

    List<PrintedCommand> advice = PrintedCommand.allIn(conflict);
    assertThat(vault.paste(advice.getFirst(), "--yes").assertExitCode(0).output())
        .contains("No downtime");
    assertThat(vault.read("apps/data/db").toString()).contains("later");
    assertThat(vault.read("apps/data/mail").toString()).contains("old");

    String withLaterPassword = vault.snapshot();
    assertThat(vault.paste(advice.get(1), CONFIRM).assertExitCode(0).output())
        .contains("current items here: db, mail");
    assertThat(vault.read("apps/data/db").toString()).contains("old");
    assertThat(vault.read("apps-replaced/data/db").toString()).contains("later");
    assertThat(vault.recover(withLaterPassword, "apps/db").assertExitCode(0).output())
        .contains("has moved to apps-replaced/");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv1", "kv2"})
  void newPasswordInAReplacedMountOutdatesTheSavedPlan(String type) {
    String secret = type + "/data/db";
    vault.enable(type, type);
    vault.write(secret, "{'data':{'a':'old'}}");
    String[] incident =
        replaceMount(type, type, () -> vault.write(secret, "{'data':{'a':'placeholder'}}"));
    String file = vault.file(type + ".json").toString();
    vault.undo(incident[0], "--out", file).assertExitCode(0);
    vault.read(secret);
    vault.undo("--plan", file, "--dry-run").assertExitCode(0);

    vault.write(secret, "{'data':{'a':'later'}}");

    JsonPlan refused = JsonPlan.of(vault.undo("--plan", file, "--json"), 3);
    assertThat(refused.codes(type + "/")).contains(ItemProblem.CHANGED_SINCE_SAVED);
    assertThat(vault.read(secret).toString()).contains("later");
  }

  @ParameterizedTest
  @ValueSource(strings = {"added", "changed", "deleted"})
  void anyLaterChangeInAnotherEngineIsAConflict(String change) {
    vault.enable(change, "transit");
    vault.write(change + "/keys/old", "{}");
    String[] incident =
        replaceMount(
            change,
            "transit",
            () -> {
              List.of("one", "two").forEach(key -> vault.write(change + "/keys/" + key, "{}"));
              vault.write(change + "/keys/one/config", "{'deletion_allowed':true}");
            });
    switch (change) {
      case "added" -> vault.write("added/keys/three", "{}");
      case "changed" -> vault.write("changed/keys/one/rotate", "{}");
      default -> vault.delete("deleted/keys/one");
    }
    FullPath key = new FullPath(change + "/keys/" + (change.equals("added") ? "three" : "one"));

    JsonPlan plan = JsonPlan.of(vault.undo(incident[0], incident[1], "--json", "--dry-run"), 3);

    assertThat(plan.notes(change + "/"))
        .containsExactly(MergeSkipReason.NEW_MOUNT_EDITED.noteAbout(key));
    assertThat(PrintedCommand.allIn(vault.undo(incident).assertExitCode(3).output()))
        .allMatch(command -> command.arguments().getFirst().equals("undo"))
        .isNotEmpty();
  }

  @Test
  void expiryIsNoLaterWorkButADeletionIs() {
    vault.enable("brief", "kv2");
    vault.write("brief/data/db", "{'data':{'a':'old'}}");
    String[] incident =
        replaceMount(
            "brief",
            "kv2",
            () -> {
              vault.write("brief/data/db", "{'data':{'a':'placeholder'}}");
              vault.write("brief/metadata/token", "{'delete_version_after':'5s'}");
              vault.write("brief/data/token", "{'data':{'a':'b'}}");
            });
    Waiting.until("the expiry", Duration.ofMinutes(1), () -> !vault.has("brief/data/token"));
    vault.undo(incident[0], incident[1], "--dry-run").assertExitCode(0);

    vault.delete("brief/data/db");

    JsonPlan plan = JsonPlan.of(vault.undo(incident[0], incident[1], "--json", "--dry-run"), 3);
    assertThat(plan.notes("brief/"))
        .containsExactly(MergeSkipReason.NEW_KV_MOUNT_EDITED.noteAbout(new FullPath("brief/db")));
  }

  @Test
  void issuedCertificatesAreNoLaterWork() {
    vault.enable("pki", "pki");
    vault.write("pki/roles/old", "{}");
    String[] incident =
        replaceMount(
            "pki",
            "pki",
            () -> {
              vault.write("pki/root/generate/internal", "{'common_name':'CA','key_type':'ec'}");
              vault.write("pki/roles/web", "{'allow_any_name':true,'key_type':'ec','ttl':'1h'}");
            });
    vault.write("pki/issue/web", "{'common_name':'web'}");
    vault.read("pki/crl/rotate");

    String file = vault.file("pki.json").toString();
    assertThat(vault.undo(incident[0], incident[1], "--out", file).assertExitCode(0).output())
        .contains("roles/web");
    vault.write("pki/issue/web", "{'common_name':'web'}");
    vault.read("pki/crl/rotate");
    vault.undo("--plan", file, "--dry-run").assertExitCode(0);
  }

  @Test
  void savedPlanMovesAsideOnlyWhatItNames() {
    vault.enable("many", "kv1");
    vault.write("many/old", "{'a':'b'}");
    String[] incident =
        replaceMount(
            "many",
            "kv1",
            () ->
                IntStream.range(10, 22)
                    .forEach(number -> vault.write("many/s" + number, "{'a':'b'}")));
    String file = vault.file("many.json").toString();
    assertThat(vault.undo(incident[0], "--out", file).assertExitCode(0).output())
        .contains("s19 (and 2 more)");
    vault.undo("--plan", file, "--dry-run").assertExitCode(0);

    vault.write("many/unseen", "{'a':'b'}");
    JsonPlan refused = JsonPlan.of(vault.undo("--plan", file, "--json"), 3);

    assertThat(refused.codes("many/")).contains(SideEffect.MOVES_ITEMS_ASIDE);
    assertThat(vault.has("many/unseen")).isTrue();
  }

  /** The group had ann and bob. The new one has ann, another policy, and later a newcomer. */
  private static String replaceGroup(String name) {
    String members = "{'policies':'%s','member_entity_ids':'%s,%s'}";
    vault.identity("group", name, members, "reader,old", id("ann"), id("bob"));
    String before = vault.snapshot();
    vault.delete("identity/group/name/" + name);
    vault.identity("group", name, members, "reader,new", id("ann"), id("newcomer"));
    return before;
  }

  @Test
  void planNamesTheMemberWhoIsLockedOut() {
    String before = replaceGroup("dev");
    String path = "identity/group/name/dev";
    String advice = vault.recover(before, path).assertExitCode(3).output();
    assertThat(mayRead("newcomer")).isTrue();

    String replaced =
        vault
            .paste(PrintedCommand.allIn(advice).get(1), CONFIRM, "--yes")
            .assertExitCode(0)
            .output();

    assertThat(replaced)
        .contains("members: -newcomer +bob", "policies: -new +old")
        .doesNotContain("+ann", "+reader");
    assertThat(mayRead("newcomer")).isFalse();
    assertThat(mayRead("bob")).isTrue();
    vault.delete(path);
  }

  @Test
  void printedRenameKeepsBothGroups() throws Exception {
    String before = replaceGroup("ops");
    String path = "identity/group/name/ops";
    String advice = vault.recover(before, path).assertExitCode(3).output();
    assertThat(advice).containsSubsequence("vault write", "--exact");
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("SERVER", Product.chosen().program().toString());
    String rename =
        advice.lines().filter(line -> line.contains("vault write")).findFirst().orElseThrow();

    new Terminal(vault.file(""), variables)
        .run("vault() { \"$SERVER\" \"$@\"; }\n" + rename, _ -> "");
    vault.recover(before, path).assertExitCode(0);

    assertThat(List.of("newcomer", "bob")).allMatch(ReplacementsIT::mayRead);
    vault.delete(path, path + "-new");
  }

  @Test
  void undoNamesTheAliasesAndGroupsOfAReplacedEntity() {
    String other = vault.enable("auth/other", "userpass");
    String original = vault.identity("entity", "cy", "{}");
    vault.alias(original, userpass, "cy");
    vault.identity("group", "stays", "{'member_entity_ids':'%s'}", original);
    vault.identity("group", "goes", "{}");
    String before = vault.snapshot();
    vault.delete("identity/entity/name/cy");
    String successor = vault.identity("entity", "cy", "{}");
    vault.alias(successor, userpass, "cy");
    vault.alias(successor, other, "cy2");
    List.of("stays", "goes")
        .forEach(group -> vault.identity("group", group, "{'member_entity_ids':'%s'}", successor));
    String file = vault.file("entity.json").toString();

    vault.undo(before, "--out", file).assertExitCode(0);
    String shown =
        vault
            .run(new TestCommandLine(Map.of()), List.of(), "show", file)
            .assertExitCode(0)
            .output();

    assertThat(shown)
        .containsPattern("aliases: -\\S*cy2[^+\n]*(;|\n)")
        .contains("groups: -goes")
        .doesNotContain("+stays");
  }

  @Test
  void mfaEnrolmentOfARecreatedEntityIsLaterWork() {
    String path = "identity/entity/name/erin";
    String method =
        vault.write("identity/mfa/method/totp", "{'issuer':'acme'}").get("method_id").getAsString();
    vault.identity("entity", "erin", "{}");
    String[] incident =
        vault.around(() -> {
          vault.delete(path);
          vault.identity("entity", "erin", "{}");
        });
    String successor = id("erin");
    vault.write(
        "identity/mfa/method/totp/admin-generate",
        "{'method_id':'%s','entity_id':'%s'}",
        method,
        successor);

    JsonPlan plan = JsonPlan.of(vault.undo(incident[0], incident[1], "--json"), 3);

    assertThat(plan.codes(path)).contains(MergeSkipReason.SUCCESSOR_EDITED);
    assertThat(id("erin")).isEqualTo(successor);
  }

  private static String id(String entity) {
    return vault.id("entity", entity);
  }

  private static boolean mayRead(String user) {
    JsonObject login = vault.logIn("auth/userpass/login/" + user, "{'password':'secret'}");
    return vault.mayRead(login, "docs/page");
  }
}
