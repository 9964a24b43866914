package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Shell;

/** An undo keeps the ways in that an incident added, so it isn't done while they exist. */
@Tag("both-products")
final class AddedAccessIT {

  private static final String RULE = "path \"secret/*\" { capabilities = [\"%s\"] }";
  private static final String SECRET = "secret/data/production";
  private static final String USER = "{'password':'p','token_policies':'reader'}";

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    vault.enable("auth/userpass", "userpass");
    vault.enable("auth/approle", "approle");

    vault.putPolicy("reader", RULE.formatted("read"));
    vault.putPolicy("denier", RULE.formatted("deny"));
    vault.putSecret("production", "right");
  }

  private static Result undo(String[] incident, String... options) {
    return vault.undo(
        Stream.concat(Stream.of(incident), Stream.of(options)).toArray(String[]::new));
  }

  private static List<String> commandsIn(Result result) {
    return result
        .output()
        .lines()
        .map(String::strip)
        .filter(line -> line.matches("vault (delete|auth) .*"))
        .toList();
  }

  private static void paste(OperatedCluster target, List<String> commands)
      throws IOException, InterruptedException {
    Shell.BASH.type(
        "vault() { '%s' \"$@\" < /dev/null; }\n%s\n"
            .formatted(Product.chosen().program(), String.join("\n", commands)),
        target.file(""),
        target.variables());
  }

  @Test
  void undoIsDoneOnceThePrintedCommandsHaveRun() throws Exception {
    String[] incident =
        vault.around(() -> {
          vault.putSecret("production", "wrong");
          vault.write("auth/approle/role/staging", "{'token_policies':'reader'}");
          vault.write("auth/userpass/users/staging", USER);
          vault.write("auth/token/roles/staging", "{'allowed_policies':'reader'}");

          vault.enable("auth/staging", "userpass");
          vault.write("auth/staging/users/ci", USER);
          vault.identity("group", "staging", "{'policies':['reader']}");
        });
    assertThat(vault.mayRead(vault.logIn("auth/staging/login/ci", "{'password':'p'}"), SECRET))
        .isTrue();

    Result result = undo(incident).assertExitCode(ExitCode.FAILED);

    assertThat(vault.getSecret("production")).isEqualTo("right");
    assertThat(result.output()).doesNotContain("Undone").containsOnlyOnce("already issued survive");
    assertThat(result.err()).contains("5 added items with access", "auth/approle/role/staging");
    assertThat(commandsIn(result)).hasSize(5).doesNotHaveDuplicates();

    paste(vault, commandsIn(result));

    assertThat(vault.has("sys/auth/staging")).isFalse();
    assertThat(vault.has("auth/approle/role/staging")).isFalse();
    undo(incident).assertExitCode(0);
  }

  @Test
  void otherAdditionsDoNotCount() {
    vault.write("auth/userpass/users/ann", USER);
    String[] incident =
        vault.around(() -> {
          vault.putSecret("production", "wrong");
          vault.putSecret("added", "new");
          vault.putPolicy("unused", RULE.formatted("read"));
          vault.identity("group", "empty", "{}");
          vault.logIn("auth/userpass/login/ann", "{'password':'p'}");
          vault.write("auth/userpass/users/gone", USER);
          vault.write("auth/approle/role/recreated", "{'token_policies':'reader'}");
        });
    vault.delete("auth/userpass/users/gone", "auth/approle/role/recreated");
    vault.write("auth/approle/role/recreated", "{'token_policies':'reader'}");
    vault.write("auth/userpass/users/later", USER);

    assertThat(undo(incident).assertExitCode(0).out()).contains("Undone");
  }

  @Test
  void noCommandLiftsARestrictionOrDestroysLaterUsers() {
    String method =
        vault.write("identity/mfa/method/totp", "{'issuer':'acme'}").get("method_id").getAsString();
    String[] incident =
        vault.around(() -> {
          String child = vault.identity("group", "child", "{'policies':['reader']}");
          vault.identity(
              "group", "parent", "{'policies':['Denier'],'member_group_ids':['%s']}", child);
          String guarded = vault.identity("group", "guarded", "{'policies':['reader']}");
          vault.write(
              "identity/mfa/login-enforcement/guard",
              "{'mfa_method_ids':['%s'],'identity_group_ids':['%s']}",
              method,
              guarded);

          vault.enable("auth/adopted", "userpass");
        });
    vault.write("auth/adopted/users/colleague", USER);

    Result result = undo(incident).assertExitCode(ExitCode.FAILED);

    assertThat(commandsIn(result)).isEmpty();
    assertThat(result.output())
        .contains("4 added items with access", "auth/adopted/users/colleague");
  }

  @Test
  void entityWithAPolicyIsAddedAccess() throws Exception {
    vault.write("auth/userpass/users/mallory", "{'password':'p'}");
    String accessor = vault.read("sys/auth/userpass", "accessor");
    String[] incident =
        vault.around(() -> {
          vault.alias(
              vault.identity("entity", "backdoor", "{'policies':['reader']}"), accessor, "mallory");
          vault.identity("entity", "harmless", "{}");
        });

    Result result = undo(incident).assertExitCode(ExitCode.FAILED);

    assertThat(readsSecret("auth/userpass/login/mallory")).isTrue();
    assertThat(commandsIn(result)).singleElement().asString().contains("entity/name/backdoor");
    undo(incident, "--exclude", "identity/entity/name/backdoor").assertExitCode(0);
    paste(vault, commandsIn(result));
    assertThat(readsSecret("auth/userpass/login/mallory")).isFalse();
    undo(incident).assertExitCode(0);
  }

  @Test
  void noCommandDeletesARestrictedEntity() {
    String method =
        vault.write("identity/mfa/method/totp", "{'issuer':'acme'}").get("method_id").getAsString();
    vault.write("auth/userpass/users/suspended", USER);
    String accessor = vault.read("sys/auth/userpass", "accessor");
    String[] incident =
        vault.around(() -> {
          String denied = vault.identity("entity", "denied", "{'policies':['reader','denier']}");
          vault.alias(denied, accessor, "suspended");
          vault.identity("entity", "disabled", "{'policies':['reader'],'disabled':true}");
          String listed = vault.identity("entity", "listed", "{'policies':['reader']}");
          String member = vault.identity("entity", "member", "{'policies':['reader']}");
          vault.write(
              "identity/mfa/login-enforcement/people",
              "{'mfa_method_ids':'%s','identity_entity_ids':'%s','identity_group_ids':'%s'}",
              method,
              listed,
              vault.identity("group", "with-mfa", "{'member_entity_ids':'%s'}", member));
        });

    Result result = undo(incident).assertExitCode(ExitCode.FAILED);

    assertThat(result.output()).contains("4 added items with access");
    assertThat(commandsIn(result)).isEmpty();
    assertThat(readsSecret("auth/userpass/login/suspended")).isFalse();
  }

  @Test
  void entityThatTheUndoReplacesDoesNotCount() {
    vault.write("auth/userpass/users/bea", "{'password':'p'}");
    String accessor = vault.read("sys/auth/userpass", "accessor");
    vault.alias(vault.identity("entity", "bea", "{}"), accessor, "bea");
    String[] incident =
        vault.around(() -> {
          vault.delete("identity/entity/name/bea");
          vault.alias(vault.identity("entity", "bea", "{'policies':['reader']}"), accessor, "bea");
        });

    undo(incident, "--dry-run").assertExitCode(0);
    undo(incident).assertExitCode(0);

    assertThat(readsSecret("auth/userpass/login/bea")).isFalse();
  }

  @Test
  void replacementThatWasMovedAsideStaysAddedAccess() throws Exception {
    vault.enable("auth/staff", "userpass");
    vault.write("auth/staff/users/ann", USER);
    String[] incident =
        vault.around(() -> {
          vault.delete("sys/auth/staff");
          vault.enable("auth/staff", "userpass");
          vault.write("auth/staff/users/admin", USER);
        });
    assertThat(undo(incident).assertExitCode(ExitCode.FAILED).output())
        .doesNotContain("Added access");
    vault.move("auth/staff", "auth/staff-replaced");
    undo(incident, "--exclude", "auth/staff-replacd/").assertExitCode(2);
    JsonPlan accepting =
        JsonPlan.of(undo(incident, "--exclude", "auth/staff-replaced/", "--dry-run", "--json"), 0);
    assertThat(accepting.changes()).containsOnlyKeys("auth/staff/");

    Result result = undo(incident).assertExitCode(ExitCode.FAILED);

    assertThat(readsSecret("auth/staff/login/ann")).isTrue();
    assertThat(readsSecret("auth/staff-replaced/login/admin")).isTrue();
    assertThat(result.err()).contains("Still granting access: auth/staff-replaced/");
    undo(incident, "--path", "auth/staff/").assertExitCode(ExitCode.FAILED);
    paste(vault, commandsIn(result));
    assertThat(vault.has("sys/auth/staff-replaced")).isFalse();
    assertThat(readsSecret("auth/staff/login/ann")).isTrue();
    undo(incident).assertExitCode(0);
  }

  private static boolean readsSecret(String login) {
    return vault.mayRead(vault.logIn(login, "{'password':'p'}"), SECRET);
  }

  /** OpenBao has these methods only as plugins. */
  @Test
  @Tag("vault")
  void onlyAMappingThatRestrictsNobodyGetsACommand() throws Exception {
    try (OperatedCluster other =
        new OperatedCluster(LocalCluster.builder().product(Product.VAULT).start())) {
      other.putPolicy("reader", RULE.formatted("read"));
      other.putPolicy("denier", RULE.formatted("deny"));
      other.enable("auth/github", "github");
      other.enable("auth/ldap", "ldap");
      String[] incident =
          other.around(() -> {
            other.write("auth/github/map/teams/staging", "{'value':'reader'}");
            other.write("auth/github/map/teams/denied", "{'value':'reader,denier'}");
            other.write("auth/ldap/users/staging", "{'policies':'reader'}");
            other.write("auth/ldap/users/member", "{'groups':'denied'}");
            other.write("auth/ldap/groups/denied", "{'policies':'denier'}");
          });

      paste(other, commandsIn(other.undo(incident).assertExitCode(ExitCode.FAILED)));

      assertThat(
              JsonPlan.of(other.undo(incident[0], incident[1], "--json"), ExitCode.FAILED)
                  .skipped(Category.ADDED_ACCESS))
          .containsExactly(
              "auth/github/map/teams/denied", "auth/ldap/groups/denied", "auth/ldap/users/member");
    }
  }

  @Test
  void commandsUseTheCurrentPaths() throws Exception {
    String[] incident =
        vault.around(() -> {
          vault.identity("group", "first-name", "{'policies':['reader']}");
          vault.enable("auth/first-path", "userpass");
        });
    vault.write("identity/group/id/" + vault.id("group", "first-name"), "{'name':'second-name'}");
    vault.identity("group", "first-name", "{'policies':['reader']}");
    vault.move("auth/first-path", "auth/second-path");

    paste(vault, commandsIn(undo(incident).assertExitCode(ExitCode.FAILED)));

    assertThat(vault.has("identity/group/name/first-name")).isTrue();
    undo(incident).assertExitCode(0);
  }

  @Test
  void pathThatTheOriginalWantsBackGetsNoRemovalCommand() {
    vault.enable("auth/corp", "userpass");
    String admins = vault.identity("group", "admins", "{'policies':['reader']}");
    String[] incident =
        vault.around(() -> {
          vault.move("auth/corp", "auth/corp-old");
          vault.enable("auth/corp", "userpass");
          vault.write("identity/group/id/" + admins, "{'name':'former-admins'}");
          vault.identity("group", "admins", "{'policies':['reader']}");
        });

    assertThat(undo(incident).assertExitCode(ExitCode.FAILED).output())
        .contains("2 added items with access")
        .doesNotContain("vault auth disable", "vault delete");

    vault.move("auth/corp", "auth/corp-replaced");
    vault.move("auth/corp-old", "auth/corp");
    assertThat(commandsIn(undo(incident).assertExitCode(ExitCode.FAILED)))
        .anyMatch(command -> command.matches("vault auth disable .*corp-replaced/?"));
  }

  @Test
  @Tag("openbao-only")
  void commandsWorkInANamespace() throws Exception {
    vault.write("sys/namespaces/team", "{}");
    String[] incident =
        vault.around(() -> {
          vault.write("team/sys/auth/staging", "{'type':'userpass'}");
          vault.write("team/identity/group/name/staging", "{'policies':['reader']}");
        });

    paste(vault, commandsIn(undo(incident).assertExitCode(ExitCode.FAILED)));

    undo(incident).assertExitCode(0);
  }

  @Test
  void excludingOrNarrowingAcceptsIt() {
    String user = "auth/userpass/users/intended";
    String[] incident =
        vault.around(() -> {
          vault.putSecret("production", "wrong");
          vault.write(user, USER);
        });

    JsonPlan plan = JsonPlan.of(undo(incident, "--dry-run", "--json"), ExitCode.FAILED);
    assertThat(plan.skipped(Category.ADDED_ACCESS)).containsExactly(user);
    assertThat(plan.skipped(Category.ADDED)).isEmpty();
    assertThat(plan.json().get("skipped").toString()).contains("vault delete");
    undo(incident, "--dry-run", "--exclude", user).assertExitCode(0);
    undo(incident, "--dry-run", "--path", "secret/").assertExitCode(0);

    Result result =
        vault.run(
            TestCommandLine.compact(vault.variables()),
            List.of("e " + user, "127.0.0.1"),
            "undo",
            incident[0],
            incident[1]);
    assertThat(result.assertExitCode(0).out())
        .containsSubsequence("Added access that still exists", "Undone");
  }

  @Test
  void savedPlanReportsOnlyWhatItsPeriodAdded() {
    String from = vault.snapshot();
    vault.putSecret("production", "damaged");
    vault.write("auth/userpass/users/early", USER);
    String file = vault.file("plan.json").toString();
    vault.undo(from, "--out", file).assertExitCode(ExitCode.FAILED);
    vault.write("auth/userpass/users/late", USER);

    JsonPlan applied = JsonPlan.of(vault.undo("--plan", file, "--json"), ExitCode.FAILED);

    assertThat(applied.written()).containsExactly("secret/production");
    assertThat(applied.skipped(Category.ADDED_ACCESS)).containsExactly("auth/userpass/users/early");
  }

  @Test
  void olderSavedPlanThatListsItAsAddedStillApplies() throws IOException {
    String from = vault.snapshot();
    vault.putSecret("production", "damaged");
    vault.write("auth/userpass/users/listed", USER);
    Path file = vault.file("older.json");
    vault.undo(from, "--out", file.toString());
    Files.writeString(file, Files.readString(file).replace("\"added-access\"", "\"added\""));

    JsonPlan applied =
        JsonPlan.of(vault.undo("--plan", file.toString(), "--json"), ExitCode.FAILED);

    assertThat(applied.written()).containsExactly("secret/production");
    assertThat(applied.skipped(Category.ADDED_ACCESS))
        .containsExactly("auth/userpass/users/listed");
  }

  @AfterEach
  void repairTheSecret() {
    vault.putSecret("production", "right");
  }
}
