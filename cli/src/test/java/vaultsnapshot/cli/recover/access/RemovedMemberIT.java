package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** Terraform recreates an entity or a group, and leaves a membership out on purpose. */
@Tag("both-products-weekly")
final class RemovedMemberIT {
  private static final String ENTITIES = "identity/entity/name/";
  private static final String GROUPS = "identity/group/name/";

  @AutoClose private static OperatedCluster vault;
  private static String accessor;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    accessor = vault.enable("auth/approle", "approle");
  }

  private static String person(String name) {
    vault.write(
        "auth/approle/role/" + name,
        "{'role_id':'%s','bind_secret_id':false,'token_bound_cidrs':'127.0.0.0/8'}",
        name);
    String id = entityWithoutAlias(name);
    vault.alias(id, accessor, name);
    return id;
  }

  private static String entityWithoutAlias(String name) {
    return vault.identity("entity", name, "{'metadata':{'site':'berlin'}}");
  }

  /** The group's policy is its name up to the first hyphen. */
  private static String group(String name, String member) {
    return vault.identity(
        "group",
        name,
        "{'policies':'%s','member_entity_ids':'%s'}",
        name.split("-", -1)[0],
        member);
  }

  private static List<String> policiesOf(String name) {
    return Json.textList(
        vault.logIn("auth/approle/login", "{'role_id':'%s'}", name), "identity_policies");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--yes", "--exact"})
  void scriptRecoversADeletedGroupWithItsMemberButReadmitsNobody(String option) {
    String name = "ann" + option;
    String id = person(name);
    group("admins-" + name, id);
    group("team-" + name, id);
    String snapshot = vault.snapshot();
    vault.delete(ENTITIES + name, GROUPS + "team-" + name);
    person(name);

    JsonPlan run = JsonPlan.parse(vault.recover(snapshot, "identity/", option, "--json").out());

    assertThat(policiesOf(name)).containsExactly("team");
    assertThat(run.codes(ENTITIES + name)).contains(ItemProblem.NEEDS_REVIEW);
    vault.recover(snapshot, "identity/", "--exclude", ENTITIES + name).assertExitCode(0);
    assertThat(policiesOf(name)).containsExactly("team");
  }

  @ParameterizedTest
  @CsvSource({
    "bea, false, entity/name/bea, --yes",
    "cem, false, entity/name/cem, --overwrite",
    "dan, true, entity/name/dan, --yes",
    "eva, true, group/name/admins-eva, --yes",
    "fay, true, '', --yes"
  })
  void onlyAPersonReadmitsAMember(
      String name, boolean isGroupRecreated, String selected, String option) {
    group("admins-" + name, person(name));
    String snapshot = vault.snapshot();
    vault.delete(ENTITIES + name);
    person(name);
    if (isGroupRecreated) {
      vault.delete(GROUPS + "admins-" + name);
      group("admins-" + name, "");
    }
    String path = "identity/" + selected;

    int exitCode = vault.recover(snapshot, path, option).exitCode();

    assertThat(policiesOf(name)).isEmpty();
    assertThat(exitCode).isEqualTo(3);
    TestCommandLine person = TestCommandLine.onTerminal(vault.variables());
    vault.run(person, List.of("y"), "recover", path, "--snapshot", snapshot).assertExitCode(0);
    assertThat(policiesOf(name)).containsExactly("admins");
  }

  @Test
  void scriptDoesNotReadmitASubgroupWithItsMembers() {
    String member = person("gil");
    vault.write(
        GROUPS + "admins-gil",
        "{'policies':'admins','member_group_ids':'%s'}",
        group("team-gil", member));
    String snapshot = vault.snapshot();
    vault.delete(GROUPS + "admins-gil", GROUPS + "team-gil");
    group("admins-gil", "");
    group("team-gil", member);

    int exitCode = vault.recover(snapshot, "identity/").exitCode();

    assertThat(policiesOf("gil")).containsExactly("team");
    assertThat(exitCode).isEqualTo(3);
  }

  @Test
  void overwritingAGroupGivesItItsOldMembers() {
    group("admins-hal", person("hal"));
    String snapshot = vault.snapshot();
    vault.delete(ENTITIES + "hal");
    person("hal");

    vault
        .recover(snapshot, GROUPS + "admins-hal", ENTITIES + "hal", "--overwrite")
        .assertExitCode(0);

    assertThat(policiesOf("hal")).containsExactly("admins");
  }

  @Test
  void scriptFinishesWhatAnInterruptedRunLeft() {
    String id = person("ida");
    group("admins-ida", id);
    group("team-ida", id);
    String snapshot = vault.snapshot();
    vault.delete(ENTITIES + "ida", GROUPS + "team-ida");
    entityWithoutAlias("ida");
    group("team-ida", "");

    vault.recover(snapshot, "identity/").assertExitCode(0);

    assertThat(policiesOf("ida")).containsExactlyInAnyOrder("admins", "team");
  }
}
