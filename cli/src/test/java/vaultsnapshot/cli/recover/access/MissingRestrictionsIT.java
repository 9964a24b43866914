package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.OperatedCluster;

/** Recovers logins whose entities were deleted with them. */
@Tag("both-products")
final class MissingRestrictionsIT {
  private static final String ENTITIES = "identity/entity/name/";
  private static final String USERS = "auth/userpass/users/";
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
    vault.putPolicy("no-hr", "path \"hr/*\" { capabilities = [\"deny\"] }");
    addUser("Disabled", "{'disabled':true}");
    addUser("plain", "{'policies':'default'}");
    addUser("kept", "{'disabled':true}");
    vault.identity(
        "group", "temps", "{'policies':'no-hr','member_entity_ids':'%s'}", addUser("temp", "{}"));
    vault.write(ROLE, "{'role_id':'its-id'}");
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
        .filter(note -> note.is(ItemProblem.RESTRICTING_ENTITY_MISSING))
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
    assertThat(namedBy(vault.undo(snapshot, "--dry-run", "--json"), 0)).isEmpty();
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

  @Test
  @Tag("openbao-only")
  void namespaceHasItsOwnEntitiesAndPolicies() {
    vault.write("sys/namespaces/team", "{}");
    vault.write("team/sys/auth/userpass", "{'type':'userpass'}");
    vault.write("team/" + USERS + "ann", "{'password':'p'}");
    vault
        .admin()
        .post(
            "team/sys/policies/acl/own",
            Json.of("policy", vault.read("sys/policies/acl/no-hr", "policy")));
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
