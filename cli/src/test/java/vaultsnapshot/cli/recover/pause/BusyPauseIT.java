package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.clients.VaultAgent;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.DynamicUsers;
import vaultsnapshot.support.servers.vault.ExpiringTokens;

/** An AppRole is recovered in a cluster in which tokens expire all the time. */
@Tag("both-products-weekly")
final class BusyPauseIT {
  private static final String ROLE = "auth/approle/role/lost";

  private static final ExpiringTokens TOKENS = new ExpiringTokens(2);

  private static OperatedCluster vault;
  private static PostgresServer database;
  private static String snapshot;

  private final TestCommandLine cli = new TestCommandLine(vault.variables());

  @BeforeAll
  static void start() {
    database = PostgresServer.start();
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv1");
    vault.enable("auth/approle", "approle");
    vault.write(ROLE, "{'token_ttl':'1h'}");
    DynamicUsers.enable(vault.admin(), database);
    snapshot = vault.snapshot();
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(vault).ifPresent(OperatedCluster::close);
    Optional.ofNullable(database).ifPresent(PostgresServer::close);
  }

  @BeforeEach
  void loseTheRole() {
    vault.delete(ROLE);
    TOKENS.continueFor(vault.admin(), Duration.ofMinutes(3));
  }

  @Test
  void roleComesBackAtTheFirstAttemptAndAnAgentGoesOn() {
    BaoSetup setup = new BaoSetup(vault.admin());
    setup.policy("app", "path \"secret/app\" { capabilities = [\"read\"] }");
    vault.write("auth/approle/role/app", "{'token_policies':'app','token_ttl':'1h'}");
    BaoSetup.AppRole role =
        new BaoSetup.AppRole(
            vault.read("auth/approle/role/app/role-id", "role_id"),
            vault.write("auth/approle/role/app/secret-id", "{}").get("secret_id").getAsString());
    // The agent reads a secret again before its ttl is over, so also during the pause.
    vault.write("secret/app", "{'password':'old','ttl':'2s'}");
    String template = "{{ with secret \"secret/app\" }}{{ .Data.password }}{{ end }}";
    try (VaultAgent agent = new VaultAgent(vault.cluster(), role, template)) {
      agent.awaitRendered("old");
      cli.when(
          RestoreStage.SENDING,
          () -> {
            awaitExpiry();
            Waiting.until(
                "a refused request",
                Duration.ofMinutes(1),
                () -> agent.log().contains("conflicting quota definitions"));
          });

      String printed = vault.recover(cli, snapshot, ROLE).assertExitCode(0).output();

      // The autopilot of this Vault is idle.
      assertThat(printed.replace(RestoreStageTexts.NO_DEADLOCK_GUARD_WARNING, ""))
          .containsPattern(
              "can't be renewed during the downtime: \\d+\n  \\d+ issued by auth/token/create\n")
          .contains("Recovered " + ROLE + ".")
          .doesNotContain("Warning", PauseProgress.stageMessage(RestoreStage.RETRYING_PAUSE));
      assertThat(vault.has(ROLE)).isTrue();
      vault.write("secret/app", "{'password':'new','ttl':'2s'}");
      agent.awaitRendered("new");
    }
  }

  @Test
  void planWarnsOfARoleThatRotatesAllTheTime() {
    database.query("CREATE ROLE fixed LOGIN");
    vault.write(
        "database/static-roles/fixed", "{'db_name':'db','username':'fixed','rotation_period':5}");
    try {
      assertThat(
              vault
                  .recover(snapshot, ROLE, "--dry-run", "--allow-lost-writes")
                  .assertExitCode(0)
                  .output())
          .contains("may overwrite the new password", "a rotation may happen during the downtime");
    } finally {
      vault.delete("database/static-roles/fixed");
    }
  }

  /** So little data is sent so fast that the pause could fit between two expiries. */
  private static void awaitExpiry() {
    BaoApi admin = vault.admin();
    JsonElement index = admin.get("sys/leader").body().get("raft_applied_index");
    Waiting.until(
        "an expiry",
        Duration.ofMinutes(1),
        () -> !admin.get("sys/leader").body().get("raft_applied_index").equals(index));
  }
}
