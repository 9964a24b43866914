package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.clients.VaultAgent;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.DynamicUsers;
import vaultsnapshot.support.servers.vault.ExpiringTokens;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/** An AppRole comes back into three nodes in which tokens expire all the time. */
@Tag("both-products")
final class BusyPauseIT {
  private static final String ROLE = "auth/approle/role/lost";

  private static final ExpiringTokens TOKENS = new ExpiringTokens(2);

  private static OperatedCluster vault;
  private static PostgresServer database;
  private static String snapshot;

  private final TestCommandLine cli = new TestCommandLine(vault.variables());

  @BeforeAll
  static void start() {
    Machine.assumeLinux("several loopback addresses");
    database = PostgresServer.start();
    vault = new OperatedCluster(3);
    vault.enable("secret", "kv1");
    vault.enable("auth/approle", "approle");
    vault.enable("auth/userpass", "userpass");
    vault.write("auth/userpass/users/ann", "{'password':'secret'}");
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
      cli.when(RestoreStage.SENDING, BusyPauseIT::awaitExpiry);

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
      assertThat(agent.log()).contains("429");
    }
  }

  @Test
  void writesOfNewClientsStopTheAttemptAndAreNamed() {
    BaoApi admin = vault.admin();
    BaoApi standby = api(vault.cluster().standbys().getFirst());
    cli.when(
        RestoreStage.SENDING,
        () -> {
          standby.fromAddress(2).post("secret/late", Json.of("a", 1));
          admin.fromAddress(3).post("auth/userpass/login/ann", Json.of("password", "secret"));
          admin.fromAddress(4).get(DynamicUsers.PATH);
        });
    cli.when(RestoreStage.RETRYING_PAUSE, () -> Thread.currentThread().interrupt());

    assertThat(vault.recover(cli, snapshot, ROLE).exitCode()).isNotZero();

    assertThat(cli.out())
        .as(cli::err)
        .contains("secret/ (1 request)", "auth/userpass/ (1 request)", "database/ (1 new lease)");
    assertThat(vault.has("secret/late")).isTrue();
    assertThat(vault.has(ROLE)).isFalse();
  }

  @Test
  void planRefusesIfTheTokenCantReadTheCounters() {
    assertThat(
            vault
                .recover(withoutMetrics(), snapshot, ROLE)
                .assertExitCode(ExitCode.FAILED)
                .output())
        .contains(
            "Tokens or leases expire constantly", "'read'", "sys/metrics", "--allow-lost-writes")
        .doesNotContain(PauseProgress.stageMessage(RestoreStage.PAUSING));
  }

  @Test
  void planWarnsOfARoleThatRotatesAllTheTime() {
    database.query("CREATE ROLE fixed LOGIN");
    vault.write(
        "database/static-roles/fixed", "{'db_name':'db','username':'fixed','rotation_period':5}");
    try {
      assertThat(
              vault
                  .recover(withoutMetrics(), snapshot, ROLE, "--dry-run", "--allow-lost-writes")
                  .assertExitCode(0)
                  .output())
          .contains("the recovery will overwrite it", "a rotation may happen during the downtime");
    } finally {
      vault.delete("database/static-roles/fixed");
    }
  }

  @Test
  void noAddressStaysBlockedAfterEndPause() {
    vault.write("sys/quotas/rate-limit/own", "{'path':'secret/','rate':1000}");
    List<BaoApi> clients =
        vault.cluster().nodes().stream().map(node -> api(node).fromAddress(5)).toList();
    TestCommandLine pausing = withoutMetrics();
    pausing.when(
        RestoreStage.SENDING,
        () -> {
          assertThat(vault.read("sys/quotas/rate-limit/own", "block_interval")).isEqualTo("86400");
          awaitStatus(clients, 429);
          TestCommandLine other = new TestCommandLine(vault.variables());
          assertThat(other.run(List.of(), "end-pause", "--yes")).as(other::err).isZero();
          awaitStatus(clients, 404);
          Thread.currentThread().interrupt();
        });
    try {
      vault.recover(pausing, snapshot, ROLE, "--allow-lost-writes");
      assertThat(pausing.err()).contains("Interrupted");
    } finally {
      vault.delete("sys/quotas/rate-limit/own");
    }
  }

  @Test
  void planNoticesAFilterForOneOperation(@TempDir Path folder) {
    try (LocalCluster filtered =
        LocalCluster.builder()
            .configure(node ->
                node.add("telemetry", Json.of("prefix_filter", List.of("-vault.route.create"))))
            .start()) {
      BaoApi admin = filtered.admin();
      admin.post("sys/auth/lost", Json.of("type", "userpass"));
      String older = admin.snapshot(folder.resolve("older.snap")).toString();
      admin.delete("sys/auth/lost");
      admin.post("auth/token/create", Json.of("ttl", "1m", "policies", "default"));
      TestCommandLine other = new TestCommandLine(filtered.variables());
      List<String> keys = filtered.keys().unsealKeys().subList(0, 2);

      assertThat(other.run(keys, "recover", "auth/lost/", "--snapshot", older, "--dry-run"))
          .as(other::err)
          .isZero();

      assertThat(other.out())
          .contains("Warning: Tokens or leases may expire during the downtime", "prefix_filter");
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

  /** One path has the cluster's own limit, and the other has the limit that the pause adds. */
  private static void awaitStatus(List<BaoApi> clients, int status) {
    for (BaoApi client : clients) {
      for (String path : List.of("secret/none", "secret/none", ROLE, ROLE)) {
        client.awaitStatus(path, status);
      }
    }
  }

  private static BaoApi api(LocalNode node) {
    return node.api().withToken(vault.cluster().keys().rootToken());
  }

  private static TestCommandLine withoutMetrics() {
    vault.putPolicy(
        "no-metrics",
        """
        path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }
        path "sys/metrics" { capabilities = ["deny"] }
        """);
    return vault.withToken(
        vault.admin().createToken(Json.of("ttl", "1h", "policies", "no-metrics")));
  }
}
