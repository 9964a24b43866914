package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Recovers items whose restrictions were deleted too. {@link RestrictionTableIT} and {@link
 * MissingDenyIT} have more cases.
 */
@Tag("both-products-weekly")
final class MissingRestrictionsIT {
  private static final String ENTITIES = "identity/entity/name/";
  private static final String USERS = "auth/userpass/users/";
  private static final String ENFORCEMENTS = "identity/mfa/login-enforcement/";
  private static final String DENY_HR = "path \"hr/*\" { capabilities = [\"deny\"] }";
  private static final String ROLE = "auth/approle/role/robot";

  @AutoClose private static OperatedCluster vault;
  private static String snapshot;

  @BeforeAll
  static void offboard() {
    vault = new OperatedCluster(1);
    vault.enable("auth/userpass", "userpass");
    vault.enable("auth/approle", "approle");
    vault.enable("hr", "kv1");
    vault.write("hr/pay", "{'a':'b'}");
    vault.putPolicy("hr", "path \"hr/*\" { capabilities = [\"read\"] }");
    vault.putPolicy("no-hr", DENY_HR);
    addUser("Disabled", "{'disabled':true}");
    addUser("plain", "{'policies':'default'}");
    addUser("kept", "{'disabled':true}");
    vault.identity(
        "group",
        "temps",
        "{'policies':'no-hr','member_entity_ids':'%s'}",
        addUser("temp", "{'policies':'hr'}"));
    vault.write(ROLE, "{'role_id':'its-id','token_policies':'hr'}");
    vault.alias(
        vault.identity("entity", "robot", "{'policies':'no-hr'}"),
        vault.read("sys/auth/approle", "accessor"),
        "its-id");
    snapshot = vault.snapshot();
    Stream.of("disabled", "plain", "temp")
        .forEach(name -> vault.delete(USERS + name, ENTITIES + name));
    vault.delete(USERS + "kept", ROLE, ENTITIES + "robot");
  }

  private static String addUser(String name, String entity) {
    vault.write(USERS + name, "{'password':'p'}");
    String id = vault.identity("entity", name, entity);
    vault.alias(id, vault.read("sys/auth/userpass", "accessor"), name);
    return id;
  }

  private static List<FullPath> namedBy(Result run, int exitCode) {
    JsonPlan plan = JsonPlan.of(run, exitCode);
    return plan.skipped(Skip.Category.FAILED).stream()
        .flatMap(login -> plan.notes(login).stream())
        .filter(note -> note.is(ItemProblem.RESTRICTION_MISSING))
        .flatMap(note -> note.paths().stream())
        .sorted()
        .toList();
  }

  @Test
  void planNamesOnlyTheMissingEntitiesThatRestrictedALogin() {
    assertThat(namedBy(vault.recover(snapshot, USERS, ROLE, "--dry-run", "--json"), 3))
        .isEqualTo(namedBy(vault.undo(snapshot, "--path=auth/", "--dry-run", "--json"), 3))
        .map(FullPath::text)
        .containsExactly(ENTITIES + "Disabled", ENTITIES + "robot", ENTITIES + "temp");
  }

  @Test
  void planThatRecoversTheEntitySkipsNothing() {
    assertThat(namedBy(vault.recover(snapshot, ROLE, ENTITIES + "robot", "--dry-run", "--json"), 0))
        .isEmpty();
    // Without the paths, undo would report the users that the other tests have added.
    Result undo =
        vault.undo(snapshot, "--path", ROLE, "--path", ENTITIES + "robot", "--dry-run", "--json");
    assertThat(namedBy(undo, 0)).isEmpty();
  }

  /** The incident deletes two users. The restricted one's entity is deleted afterwards. */
  private static Result bringBackBoth(String command, String name, String... options) {
    addUser(name, "{'policies':'no-hr'}");
    vault.write(USERS + name, "{'token_policies':'hr'}");
    vault.write(USERS + name + "-colleague", "{'password':'p'}");
    String[] incident = vault.around(() -> vault.delete(USERS + name, USERS + name + "-colleague"));
    vault.delete(ENTITIES + name);

    List<String> arguments = new ArrayList<>(List.of(options));
    if (command.equals("undo")) {
      arguments.addAll(List.of(incident));
      return vault.undo(arguments.toArray(String[]::new));
    }
    arguments.addAll(List.of(USERS + name, USERS + name + "-colleague"));
    return vault.recover(incident[0], arguments.toArray(String[]::new));
  }

  private static boolean mayReadPay(String user) {
    return vault.mayRead(vault.logIn("auth/userpass/login/" + user, "{'password':'p'}"), "hr/pay");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void userReturnsOnlyWithItsEntity(String command) {
    String name = "denied-" + command;

    Result partial = bringBackBoth(command, name).assertExitCode(3);

    assertThat(vault.has(USERS + name)).isFalse();
    assertThat(vault.has(USERS + name + "-colleague")).isTrue();

    PrintedCommand advice = PrintedCommand.allIn(partial.out()).getFirst();
    vault.paste(advice, "--yes", "--confirm=127.0.0.1").assertExitCode(0);
    assertThat(mayReadPay(name)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void excludingTheEntityLiftsItsRestrictions(String command) {
    String name = "freed-" + command;

    bringBackBoth(command, name, "--exclude", ENTITIES + name).assertExitCode(0);

    assertThat(mayReadPay(name)).isTrue();
  }

  private static Result pasteFirst(Result run) {
    return vault.paste(PrintedCommand.allIn(run.out()).getFirst(), "--yes", "--confirm=127.0.0.1");
  }

  private static boolean needsMfa(String method, String user) {
    return vault
        .logIn(method + "/login/" + user, "{'password':'p'}")
        .get("client_token")
        .getAsString()
        .isEmpty();
  }

  /** Returns the path of the enforcement's new MFA method. */
  private static String enforce(String name, String field, String target) {
    String method =
        vault.write("identity/mfa/method/totp", "{'issuer':'acme'}").get("method_id").getAsString();
    vault.write(ENFORCEMENTS + name, "{'mfa_method_ids':'%s','%s':'%s'}", method, field, target);
    return "identity/mfa/method/totp/" + method;
  }

  private static boolean readsPay(String user) {
    return vault.mayRead(vault.logIn("auth/userpass/login/" + user, "{'password':'p'}"), "hr/pay");
  }

  /** Somebody has recreated the group by hand, without its member. */
  @ParameterizedTest
  @CsvSource({"restricted, false", "offboarded, true"})
  void copyOfAGroupRegainsAMemberOnlyWithItsRestrictionsAndAReview(String name, boolean mayReturn) {
    String group = "identity/group/name/" + name;
    vault.putPolicy(name, DENY_HR);
    String member = addUser(name, mayReturn ? "{}" : "{'policies':'restricted'}");
    vault.identity("group", name, "{'policies':'hr','member_entity_ids':'%s'}", member);
    String from = vault.snapshot();
    vault.delete(group, "sys/policies/acl/" + name);
    vault.write(group, "{'policies':'hr'}");

    vault.recover(from, group).assertExitCode(3);
    assertThat(readsPay(name)).isFalse();

    TestCommandLine person = TestCommandLine.onTerminal(vault.variables());
    vault.run(person, List.of("y"), "recover", group, "--snapshot", from);
    assertThat(readsPay(name)).isEqualTo(mayReturn);
  }

  @Test
  void entityLeavesAGroupEvenIfItsAliasReturnsWithoutARestriction() {
    vault.putPolicy("retired", DENY_HR);
    String id = addUser("mover", "{'policies':'retired'}");
    vault.alias(id, vault.read("sys/auth/approle", "accessor"), "mover");
    vault.identity("group", "payroll", "{'policies':'hr'}");
    String secondAlias =
        Json.objects(vault.read(ENTITIES + "mover"), "aliases").getLast().get("id").getAsString();
    String[] incident =
        vault.around(() -> {
          vault.delete("identity/entity-alias/id/" + secondAlias);
          vault.write("identity/group/name/payroll", "{'member_entity_ids':'%s'}", id);
        });
    vault.delete("sys/policies/acl/retired");

    vault.undo(incident).assertExitCode(3);

    assertThat(readsPay("mover")).isFalse();
  }

  @Test
  void policyThatAMemberNoLongerHasDoesNotKeepItsGroupAway() {
    vault.putPolicy("obsolete", DENY_HR);
    String members =
        addUser("bob", "{'policies':'obsolete'}") + "," + addUser("cy", "{'policies':'hr'}");
    vault.identity(
        "group", "contractors", "{'policies':'default,no-hr','member_entity_ids':'%s'}", members);
    String[] incident = vault.around(() -> vault.delete("identity/group/name/contractors"));
    vault.write(ENTITIES + "bob", "{'policies':[]}");
    vault.delete("sys/policies/acl/obsolete");

    vault.undo(incident).assertExitCode(0);

    assertThat(readsPay("cy")).isFalse();
  }

  @Test
  void userReturnsOnlyWithItsDenyPolicy() {
    String policy = "sys/policies/acl/no-pay";
    vault.putPolicy("no-pay", DENY_HR);
    vault.write(USERS + "intern", "{'password':'p','token_policies':'hr,no-pay'}");
    String[] incident = vault.around(() -> vault.delete(USERS + "intern", policy));

    Result refused = vault.recover(incident[0], USERS + "intern").assertExitCode(3);

    assertThat(vault.has(USERS + "intern")).isFalse();
    vault
        .recover(incident[0], USERS + "intern", "--exclude", policy, "--dry-run")
        .assertExitCode(0);
    vault.undo(incident[0], "--exclude", policy, "--dry-run").assertExitCode(0);
    vault.undo(incident[0], "--exclude", "sys/policies/acl/", "--dry-run").assertExitCode(3);
    pasteFirst(refused).assertExitCode(0);
    assertThat(mayReadPay("intern")).isFalse();
  }

  @Test
  void userWhoseAliasWasDeletedGetsACommandThatWorks() {
    addUser("unlinked", "{'policies':'no-hr'}");
    vault.write(USERS + "unlinked", "{'token_policies':'hr'}");
    String from = vault.snapshot();
    String alias =
        Json.objects(vault.read(ENTITIES + "unlinked"), "aliases")
            .getFirst()
            .get("id")
            .getAsString();
    vault.delete(USERS + "unlinked", "identity/entity-alias/id/" + alias);

    pasteFirst(vault.recover(from, USERS + "unlinked").assertExitCode(3)).assertExitCode(0);

    assertThat(mayReadPay("unlinked")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"script", "terminal"})
  void groupThatNeedsMfaKeepsItsId(String name) {
    String group = "identity/group/name/" + name;
    String id = vault.identity("group", name, "{'member_entity_ids':'%s'}", addUser(name, "{}"));
    enforce(name, "identity_group_ids", id);
    String from = vault.snapshot();
    vault.delete(group);

    if (name.equals("script")) {
      Result refused = vault.recover(from, group).assertExitCode(3);
      vault.recover(from, group, "--exclude", ENFORCEMENTS + name, "--dry-run").assertExitCode(0);
      pasteFirst(refused).assertExitCode(0);
    } else {
      TestCommandLine cli = TestCommandLine.onTerminal(vault.variables());
      vault
          .run(cli, List.of("", "127.0.0.1"), "recover", group, "--snapshot", from)
          .assertExitCode(0);
    }

    assertThat(needsMfa("auth/userpass", name)).isTrue();
  }

  @Test
  void identityPrefixNamesTheMissingEnforcement() {
    try (OperatedCluster own = new OperatedCluster(1)) {
      String accessor = own.enable("auth/userpass", "userpass");
      own.write(USERS + "ann", "{'password':'p'}");
      own.alias(own.identity("entity", "ann", "{}"), accessor, "ann");
      String method =
          own.write("identity/mfa/method/totp", "{'issuer':'a'}").get("method_id").getAsString();
      String enforcement = ENFORCEMENTS + "people";
      own.write(
          enforcement, "{'mfa_method_ids':'%s','auth_method_accessors':'%s'}", method, accessor);
      String from = own.snapshot();
      own.recover(from, "identity/").assertExitCode(0);
      own.delete(enforcement, "identity/mfa/method/totp/" + method);
      assertThat(own.recover(from, "identity/").assertExitCode(3).out()).contains(enforcement);
      own.delete(ENTITIES + "ann");

      Result refused = own.recover(from, "identity/").assertExitCode(3);

      assertThat(own.has(ENTITIES + "ann")).isFalse();
      own.recover(from, "identity/", "--exclude", enforcement, "--dry-run").assertExitCode(0);
      own.paste(PrintedCommand.allIn(refused.out()).getFirst(), "--yes", "--confirm=127.0.0.1")
          .assertExitCode(0);
      assertThat(own.logIn("auth/userpass/login/ann", "{'password':'p'}").get("client_token"))
          .hasToString("\"\"");

      // No pause works in another cluster, so the printed command accepts the loss.
      Result elsewhere =
          new TestCommandLine(vault.variables())
              .answer(own.keys(), "recover", ENTITIES + "ann", "--dry-run", "--snapshot", from);
      assertThat(PrintedCommand.allIn(elsewhere.assertExitCode(3).out()).getFirst().arguments())
          .containsSequence("--exclude", enforcement);
    }
  }

  @Test
  void wholeAuthMethodNeedsItsEnforcement() {
    String method =
        enforce("staff", "auth_method_accessors", vault.enable("auth/staff", "userpass"));
    vault.write("auth/staff/users/ann", "{'password':'p'}");
    String from = vault.snapshot();
    vault.delete(ENFORCEMENTS + "staff", method, "sys/auth/staff");

    pasteFirst(vault.recover(from, "auth/staff/", "--whole").assertExitCode(3)).assertExitCode(0);

    assertThat(needsMfa("auth/staff", "ann")).isTrue();
  }

  @Test
  void groupThatOnlyDeniesIsWrittenAndReported() {
    String member = addUser("visitor", "{'policies':'hr'}");
    String id =
        vault.identity(
            "group", "visitors", "{'policies':'no-hr','member_entity_ids':'%s'}", member);
    enforce("visitors", "identity_group_ids", id);
    String from = vault.snapshot();
    vault.delete("identity/group/name/visitors");

    Result written = vault.recover(from, "identity/group/name/visitors").assertExitCode(3);

    assertThat(mayReadPay("visitor")).isFalse();
    pasteFirst(written).assertExitCode(0);
    assertThat(needsMfa("auth/userpass", "visitor")).isTrue();
  }

  @Test
  void onlyARestrictedItemNeedsPermissionToReadItsRestriction() {
    vault.putPolicy(
        "identities",
        "path \"identity/*\" { capabilities = [\"create\", \"read\", \"update\", \"list\"] }");
    vault.identity("entity", "free", "{'policies':'hr'}");
    vault.identity("entity", "bound", "{'policies':'hr,no-hr'}");
    String from = vault.snapshot();
    vault.delete(ENTITIES + "free", ENTITIES + "bound");
    String token = vault.logInWithPolicy("identities");

    vault.recover(vault.withToken(token), from, ENTITIES + "free").assertExitCode(0);
    Result refused = vault.recover(vault.withToken(token), from, ENTITIES + "bound");

    assertThat(refused.assertExitCode(3).out()).contains("can't read", "sys/policies/acl/no-hr");
    vault.recover(from, ENTITIES + "bound").assertExitCode(0);
  }

  @Test
  @Tag("openbao-only")
  void onlyAPersonAcceptsARoleThatLosesARestriction() {
    vault.enable("pki", "pki");
    vault.write("pki/roles/internal", "{'allowed_ip_sans_cidr':'10.0.0.0/8'}");
    vault.write("pki/roles/plain", "{}");
    String from = vault.snapshot();
    try (OperatedCluster other =
        new OperatedCluster(LocalCluster.builder().product(Product.VAULT).start())) {
      other.enable("pki", "pki");
      Function<List<String>, Result> script =
          arguments ->
              new TestCommandLine(other.variables())
                  .answer(vault.keys(), arguments.toArray(String[]::new));

      Result refused =
          script.apply(
              List.of("recover", "pki/roles/", "--yes", "--confirm=127.0.0.1", "--snapshot", from));

      refused.assertExitCode(3);
      assertThat(other.admin().list("pki/roles")).containsExactly("plain");
      Path plan = other.file("plan.json");
      PrintedCommand save = PrintedCommand.allIn(refused.out()).getFirst().withPlanFile(plan);
      script.apply(save.arguments()).assertExitCode(0);
      script
          .apply(List.of("recover", "--plan", plan.toString(), "--yes", "--confirm=127.0.0.1"))
          .assertExitCode(0);
      assertThat(other.has("pki/roles/internal")).isTrue();
    }
  }

  @Test
  @Tag("openbao-only")
  void namespaceHasItsOwnEntitiesAndPolicies() {
    vault.write("sys/namespaces/team", "{}");
    vault.write("team/sys/auth/userpass", "{'type':'userpass'}");
    vault.write("team/" + USERS + "ann", "{'password':'p','token_policies':'all'}");
    vault.admin().post("team/sys/policies/acl/own", Json.of("policy", DENY_HR));
    vault
        .admin()
        .post(
            "team/sys/policies/acl/all",
            Json.of("policy", vault.read("sys/policies/acl/hr", "policy")));
    vault.write(
        "team/identity/entity-alias",
        "{'name':'ann','canonical_id':%s,'mount_accessor':'%s'}",
        vault.write("team/" + ENTITIES + "ann", "{'policies':'own'}").get("id"),
        vault.read("team/sys/auth/userpass", "accessor"));
    String from = vault.snapshot();
    vault.delete("team/" + USERS + "ann", "team/" + ENTITIES + "ann");

    assertThat(namedBy(vault.recover(from, "team/" + USERS + "ann", "--dry-run", "--json"), 3))
        .containsExactly(new FullPath("team/" + ENTITIES + "ann"));
  }
}
