package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.LocalIssuer;

/** A missing deny rule holds an item back only if it overlaps a grant that the item brings. */
@Tag("both-products-weekly")
final class MissingDenyIT {
  private static final String POLICIES = "sys/policies/acl/";
  private static final String ENTITIES = "identity/entity/name/";
  private static final String GROUPS = "identity/group/name/";
  private static final String ROLES = "auth/approle/role/";
  private static final String DENY_PAY = "path \"kv/team/pay\" { capabilities = [\"deny\"] }";
  private static final String PROJECT =
      """
      path "kv/project/*" { capabilities = ["read"] }
      path "kv/project/pay" { capabilities = ["deny"] }
      """;
  private static final LocalIssuer ISSUER = new LocalIssuer();

  @AutoClose private static OperatedCluster vault;
  private static String approle;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    approle = vault.enable("auth/approle", "approle");
    vault.enable("kv", "kv1");
    secrets().forEach(name -> vault.write("kv/" + name, "{'a':'b'}"));
    vault.putPolicy("team", reading("kv/team/*"));
  }

  /** A template counts for every group, so it would overlap the other tests' deny rules. */
  @AfterEach
  void deleteTemplates() {
    vault.delete(POLICIES + "ed-grant", POLICIES + "ida-grant");
  }

  private static Stream<String> secrets() {
    return Stream.of("team/menu", "team/pay", "project/menu", "project/pay");
  }

  private static String reading(String path) {
    return "path \"%s\" { capabilities = [\"read\"] }".formatted(path);
  }

  private static List<String> readableBy(JsonObject login) {
    return secrets().filter(name -> vault.mayRead(login, "kv/" + name)).toList();
  }

  /** Returns the ID of a new AppRole's entity. */
  private static String person(String name, String policiesOfRole) {
    vault.write(
        ROLES + name,
        "{'role_id':'%s','bind_secret_id':false,'token_bound_cidrs':'127.0.0.0/8','token_policies':'%s'}",
        name,
        policiesOfRole);
    String id = vault.identity("entity", name, "{}");
    vault.alias(id, approle, name);
    return id;
  }

  private static JsonObject logIn(String name) {
    return vault.logIn("auth/approle/login", "{'role_id':'%s'}", name);
  }

  private static String group(String name, String policies, String... members) {
    return vault.identity(
        "group",
        name,
        "{'policies':'%s','member_entity_ids':'%s'}",
        policies,
        String.join(",", members));
  }

  private static String enableJwt(String name) {
    String accessor = vault.enable("auth/" + name, "jwt");
    vault.write(
        "auth/%s/config".formatted(name),
        "{'jwt_validation_pubkeys':['%s']}",
        ISSUER.publicKeyPem());
    return accessor;
  }

  /** The subject is also the name of the login's only external group. */
  private static void jwtRole(String path, String policy) {
    vault.write(
        path,
        "{'role_type':'jwt','user_claim':'sub','groups_claim':'sub','bound_audiences':'%s','token_policies':'%s'}",
        LocalIssuer.AUDIENCE,
        policy);
  }

  private static JsonObject logInWithJwt(String method, String role) {
    return vault.logIn(
        "auth/%s/login".formatted(method),
        "{'role':'%s','jwt':'%s'}",
        role,
        ISSUER.token("staff", Duration.ofHours(1)));
  }

  /** Deletes the path, and then a policy or more, and asks the command to bring the path back. */
  private static Result bringBack(String command, String path, String... deletedLater) {
    String[] incident = vault.around(() -> vault.delete(path));
    vault.delete(deletedLater);
    return command.equals("undo") ? vault.undo(incident) : vault.recover(incident[0], path);
  }

  private static void followAdvice(Result run) {
    vault
        .paste(PrintedCommand.allIn(run.out()).getFirst(), "--yes", "--confirm=127.0.0.1")
        .assertExitCode(0);
  }

  @Test
  void teamReturnsWithoutAMembersFormerProject() {
    vault.putPolicy("ended", PROJECT);
    String ann = person("ann", "");
    group("ended", "ended", ann);
    group("team-ann", "team", ann);

    bringBack("recover", GROUPS + "team-ann", GROUPS + "ended", POLICIES + "ended")
        .assertExitCode(0);

    assertThat(readableBy(logIn("ann"))).containsExactly("team/menu", "team/pay");
  }

  @Test
  void authMethodReturnsWithoutARetiredApplicationsPolicy() {
    vault.putPolicy("retired", PROJECT);
    enableJwt("apps");
    jwtRole("auth/apps/role/retired", "retired");
    jwtRole("auth/apps/role/shop", "team");
    String snapshot = vault.snapshot();
    vault.delete(POLICIES + "retired", "sys/auth/apps");

    vault.recover(snapshot, "auth/apps/", "--whole").assertExitCode(0);

    assertThat(readableBy(logInWithJwt("apps", "shop"))).containsExactly("team/menu", "team/pay");
    assertThat(readableBy(logInWithJwt("apps", "retired"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void groupReturnsAfterAMemberHasLeft(String command) {
    String leaver = "leaver-" + command;
    vault.putPolicy(leaver, "path \"sys/*\" { capabilities = [\"deny\"] }");
    group(leaver, "team", person(leaver, leaver), person("stayer-" + command, ""));

    bringBack(command, GROUPS + leaver, ROLES + leaver, POLICIES + leaver).assertExitCode(0);

    assertThat(readableBy(logIn("stayer-" + command))).containsExactly("team/menu", "team/pay");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void deletedUsersTokenGainsNothingFromItsGroup(String command) {
    String name = "token-" + command;
    vault.putPolicy(name, DENY_PAY);
    String groupId = group(name, "team", person(name, name));
    JsonObject login = logIn(name);

    Result refused = bringBack(command, GROUPS + name, ROLES + name, POLICIES + name);

    assertThat(readableBy(login)).isEmpty();
    assertThat(refused.assertExitCode(3).out()).doesNotContain("also gives back");
    followAdvice(refused);
    assertThat(readableBy(login)).containsExactly("team/menu");
    assertThat(vault.id("group", name).equals(groupId)).isEqualTo(command.equals("undo"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"service", "batch"})
  void entityDoesNotReviveATokenWithoutItsDenyPolicy(String type) {
    String name = "revived-" + type;
    vault.putPolicy(name, DENY_PAY);
    person(name, "team");
    vault.write(ROLES + name, "{'token_type':'%s'}", type);
    vault.write(ENTITIES + name, "{'policies':'%s'}", name);
    JsonObject login = logIn(name);
    vault.write(ROLES + name, "{'token_policies':'none'}");

    Result refused = bringBack("undo", ENTITIES + name, POLICIES + name);

    assertThat(readableBy(login)).isEmpty();
    followAdvice(refused.assertExitCode(3));
    assertThat(readableBy(login)).containsExactly("team/menu");
  }

  @Test
  void entityIsNotEnabledAgainWithoutItsDenyPolicy() {
    vault.putPolicy("gil", DENY_PAY);
    person("gil", "team");
    vault.write(ENTITIES + "gil", "{'policies':'gil'}");
    JsonObject login = logIn("gil");
    JsonObject alias =
        vault.read(ENTITIES + "gil").getAsJsonArray("aliases").get(0).getAsJsonObject();
    String[] incident =
        vault.around(() -> {
          vault.write(ENTITIES + "gil", "{'disabled':true}");
          vault.delete("identity/entity-alias/id/" + alias.get("id").getAsString());
        });
    vault.delete(POLICIES + "gil");

    vault.undo(incident).assertExitCode(3);

    assertThat(readableBy(login)).isEmpty();
  }

  @Test
  void entityRegainsItsIdAfterAProjectEndedBeforeTheIncident() {
    vault.putPolicy("over", PROJECT);
    person("hal", "team");
    vault.write(ENTITIES + "hal", "{'policies':'over'}");
    JsonObject login = logIn("hal");
    vault.delete(POLICIES + "over");

    vault.undo(vault.around(() -> vault.delete(ENTITIES + "hal"))).assertExitCode(0);

    assertThat(readableBy(login)).containsExactly("team/menu", "team/pay");
  }

  @Test
  void roleThatOnlyDeniesNeedsItsPolicyBesideAnExternalGroup() {
    vault.putPolicy("contractor", DENY_PAY);
    vault.write(
        "identity/group-alias",
        "{'name':'staff','canonical_id':'%s','mount_accessor':'%s'}",
        vault.identity("group", "staff", "{'type':'external','policies':'team'}"),
        enableJwt("sso"));
    jwtRole("auth/sso/role/contractor", "contractor");

    Result refused = bringBack("recover", "auth/sso/role/contractor", POLICIES + "contractor");

    assertThat(vault.has("auth/sso/role/contractor")).isFalse();
    followAdvice(refused.assertExitCode(3));
    assertThat(readableBy(logInWithJwt("sso", "contractor"))).containsExactly("team/menu");
  }

  @Test
  void userNeedsItsDenyPolicyEvenIfItsGrantIsMissingToo() {
    vault.putPolicy("bo-grant", reading("kv/team/*"));
    vault.putPolicy("bo-deny", DENY_PAY);
    person("bo", "bo-grant,bo-deny");

    Result refused =
        bringBack("recover", ROLES + "bo", POLICIES + "bo-grant", POLICIES + "bo-deny");

    assertThat(vault.has(ROLES + "bo")).isFalse();
    vault.putPolicy("bo-grant", reading("kv/team/*"));
    followAdvice(refused.assertExitCode(3));
    assertThat(readableBy(logIn("bo"))).containsExactly("team/menu");
  }

  @Test
  void adviceSaysThatTheMissingPolicyGrantsToo() {
    vault.putPolicy("mixed", reading("kv/project/menu") + "\n" + DENY_PAY);
    group("team-cy", "team", person("cy", "mixed"));

    Result refused = bringBack("recover", GROUPS + "team-cy", POLICIES + "mixed");

    assertThat(refused.assertExitCode(3).out().replaceAll("\\s+", " "))
        .contains("Recovering sys/policies/acl/mixed also gives back the access that it grants.");
    followAdvice(refused);
    assertThat(readableBy(logIn("cy"))).containsExactly("team/menu", "project/menu");
  }

  @Test
  void grantThatAParentGainedSinceCounts() {
    vault.putPolicy("di", DENY_PAY);
    String child = group("child-di", "", person("di", "di"));
    String parent = vault.identity("group", "parent-di", "{'member_group_ids':'%s'}", child);
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "child-di", POLICIES + "di");
    vault.write(GROUPS + "company", "{'policies':'team','member_group_ids':'%s'}", parent);

    vault.recover(snapshot, GROUPS + "child-di").assertExitCode(3);

    assertThat(readableBy(logIn("di"))).isEmpty();
  }

  @Test
  void grantThatOnlyTheGroupsTemplateFillsInCounts() {
    vault.putPolicy("ed-grant", reading("kv/{{identity.groups.names.eds.metadata.area}}/*"));
    vault.putPolicy("ed-deny", DENY_PAY);
    group("eds", "", person("ed", "ed-grant,ed-deny"));
    vault.write(GROUPS + "eds", "{'metadata':{'area':'team'}}");
    JsonObject login = logIn("ed");
    vault.write(ROLES + "ed", "{'token_policies':'ed-deny'}");

    Result refused = bringBack("recover", GROUPS + "eds", POLICIES + "ed-deny");

    assertThat(readableBy(login)).isEmpty();
    followAdvice(refused.assertExitCode(3));
    assertThat(readableBy(login)).containsExactly("team/menu");
  }

  @Test
  void templateThatIsNewerThanTheSnapshotCounts() {
    vault.putPolicy("ida-deny", DENY_PAY);
    group("idas", "", person("ida", "ida-grant,ida-deny"));
    vault.write(GROUPS + "idas", "{'metadata':{'area':'team'}}");
    String snapshot = vault.snapshot();
    vault.putPolicy("ida-grant", reading("kv/{{identity.groups.names.idas.metadata.area}}/*"));
    vault.delete(GROUPS + "idas", POLICIES + "ida-deny");

    vault.recover(snapshot, GROUPS + "idas").assertExitCode(3);

    assertThat(readableBy(logIn("ida"))).isEmpty();
  }

  @Test
  void policyThatTheTokenCannotReadMayGrantAnything() {
    vault.putPolicy("flo", PROJECT);
    group("team-flo", "team", person("flo", "flo"));
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "team-flo", POLICIES + "flo");
    String rights =
        "path \"identity/*\" { capabilities = [\"create\", \"read\", \"update\", \"list\"] }\n"
            + reading(POLICIES + "flo");
    vault.putPolicy("operator", rights);
    String token = vault.logInWithPolicy("operator");

    Result refused = vault.recover(vault.withToken(token), snapshot, GROUPS + "team-flo");
    assertThat(readableBy(logIn("flo"))).isEmpty();
    assertThat(refused.assertExitCode(3).out()).contains("'list' and 'read' on sys/policies/acl/*");
    assertThat(PrintedCommand.allIn(refused.output())).isEmpty();

    // Any other policy may have a template that the group fills in.
    rights += "\npath \"sys/policies/acl/*\" { capabilities = [\"read\", \"list\"] }";
    vault.putPolicy(
        "operator", rights + "\npath \"sys/policies/acl/operator\" { capabilities = [\"deny\"] }");
    vault.recover(vault.withToken(token), snapshot, GROUPS + "team-flo").assertExitCode(3);

    vault.putPolicy("operator", rights);
    vault.recover(vault.withToken(token), snapshot, GROUPS + "team-flo").assertExitCode(0);
    assertThat(readableBy(logIn("flo"))).containsExactly("team/menu", "team/pay");
  }
}
