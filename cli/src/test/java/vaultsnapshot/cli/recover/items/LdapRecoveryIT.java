package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.operator.OperatorSteps;
import vaultsnapshot.support.servers.backends.LdapServer;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** Recovered libraries, static roles, users and groups work with a real LDAP server. */
@Tag("vault")
final class LdapRecoveryIT {
  @AutoClose private static LdapServer ldap;
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    ldap = LdapServer.start();
    vault = new OperatedCluster(LocalCluster.builder().product(Product.VAULT).start());
  }

  private static void enable(String engine, String... accounts) {
    ldap.addUsers(accounts);
    vault.enable(engine, "ldap");
    vault.admin().post(engine + "/config", ldap.configFor(engine));
    writeLibrary(engine + "/library/team/pool", accounts);
  }

  private static void writeLibrary(String path, String... accounts) {
    vault.admin().post(path, Json.of("service_account_names", List.of(accounts)));
  }

  private static void addStaticRole(String engine, String user) {
    ldap.addUsers(user);
    vault.write(
        engine + "/static-role/team/app", "{'username':'%s','rotation_period':'24h'}", user);
  }

  private static String passwordOfRole(String engine) {
    return vault.read(engine + "/static-cred/team/app", "password");
  }

  /** Checks out the next account, and returns its password, which must work. */
  private static String checkOut(String engine, String expected) {
    String password =
        vault.write(engine + "/library/team/pool/check-out", "{}").get("password").getAsString();
    assertThat(ldap.accepts(expected, password)).as("the password of " + expected).isTrue();
    return password;
  }

  @Test
  void undoOfADisabledEngineRotatesNestedRolesAndLibraries() {
    enable("whole", "ann");
    addStaticRole("whole", "app");
    String[] incident =
        vault.around(() -> {
          checkOut("whole", "ann");
          vault.write("whole/rotate-role/team/app", "{}");
          vault.delete("sys/mounts/whole");
        });

    vault.undo(incident).assertExitCode(0);

    checkOut("whole", "ann");
    assertThat(ldap.accepts("app", passwordOfRole("whole"))).isTrue();
  }

  @Test
  void removedAccountReturnsWithoutDisturbingABorrower() {
    enable("edited", "bob", "cat");
    String[] incident = vault.around(() -> writeLibrary("edited/library/team/pool", "bob"));
    String borrowed = checkOut("edited", "bob");

    vault.undo(incident).assertExitCode(0);

    checkOut("edited", "cat");
    assertThat(ldap.accepts("bob", borrowed)).isTrue();
  }

  @Test
  void secondRecoverFinishesAnInterruptedOne() {
    enable("gone", "dan");
    addStaticRole("gone", "web");
    enable("kept", "eve");
    addStaticRole("kept", "job");
    String before = vault.snapshot();
    List.of("gone", "kept").forEach(engine -> vault.write(engine + "/rotate-role/team/app", "{}"));
    vault.delete("sys/mounts/gone", "kept/static-role/team/app", "kept/library/team/pool");
    OperatorSteps.interruptRecover(vault, before, "gone/", "kept/");

    vault.recover(before, "gone/", "kept/").assertExitCode(0);

    checkOut("gone", "dan");
    checkOut("kept", "eve");
    assertThat(ldap.accepts("web", passwordOfRole("gone"))).isTrue();
    assertThat(ldap.accepts("job", passwordOfRole("kept"))).isTrue();
  }

  @Test
  void recoverDoesNotRotateAHealthyRole() {
    enable("healthy", "fay");
    addStaticRole("healthy", "api");
    String password = passwordOfRole("healthy");

    vault.recover(vault.snapshot(), "healthy/").assertExitCode(0);

    assertThat(passwordOfRole("healthy")).isEqualTo(password);
  }

  @Test
  void failedCheckInPrintsTheCommandThatRepairsTheLibrary() {
    enable("locked", "gus");
    String before = vault.snapshot();
    vault.delete("locked/library/team/pool");
    vault.write("locked/config", "{'bindpass':'wrong'}");

    String output = vault.recover(before, "locked/library/team/pool").assertExitCode(3).output();

    String checkIn = "locked/library/manage/team/pool/check-in";
    assertThat(output).contains("vault write " + checkIn + " service_account_names=gus");
    vault.write("locked/config", "{'bindpass':'%s'}", LdapServer.PASSWORD);
    vault.write(checkIn, "{'service_account_names':'gus'}");
    checkOut("locked", "gus");
  }

  @Test
  void libraryIsRefusedWhileAnotherOneHasItsAccount() {
    enable("taken", "hal");
    String[] incident = vault.around(() -> vault.delete("taken/library/team/pool"));
    writeLibrary("taken/library/other", "hal");

    JsonPlan plan = JsonPlan.of(vault.undo(incident[0], incident[1], "--json"), 3);

    assertThat(plan.notes("taken/library/team/pool"))
        .contains(ItemProblem.LIBRARY_ACCOUNT_TAKEN.noteAbout(new FullPath("taken/library/other")));
    assertThat(vault.has("taken/library/team/pool")).isFalse();
  }

  /** Enables an auth method whose one user has its name, and gets the policy web from a group. */
  private static void enableLogin(String name) {
    vault.enable("auth/" + name, "ldap");
    vault.admin().post("auth/" + name + "/config", ldap.configFor(name));
    vault.write("auth/" + name + "/groups/dev", "{'policies':'web'}");
    vault.write("auth/" + name + "/users/" + name, "{'groups':'dev,ops'}");
  }

  private static List<String> policiesAtLogin(String name) {
    return Json.textList(
        vault.logIn("auth/" + name + "/login/" + name, "{'password':'%s'}", LdapServer.PASSWORD),
        "policies");
  }

  private static TestCommandLine operator(String capabilitiesInAuth) {
    vault.putPolicy(
        "operator",
        """
        path "sys/*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }
        path "auth/*" { capabilities = [%s] }
        """
            .formatted(capabilitiesInAuth));
    return vault.withToken(vault.logInWithPolicy("operator"));
  }

  @Test
  void groupGetsItsPoliciesBackWithoutAPause() {
    enableLogin("ida");
    String before = vault.snapshot();
    vault.write("auth/ida/groups/dev", "{'policies':'admin'}");

    assertThat(
            vault
                .run(
                    TestCommandLine.onTerminal(vault.variables()),
                    List.of("127.0.0.1"),
                    "recover",
                    "auth/ida/groups/dev",
                    "--snapshot",
                    before)
                .assertExitCode(0)
                .output())
        .contains("No downtime");
    assertThat(policiesAtLogin("ida")).containsExactly("default", "web");
  }

  @ParameterizedTest
  @CsvSource({"jan, groups/dev", "joe, users/joe"})
  void updateIsEnoughToRecreateAUserOrGroup(String name, String item) {
    enableLogin(name);
    vault.enable("auth/okta-" + name, "okta");
    String okta = "auth/okta-" + name + "/" + item;
    vault.write(okta, "{'policies':'web,Db', 'groups':'ops,Dev'}");
    JsonObject original = vault.read(okta);
    TestCommandLine cli = operator("\"read\", \"update\"");
    String before = vault.snapshot();
    vault.delete("auth/" + name + "/" + item, okta);

    Result run = vault.undo(cli, before, "--json");

    assertThat(JsonPlan.of(run, 0).flagged("pause")).isEmpty();
    assertThat(run.err()).contains("Deleting it can lift a denial: auth/" + name + "/" + item);
    assertThat(policiesAtLogin(name)).containsExactly("default", "web");
    assertThat(vault.read(okta)).isEqualTo(original);
  }

  @Test
  void capitalsNeedAPauseUnlessNamesAreCaseSensitive() {
    enableLogin("kim");
    String user = "auth/kim/users/kim";
    vault.write("auth/kim/config", "{'case_sensitive_names':true}");
    vault.write(user, "{'groups':'Domain Admins,dev'}");
    String before = vault.snapshot();
    vault.delete(user);

    vault.write("auth/kim/config", "{'case_sensitive_names':false}");
    assertThat(JsonPlan.of(vault.recover(before, user, "--json", "--dry-run"), 0).flagged("pause"))
        .containsExactly(user);

    vault.write("auth/kim/config", "{'case_sensitive_names':true}");
    assertThat(JsonPlan.of(vault.recover(before, user, "--json"), 0).flagged("pause")).isEmpty();
    assertThat(vault.read(user, "groups")).isEqualTo("Domain Admins,dev");
  }

  @ParameterizedTest
  @CsvSource({
    "lea, groups/dev, sys/policies/acl/web",
    "lee, users/lee, sys/policies/acl/web",
    "lin, users/lin, auth/lin/groups/admins",
    "lou, users/lou, identity/group/name/admins"
  })
  void changesWhoseOrderCouldOpenAccessShareAPause(String name, String item, String other) {
    enableLogin(name);
    String path = "auth/" + name + "/" + item;
    vault.write(other, "{'policy':'# wide', 'policies':'admin'}");
    String before = vault.snapshot();
    vault.write(other, "{'policy':'# narrow', 'policies':'guest'}");
    vault.write(path, "{'groups':'admins'}");

    assertThat(
            List.of(
                vault.undo(before, "--json", "--dry-run"),
                vault.recover(before, path, other, "--overwrite", "--json", "--dry-run")))
        .allSatisfy(
            result -> assertThat(JsonPlan.of(result, 0).flagged("pause")).contains(path, other));
  }

  @Test
  void planThatWasSavedWithAPauseApplies() {
    enableLogin("max");
    TestCommandLine cannotWrite = operator("\"read\"");
    String before = vault.snapshot();
    vault.write("auth/max/groups/dev", "{'policies':'admin'}");
    String file = vault.file("group.json").toString();
    assertThat(vault.undo(cannotWrite, before, "--out", file).assertExitCode(0).output())
        .contains("[pause]");

    assertThat(vault.undo("--plan", file).assertExitCode(0).output()).contains("No downtime");
    assertThat(policiesAtLogin("max")).containsExactly("default", "web");
  }
}
