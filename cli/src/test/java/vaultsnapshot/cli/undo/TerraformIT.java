package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.clients.Terraform;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.Product;

/** Plays incidents with Terraform. After one {@code undo}, its plan and the applications judge. */
@Tag("both-products-weekly")
@Tag("vault")
final class TerraformIT {
  private static final boolean HAS_AUDIT_DEVICE = Product.chosen() == Product.VAULT;
  private static final String PAY = "module.team[\"pay\"]";

  @AutoClose private static PostgresServer database;
  @AutoClose private static OperatedCluster vault;
  @AutoClose private static Terraform terraform;

  private List<Team> teams = List.of();
  private String oldState = "";
  private String before = "";

  @BeforeAll
  static void apply() {
    database = PostgresServer.start();
    database.query("CREATE ROLE pay LOGIN; CREATE ROLE shop LOGIN");
    vault = new OperatedCluster(1);
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("TF_VAR_database_url", database.connectionUrl());
    variables.put("TF_VAR_database_password", PostgresServer.PASSWORD);
    variables.put("TF_VAR_has_audit_device", Boolean.toString(HAS_AUDIT_DEVICE));
    terraform = new Terraform(variables);
    terraform.apply();
  }

  @BeforeEach
  void work() {
    teams = List.of(new Team(vault, "pay"), new Team(vault, "shop"));
    oldState = terraform.state();
    before = vault.snapshot();
  }

  @Test
  void everythingIsDestroyed() throws GeneralSecurityException {
    terraform.apply("-destroy");

    if (HAS_AUDIT_DEVICE) {
      assertThat(undo(3).skipped(Category.FAILED))
          .singleElement()
          .asString()
          .startsWith("sys/audit/file");
      assertThat(terraform.plannedChanges()).containsExactly("vault_audit.file[0] will be created");
      terraform.apply("-target=vault_audit.file");
    } else {
      undo(0);
    }

    assertAllIsAsBefore();
  }

  @Test
  @Tag("openbao-only")
  void moduleIsDestroyedAndAppliedAgain() throws GeneralSecurityException {
    terraform.apply("-var=teams=[\"shop\"]");
    terraform.apply();

    JsonPlan plan = undo(0);

    for (String mount : List.of("pay-kv", "pay-pki")) {
      assertThat(plan.notes(mount + "/"))
          .contains(SideEffect.MOVES_MOUNT_ASIDE.noteAbout(new FullPath(mount + "-replaced/")));
    }
    assertAllIsAsBefore();
    teams.forEach(Team::assertEarlierTokenWorks);
  }

  @Test
  @Tag("openbao-only")
  void twoGroupsAreReplaced() throws GeneralSecurityException {
    terraform.apply(
        "-replace=" + PAY + ".vault_identity_group.team",
        "-replace=" + PAY + ".vault_identity_group.people");

    undo(0);

    assertAllIsAsBefore();
    teams.forEach(Team::assertEarlierTokenWorks);
  }

  @Test
  @Tag("openbao-only")
  void wrongVariablesAreApplied() throws GeneralSecurityException {
    terraform.apply(
        "-var=token_ttl=600", "-var=domain=staging.test", "-var=capabilities=[\"deny\"]");

    undo(0);

    assertAllIsAsBefore();
    teams.forEach(Team::assertEarlierTokenWorks);
  }

  /** Takes the steps of docs/recover/undo.md. */
  private JsonPlan undo(int exitCode) {
    Result result = vault.undo(before, vault.snapshot(), "--json");
    terraform.putBack(oldState);

    return JsonPlan.of(result, exitCode);
  }

  private void assertAllIsAsBefore() throws GeneralSecurityException {
    assertThat(terraform.plannedChanges()).as(terraform::lastOutput).isEmpty();
    assertThat(terraform.lastOutput()).contains("No changes.");
    for (Team team : teams) {
      team.assertAllWorks(database);
    }
  }
}
