package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;

/**
 * Incidents after which the operator's rights come from somewhere else than before. The run must
 * return the old source before it removes the new one.
 */
@Tag("both-products-weekly")
@ParameterizedClass
@ValueSource(strings = {"undo", "recover"})
final class OwnRightsOrderIT {
  private static final String WIDE =
      RequiredCapabilities.formatPolicy(
          Map.of("*", Set.of("create", "read", "update", "delete", "list", "sudo")));

  @AutoClose private static OperatedCluster vault;
  private static String operator;
  private static String bob;
  private static String token;

  @Parameter private String command;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/userpass", "userpass");
    vault.write("auth/userpass/users/operator", "{'password':'right'}");
    JsonObject login = vault.logIn("auth/userpass/login/operator", "{'password':'right'}");
    operator = login.get("entity_id").getAsString();
    token = login.get("client_token").getAsString();
    bob = vault.identity("entity", "bob", "{}");
    policy("admin", WIDE);
    policy("wide", WIDE);
    // With this policy, no lockout is certain, so no plan is refused.
    group("everyone", "base", operator, bob);
  }

  @BeforeEach
  void reset() {
    Stream.of("ops", "admins", "devs").forEach(name -> vault.delete("identity/group/name/" + name));
    policy("app", "# narrow");
  }

  @ParameterizedTest
  @CsvSource({"'admin,app',app", "admin,''"})
  void operatorRejoinsBeforeTheWidenedPolicyIsReverted(String ofAdmins, String leftToOps) {
    group("admins", ofAdmins, operator, bob);
    group("devs", "app", operator, bob);
    group("ops", "app");

    assertReverted(() -> {
      policy("app", WIDE);
      group("admins", ofAdmins);
      group("devs", "app", operator);
      group("ops", leftToOps);
    });
  }

  @Test
  void operatorRejoinsBeforeLeaving() {
    group("admins", "admin", operator);
    group("devs", "app", bob);

    assertReverted(() -> {
      policy("app", WIDE);
      group("admins", "admin", bob);
      group("devs", "app", operator);
    });
  }

  @Test
  void subgroupRejoinsBeforeLeaving() {
    group("ops", "", operator);
    group("admins", "admin");
    group("devs", "wide");
    subgroup("admins", vault.id("group", "ops"));

    assertReverted(() -> {
      subgroup("admins", "");
      subgroup("devs", vault.id("group", "ops"));
    });
  }

  /** The groups' random IDs decide which is written first, so this tries both directions. */
  @Test
  void groupsSwapTheirPoliciesBack() {
    for (List<String> names : List.of(List.of("admins", "devs"), List.of("devs", "admins"))) {
      group(names.getFirst(), "admin", operator);
      group(names.getLast(), "app", operator);

      assertReverted(() -> {
        group(names.getFirst(), "app", operator);
        group(names.getLast(), "admin", operator);
      });
    }
  }

  @ParameterizedTest
  @CsvSource({"'admin,app',''", "admin,other"})
  void groupRegainsItsPolicyBeforeTheWidenedOneIsReverted(String before, String after) {
    group("admins", before, operator);
    group("devs", "app", operator);

    assertReverted(() -> {
      policy("app", WIDE);
      group("admins", after, operator);
    });
  }

  @Test
  void groupRegainsItsPolicyBeforeTheOperatorLeavesAnother() {
    group("admins", "admin", operator);
    group("devs", "wide");

    assertReverted(() -> {
      group("admins", "", operator);
      group("devs", "wide", operator);
    });
  }

  @Test
  void groupRegainsItsPolicyBeforeTheOperatorLeavesASubgroup() {
    group("ops", "", bob);
    group("admins", "admin", operator);
    group("devs", "wide");
    subgroup("ops", vault.id("group", "devs"));

    assertReverted(() -> {
      group("admins", "", operator);
      group("devs", "wide", operator);
    });
  }

  @Test
  void returningSubgroupNeverInheritsTheWrongPolicy() {
    group("ops", "", operator, bob);
    group("admins", "admin", operator);
    subgroup("admins", vault.id("group", "ops"));

    assertReverted(() -> {
      subgroup("admins", "");
      group("admins", "admin,wide", operator);
    });
  }

  @Test
  void returningMemberNeverInheritsFromTheWrongParent() {
    group("ops", "admin", operator, bob);
    group("devs", "wide");

    assertReverted(() -> {
      group("ops", "admin", operator);
      subgroup("devs", vault.id("group", "ops"));
    });
  }

  /** The operator may write ten secrets before the policy is reverted, and none afterwards. */
  @Test
  void deniedSecretDoesNotDelayTheOthersOfItsMount() {
    String mount = "secret-" + command;
    List<String> allowed = IntStream.range(0, 10).mapToObj(i -> mount + "/data/app/" + i).toList();
    String denied = mount + "/data/hr/salaries";
    List<String> all = Stream.concat(allowed.stream(), Stream.of(denied)).toList();
    vault.enable(mount, "kv2");
    all.forEach(path -> vault.write(path, "{'data':{'a':'good'}}"));
    policy("app", WIDE + rule(mount + "/data/*", "deny"));
    group("admins", "app", operator);
    String snapshot = vault.snapshot();
    // With 'deny', recover couldn't read the secret, and so wouldn't plan it.
    policy("app", WIDE + rule(mount + "/data/hr/*", command.equals("undo") ? "deny" : "read"));
    all.forEach(path -> vault.write(path, "{'data':{'a':'bad'}}"));

    TestCommandLine cli = vault.withToken(token);
    (command.equals("undo")
            ? vault.undo(cli, snapshot)
            : vault.recover(cli, snapshot, mount + "/", "sys/policies/acl/app", "--overwrite"))
        .assertExitCode(3);

    assertThat(
            all.stream().filter(path -> vault.read(path).get("data").toString().contains("good")))
        .isEqualTo(allowed);
    assertThat(vault.read("sys/policies/acl/app", "policy")).doesNotContain("hr/");
  }

  private static String rule(String path, String capability) {
    return RequiredCapabilities.formatPolicy(Map.of(path, Set.of(capability)));
  }

  /**
   * Also checks after each write that Bob has no policy text that he has neither before nor after.
   */
  private void assertReverted(Runnable incident) {
    String snapshot = vault.snapshot();
    Set<String> allowed = policiesOfBob();
    incident.run();
    allowed.addAll(policiesOfBob());
    Set<String> during = ConcurrentHashMap.newKeySet();
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.afterEachWrite(_ -> during.addAll(policiesOfBob()));
      TestCommandLine cli = connection.withToken(token);
      (command.equals("undo")
              ? vault.undo(cli, snapshot)
              : vault.recover(cli, snapshot, "identity/group/", "sys/policies/acl/", "--overwrite"))
          .assertExitCode(0);
    }
    assertThat(vault.diff(snapshot)).isEmpty();
    assertThat(during).isNotEmpty().isSubsetOf(allowed);
  }

  private static Set<String> policiesOfBob() {
    String app = "app: " + vault.read("sys/policies/acl/app", "policy");
    return Json.textList(vault.read("identity/entity/id/" + bob), "group_ids").stream()
        .flatMap(id -> Json.textList(vault.read("identity/group/id/" + id), "policies").stream())
        .map(name -> name.equals("app") ? app : name)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static void policy(String name, String text) {
    vault.admin().post("sys/policies/acl/" + name, Json.of("policy", text));
  }

  private static void group(String name, String policies, String... members) {
    vault.write(
        "identity/group/name/" + name,
        "{'policies':'%s','member_entity_ids':'%s'}",
        policies,
        String.join(",", members));
  }

  private static void subgroup(String parent, String id) {
    vault.write("identity/group/name/" + parent, "{'member_group_ids':'%s'}", id);
  }
}
