package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;

/** Each test changes entities and groups after a snapshot, and recovers them. */
final class RecoverIdentitiesIT {
  private static final String PASSWORD = "{'password':'secret'}";

  @AutoClose private static OperatedCluster vault;
  private static String userpass;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    userpass = vault.enable("auth/userpass", "userpass");
  }

  /** Creates an entity whose user has another name, and returns its ID. */
  private static String person(String entity, String user) {
    String id = vault.identity("entity", entity, "{}");
    vault.write("auth/userpass/users/" + user, PASSWORD);
    vault.alias(id, userpass, user);
    return id;
  }

  private static String group(String name, String... members) {
    return vault.identity(
        "group",
        name,
        "{'policies':'%s','member_entity_ids':'%s'}",
        name,
        String.join(",", members));
  }

  private static List<String> policiesOf(String user) {
    return Json.textList(vault.logIn("auth/userpass/login/" + user, PASSWORD), "identity_policies");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--overwrite", "--exact"})
  void newHireGetsNothingOfHisNamesake(String option) {
    String name = "alex" + option;
    String admins = "identity/group/name/admins" + option;
    group("admins" + option, person(name, "old-" + name));
    String snapshot = vault.snapshot();
    vault.delete("identity/entity/name/" + name, admins);
    person(name, "new-" + name);

    String exclude = "identity/entity/name/" + name;
    assertThat(vault.recover(snapshot, admins, option).assertExitCode(3).output())
        .contains("| vault write " + admins, "--exclude " + exclude);
    assertThat(vault.has(admins)).isTrue();
    assertThat(policiesOf("new-" + name)).isEmpty();
    assertThat(JsonPlan.of(vault.recover(snapshot, admins, option, "--json"), 3).codes(admins))
        .contains(MergeSkipReason.LINK_TO_NAMESAKE);
    vault.recover(snapshot, admins, option, "--exclude", exclude).assertExitCode(0);
    assertThat(policiesOf("new-" + name)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void subgroupRejoinsAParentWithANewId(boolean hasCopy) {
    String name = "division-" + hasCopy;
    String path = "identity/group/name/" + name;
    String team = group("team-" + name, person(name, name));
    vault.identity("group", name, "{'policies':'%s','member_group_ids':'%s'}", name, team);
    String snapshot = vault.snapshot();
    vault.delete(path);
    if (hasCopy) {
      group(name);
    }

    String output = vault.recover(snapshot, path, "--overwrite").assertExitCode(0).output();

    assertThat(Json.textList(vault.read(path), "member_group_ids"))
        .as(output)
        .containsExactly(team);
    assertThat(policiesOf(name)).contains(name);
    assertThat(JsonPlan.of(vault.recover(snapshot, path, "--overwrite", "--json"), 0).changes())
        .isEmpty();
  }

  @Test
  void memberWhoIsGoneIsNamed() {
    group("crew", person("gone", "gone"), person("stays", "stays"));
    String snapshot = vault.snapshot();
    vault.delete("identity/entity/name/gone", "identity/group/name/crew");

    for (int run = 0; run < 2; run++) {
      JsonPlan plan = JsonPlan.of(vault.recover(snapshot, "identity/group/name/crew", "--json"), 0);
      assertThat(plan.notes("identity/group/name/crew"))
          .contains(
              MergeSkipReason.LINK_LEFT_OUT.noteAbout(new FullPath("identity/entity/name/gone")));
    }
    assertThat(policiesOf("stays")).containsExactly("crew");
  }

  @Test
  void groupWhoseNameAnotherHasTakenComesBackBesideThatOne() {
    group("ops", person("operator", "operator"));
    String builders = group("builders", person("builder", "builder"));
    String snapshot = vault.snapshot();
    vault.delete("identity/group/name/ops");
    vault.write("identity/group/id/" + builders, "{'name':'ops'}");

    vault.recover(snapshot, "identity/group/", "--overwrite").assertExitCode(0);

    assertThat(vault.id("group", "builders")).isEqualTo(builders);
    assertThat(policiesOf("operator")).containsExactly("ops");
    assertThat(policiesOf("builder")).containsExactly("builders");
  }

  @Test
  void takenNameIsRefusedInThePlan() {
    String id = vault.identity("entity", "kim", "{}");
    String snapshot = vault.snapshot();
    vault.write("identity/entity/id/" + id, "{'name':'kim-lee'}");
    vault.identity("entity", "kim", "{}");

    JsonPlan plan =
        JsonPlan.of(
            vault.recover(
                snapshot, "identity/entity/name/kim", "--overwrite", "--dry-run", "--json"),
            3);

    assertThat(plan.codes("identity/entity/name/kim")).contains(ItemProblem.NAME_IN_USE);
    assertThat(plan.changes()).isEmpty();
  }

  @Test
  void secondRunDecidesAsTheFirst() {
    group("solo", person("only", "only"));
    String snapshot = vault.snapshot();
    vault.delete("identity/entity/name/only");
    group("solo", person("only", "another"));
    String[] arguments = {"identity/group/name/solo", "--exact", "--overwrite"};

    Result first = vault.recover(snapshot, arguments);
    JsonObject group = vault.read("identity/group/name/solo");

    vault.recover(snapshot, arguments).assertExitCode(first.exitCode());
    assertThat(vault.read("identity/group/name/solo")).isEqualTo(group);
  }

  @ParameterizedTest
  @ValueSource(strings = {"012", "021", "102", "120", "201", "210"})
  void separateRunsBringAllLinksBackInAnyOrder(String order) {
    String child = group("child" + order, person("member" + order, "member" + order));
    vault.identity(
        "group", "parent" + order, "{'policies':'parent','member_group_ids':'%s'}", child);
    String snapshot = vault.snapshot();
    List<String> paths =
        Stream.of("entity/name/member", "group/name/child", "group/name/parent")
            .map(path -> "identity/" + path + order)
            .toList();
    paths.forEach(vault::delete);

    List<Note.Code> codes =
        order
            .chars()
            .mapToObj(
                digit -> JsonPlan.of(vault.recover(snapshot, paths.get(digit - '0'), "--json"), 0))
            .flatMap(plan -> paths.stream().map(plan::codes).flatMap(List::stream))
            .toList();

    assertThat(codes).contains(MergeSkipReason.LINKED_TO_COPY);
    assertThat(policiesOf("member" + order)).containsExactlyInAnyOrder("child" + order, "parent");
  }

  @Test
  void anotherClusterIsMatchedByNames() {
    String id = vault.identity("entity", "traveller", "{'policies':'here'}");
    try (OperatedCluster other = new OperatedCluster(1)) {
      other.identity(
          "group",
          "abroad",
          "{'member_entity_ids':'%s'}",
          other.identity("entity", "traveller", "{}"));
      List<String> answers = Stream.concat(other.keys().stream(), Stream.of("yes")).toList();
      TestCommandLine cli = new TestCommandLine(vault.variables());

      int exitCode =
          cli.run(
              answers,
              "recover",
              "--snapshot",
              other.snapshot(),
              "identity/group/name/abroad",
              "--confirm=127.0.0.1",
              "--json");

      assertThat(exitCode).as(cli.out() + cli.err()).isZero();
      assertThat(JsonPlan.parse(cli.out()).codes("identity/group/name/abroad"))
          .contains(SideEffect.MATCHED_BY_NAME);
    }
    assertThat(Json.textList(vault.read("identity/group/name/abroad"), "member_entity_ids"))
        .containsExactly(id);
  }

  @Test
  void largeGroupNeedsFewRequests() {
    String[] members =
        IntStream.range(0, Integer.getInteger("members", 150))
            .mapToObj(number ->
                vault
                    .write("identity/entity", "{'name':'many-%d'}", number)
                    .get("id")
                    .getAsString())
            .toArray(String[]::new);
    group("many", members);
    String snapshot = vault.snapshot();
    vault.delete("identity/group/name/many");
    LocalCa ca = vault.cluster().ca();

    try (FaultProxy proxy =
        new FaultProxy(
            URI.create(vault.cluster().vaultAddress()),
            ca.sslContext(),
            ca.sslContext(ca.serverCertificate()))) {
      Map<String, String> variables = new HashMap<>(vault.variables());
      variables.put("VAULT_ADDR", proxy.address().toString());
      vault
          .recover(new TestCommandLine(variables), snapshot, "identity/group/name/many")
          .assertExitCode(0);

      assertThat(proxy.requests())
          .filteredOn(request -> request.getTarget().startsWith("/v1/identity/"))
          .hasSizeBetween(1, 20);
    }
    assertThat(Json.textList(vault.read("identity/group/name/many"), "member_entity_ids"))
        .containsExactlyInAnyOrder(members);
  }

  @Test
  void childGroupThatWasAddedIsNamed() {
    group("outer");
    String snapshot = vault.snapshot();
    vault.write("identity/group/name/outer", "{'member_group_ids':'%s'}", group("inner"));

    JsonPlan plan = JsonPlan.of(vault.recover(snapshot, "identity/group/name/outer", "--json"), 0);

    assertThat(plan.skipped(Category.KEPT)).contains("identity/group/name/inner");
    assertThat(plan.fields("identity/group/name/inner"))
        .contains(new FieldDiff.ListDiff("parent_groups", List.of("outer"), List.of()));
  }
}
