package vaultsnapshot.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.OperatedCluster;

/** Plans and their reverts name the access that groups keep, regain or don't regain. */
@Tag("both-products-weekly")
final class NestedGroupsIT {
  private static final String GROUPS = "identity/group/name/";
  private static final String ENTITIES = "identity/entity/name/";
  private static final String POLICIES = "sys/policies/acl/";
  private static final String SECRET = "secret/payroll";

  @AutoClose private static OperatedCluster vault;
  private static String userpass;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    userpass = vault.enable("auth/userpass", "userpass");
    vault.enable("secret", "kv1");
    vault.write(SECRET, "{'value':'1'}");
    for (String capability : List.of("read", "deny")) {
      String rule = "path \"%s\" { capabilities = [\"%s\"] }".formatted(SECRET, capability);
      vault.admin().post(POLICIES + capability, Json.of("policy", rule));
    }
  }

  @Test
  void revertListsACreatedGroupThatItUnlinks() {
    String team = group("team", "read", user("ann"), "");
    group("division", "default", "", team);
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "team");
    vault.write(GROUPS + "division", "{'metadata':{'edited':'later'}}");
    PrintedCommand command = mistake(snapshot, GROUPS + "team", GROUPS + "division");

    JsonPlan revert = revert(command, 0);

    assertThat(revert.changes()).containsEntry(GROUPS + "team", "update");
    assertThat(revert.skipped(Skip.Category.ADDED)).containsExactly(GROUPS + "team");
    assertThat(revert.notices())
        .contains(PlanNotice.CREATED_ACCESS_MAY_WIDEN.noteAbout(new FullPath(GROUPS + "team")));
    assertThat(mayRead("ann")).isTrue();
  }

  @Test
  void revertWarnsIfAMemberLeavesADenialAndDeletingTheCreatedGroupEndsTheAccess() {
    String bob = user("bob");
    group("readers", "read", bob, "");
    group("barred", "deny", bob, "");
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "readers");
    vault.write(GROUPS + "barred", "{'member_entity_ids':[]}");
    PrintedCommand command = mistake(snapshot, GROUPS + "readers", GROUPS + "barred");
    assertThat(mayRead("bob")).isFalse();

    String screen = vault.paste(command, "--confirm", "127.0.0.1").assertExitCode(0).output();

    assertThat(screen)
        .containsPattern("Warning: .*" + GROUPS + "readers")
        .containsPattern("Undone.* can still grant access");
    assertThat(mayRead("bob")).isTrue();
    vault.delete(GROUPS + "readers");
    assertThat(mayRead("bob")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "hal, identity/group/name/hal, member_entity_ids, ''",
    "ida, auth/userpass/users/ida, token_policies, deny"
  })
  void revertWarnsIfItLiftsADenialButKeepsACreatedPolicy(
      String name, String denial, String field, String loginPolicies) {
    String policy = POLICIES + name;
    vault.admin().post(policy, Json.of("policy", vault.read(POLICIES + "read", "policy")));
    String entity = user(name);
    vault.write(ENTITIES + name, "{'policies':'%s'}", name);
    vault.write("auth/userpass/users/" + name, "{'token_policies':'%s'}", loginPolicies);
    group(name, "deny", loginPolicies.isEmpty() ? entity : "", "");
    String snapshot = vault.snapshot();
    vault.delete(policy);
    vault.write(denial, "{'%s':[]}", field);
    PrintedCommand command = mistake(snapshot, policy, denial);
    assertThat(mayRead(name)).isFalse();

    JsonPlan revert = revert(command, 0);

    assertThat(mayRead(name)).isTrue();
    assertThat(revert.notices())
        .contains(PlanNotice.CREATED_ACCESS_MAY_WIDEN.noteAbout(new FullPath(policy)));
  }

  @Test
  void revertWarnsOnlyOfThePoliciesAndLoginsThatStillExist() {
    String other = "auth/userpass/users/kim";
    String[] created = {POLICIES + "jo", "auth/userpass/users/jo", "auth/token/roles/jo"};
    vault.write(other, "{'password':'p'}");
    vault.admin().post(created[0], Json.of("policy", "# No rules"));
    vault.write(created[1], "{'password':'p'}");
    vault.write(created[2], "{'orphan':true}");
    String snapshot = vault.snapshot();
    vault.delete(created);
    vault.write(other, "{'token_no_default_policy':true}");
    PrintedCommand command =
        mistake(snapshot, created[0], created[1], created[2], other).asJsonDryRun();

    assertThat(JsonPlan.of(vault.paste(command), 0).notices())
        .anyMatch(note -> note.is(PlanNotice.CREATED_ACCESS_MAY_WIDEN) && note.paths().size() == 3);

    vault.delete(created);
    JsonPlan revert = JsonPlan.of(vault.paste(command), 0);

    assertThat(revert.changes()).containsOnlyKeys(other);
    assertThat(revert.skipped(Skip.Category.ADDED)).isEmpty();
    assertThat(revert.notices()).noneMatch(note -> note.is(PlanNotice.CREATED_ACCESS_MAY_WIDEN));
  }

  @Test
  void createdLoginIsStillListedIfItsMethodWasEnabledAgain() {
    String login = "auth/staff/users/lee";
    String role = "auth/token/roles/lee";
    vault.enable("auth/staff", "userpass");
    vault.write(login, "{'password':'p'}");
    vault.write(role, "{'orphan':true}");
    String snapshot = vault.snapshot();
    vault.delete(login);
    vault.write(role, "{'disallowed_policies_glob':'admin*'}");
    PrintedCommand command = mistake(snapshot, login, role);
    vault.delete("sys/auth/staff");
    vault.enable("auth/staff", "userpass");
    vault.write(login, "{'password':'p'}");

    assertThat(revert(command, 0).notices())
        .contains(PlanNotice.CREATED_ACCESS_MAY_WIDEN.noteAbout(new FullPath(login)));
  }

  @Test
  void revertOfASecretDoesNotWarnOfACreatedPolicy() {
    vault.admin().post(POLICIES + "idle", Json.of("policy", "# No rules"));
    vault.write("secret/notes", "{'policies':'old'}");
    String snapshot = vault.snapshot();
    vault.delete(POLICIES + "idle");
    vault.write("secret/notes", "{'policies':'new'}");

    JsonPlan revert = revert(mistake(snapshot, POLICIES + "idle", "secret/notes"), 0);

    assertThat(revert.notices()).noneMatch(note -> note.is(PlanNotice.CREATED_ACCESS_MAY_WIDEN));
  }

  @Test
  void olderGroupThatTakesACreatedGroupsNameIsNotListed() {
    group("lobby", "default", "", "");
    group("hall", "default", "", "");
    String older = group("visitors", "deny", "", "");
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "lobby");
    vault.write(GROUPS + "hall", "{'policies':'new'}");
    PrintedCommand command = mistake(snapshot, GROUPS + "lobby", GROUPS + "hall");
    vault.delete(GROUPS + "lobby");
    vault.write("identity/group/id/" + older, "{'name':'lobby'}");

    assertThat(revert(command, 0).skipped(Skip.Category.ADDED)).isEmpty();
  }

  @Test
  void refusalOverAnotherReferenceDoesNotMentionSubgroups() {
    group("ops", "read", "", "");
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "ops");
    vault.write("identity/oidc/assignment/ops", "{'group_ids':'%s'}", group("ops", "new", "", ""));

    Result refusal = vault.recover(snapshot, GROUPS + "ops", "--exact", "--overwrite", "--dry-run");

    assertThat(refusal.assertExitCode(3).output())
        .contains("references to it in identity/oidc/assignment/ops")
        .doesNotContain("subgroup");
  }

  @Test
  void revertDropsItsRunsLinksToTheIdentitiesThatItRemoves() {
    String crew = group("crew", "deny", vault.identity("entity", "carol", "{}"), "");
    group("fleet", "read", "", crew);
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "crew", GROUPS + "fleet", ENTITIES + "carol");
    String newCarol = vault.identity("entity", "carol", "{'policies':'new'}");
    String newFleet = group("fleet", "new", "", "");

    JsonPlan revert =
        revert(
            mistake(snapshot, "--exact", GROUPS + "crew", GROUPS + "fleet", ENTITIES + "carol"), 0);

    assertThat(revert.skipped(Skip.Category.ADDED)).containsExactly(GROUPS + "crew");
    assertThat(vault.id("entity", "carol")).isEqualTo(newCarol);
    assertThat(vault.id("group", "fleet")).isEqualTo(newFleet);
    assertThat(Json.textList(vault.read(GROUPS + "crew"), "member_entity_ids")).isEmpty();
    assertThat(Json.textList(vault.read(GROUPS + "crew"), "parent_group_ids")).isEmpty();
  }

  @Test
  void revertRemovesADenyingParentOnlyAfterItsCreatedSubgroup() {
    group("contractors", "deny", "", group("agency", "read", user("dave"), ""));
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "agency", GROUPS + "contractors");
    String replacement = group("contractors", "new", "", "");
    PrintedCommand command =
        mistake(snapshot, "--exact", GROUPS + "agency", GROUPS + "contractors");

    assertThat(vault.paste(command, "--dry-run").assertExitCode(3).output())
        .contains("loses this group's deny rules");
    assertThat(revert(command, 3).notes(GROUPS + "contractors"))
        .contains(ItemProblem.ID_IN_USE.noteAbout(new FullPath(GROUPS + "agency")));
    assertThat(mayRead("dave")).isFalse();

    vault.delete(GROUPS + "agency");
    assertThat(revert(command, 0).skipped(Skip.Category.ADDED)).isEmpty();
    assertThat(vault.id("group", "contractors")).isEqualTo(replacement);
    assertThat(mayRead("dave")).isFalse();
  }

  @Test
  void warningNamesARecreatedGroupThatALaterEditKeeps() {
    group("audit", "read", "", "");
    group("guests", "deny", user("gus"), "");
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "audit");
    group("audit", "new", "", "");
    vault.write(GROUPS + "guests", "{'member_entity_ids':[]}");
    PrintedCommand command = mistake(snapshot, "--exact", GROUPS + "audit", GROUPS + "guests");
    vault.write(GROUPS + "audit", "{'metadata':{'edited':'later'}}");

    assertThat(revert(command, 3).notices())
        .contains(PlanNotice.CREATED_ACCESS_MAY_WIDEN.noteAbout(new FullPath(GROUPS + "audit")));
  }

  @Test
  void createdGroupIsStillListedIfItIsExcludedRenamedOrRecreated() {
    group("desk", "read", "", "");
    group("floor", "deny", "", "");
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "desk");
    vault.write(GROUPS + "floor", "{'policies':'new'}");
    PrintedCommand command = mistake(snapshot, GROUPS + "desk", GROUPS + "floor").asJsonDryRun();

    assertKeeps(vault.paste(command, "--exclude", GROUPS + "desk"), "desk");

    vault.write("identity/group/id/" + vault.id("group", "desk"), "{'name':'table'}");
    assertKeeps(vault.paste(command), "table");

    vault.delete(GROUPS + "table");
    group("desk", "read", "", "");
    assertKeeps(vault.paste(command), "desk");
  }

  private static void assertKeeps(Result revert, String group) {
    JsonPlan plan = JsonPlan.of(revert, 0);
    assertThat(plan.skipped(Skip.Category.ADDED)).containsExactly(GROUPS + group);
    assertThat(plan.notices())
        .contains(PlanNotice.CREATED_ACCESS_MAY_WIDEN.noteAbout(new FullPath(GROUPS + group)));
  }

  @Test
  void undoShowsRegainedSubgroupsAndRefusesASavedPlanThatLacksThem() throws IOException {
    group("admins", "read", "", group("oncall", "default", user("erin"), ""));
    String[] period = vault.around(() -> vault.delete(GROUPS + "admins"));
    Path file = vault.file("plan.json");

    assertThat(vault.undo(period[0], period[1], "--out=" + file).assertExitCode(0).output())
        .contains("regains subgroups: oncall");

    JsonPlan saved = JsonPlan.parse(Files.readString(file));
    assertThat(
            saved
                .change(GROUPS + "admins")
                .getAsJsonArray("notes")
                .asList()
                .removeIf(note -> note.toString().contains("regains-subgroups")))
        .isTrue();
    Path edited = Files.writeString(vault.file("edited.json"), saved.json().toString());
    vault.undo("--plan=" + edited).assertExitCode(3);
    assertThat(mayRead("erin")).isFalse();

    vault.undo("--plan=" + file).assertExitCode(0);
    assertThat(mayRead("erin")).isTrue();
  }

  @Test
  void recoverNamesASubgroupThatACycleKeepsOut() {
    String inner = group("inner", "default", user("fay"), "");
    String outer = group("outer", "default", "", group("middle", "read", "", inner));
    String snapshot = vault.snapshot();
    vault.write(GROUPS + "middle", "{'member_group_ids':[]}");
    vault.write(GROUPS + "inner", "{'member_group_ids':'%s'}", outer);
    String note = "membership cycle: " + GROUPS + "inner";

    assertThat(vault.recover(snapshot, GROUPS + "middle").assertExitCode(0).output())
        .contains(note);
    vault.write(GROUPS + "middle", "{'policies':'other'}");
    assertThat(vault.recover(snapshot, GROUPS + "middle", "--overwrite").assertExitCode(0).output())
        .contains(note);
    assertThat(mayRead("fay")).isFalse();

    vault.write(GROUPS + "inner", "{'member_group_ids':[]}");
    vault.recover(snapshot, GROUPS + "middle", "--overwrite").assertExitCode(0);
    assertThat(mayRead("fay")).isTrue();
  }

  /** Recovers from the snapshot, and returns the command that reverts that run. */
  private static PrintedCommand mistake(String snapshot, String... arguments) {
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--overwrite", "--json"))
            .toArray(String[]::new);
    return PrintedCommand.reverting(JsonPlan.of(vault.recover(snapshot, all), 0)).orElseThrow();
  }

  private static JsonPlan revert(PrintedCommand command, int exitCode) {
    return JsonPlan.of(vault.paste(command, "--confirm", "127.0.0.1", "--json"), exitCode);
  }

  /** Returns the ID of a new group. The IDs of its member and subgroup may be empty. */
  private static String group(String name, String policy, String member, String subgroup) {
    return vault.identity(
        "group",
        name,
        "{'policies':'%s','member_entity_ids':'%s','member_group_ids':'%s'}",
        policy,
        member,
        subgroup);
  }

  /** Returns the ID of a new user's entity. */
  private static String user(String name) {
    vault.write("auth/userpass/users/" + name, "{'password':'p'}");
    String entity = vault.identity("entity", name, "{}");
    vault.alias(entity, userpass, name);
    return entity;
  }

  private static boolean mayRead(String user) {
    JsonObject login = vault.logIn("auth/userpass/login/" + user, "{'password':'p'}");
    return vault.mayRead(login, SECRET);
  }
}
