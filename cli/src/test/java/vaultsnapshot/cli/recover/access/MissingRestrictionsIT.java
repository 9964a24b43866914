package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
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

  private static List<FullPath> namedBy(Result run) {
    return JsonPlan.of(run, 0).notices().stream()
        .filter(note -> note.is(PlanNotice.RESTRICTIONS_MISSING))
        .flatMap(note -> note.paths().stream())
        .toList();
  }

  @Test
  void planNamesOnlyTheMissingEntitiesThatRestrictedALogin() {
    assertThat(namedBy(vault.recover(snapshot, USERS, ROLE, "--dry-run", "--json")))
        .isEqualTo(namedBy(vault.undo(snapshot, "--path=auth/", "--dry-run", "--json")))
        .map(FullPath::text)
        .containsExactly(ENTITIES + "Disabled", ENTITIES + "robot", ENTITIES + "temp");
  }

  @Test
  void planThatRecoversTheEntityHasNoWarning() {
    assertThat(namedBy(vault.recover(snapshot, ROLE, ENTITIES + "robot", "--dry-run", "--json")))
        .isEmpty();
    assertThat(namedBy(vault.undo(snapshot, "--dry-run", "--json"))).isEmpty();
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

    assertThat(namedBy(vault.recover(from, "team/" + USERS + "ann", "--dry-run", "--json")))
        .containsExactly(new FullPath("team/" + ENTITIES + "ann"));
  }
}
