package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.production.ProductionCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.support.servers.proxies.Relay;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalNode;

/** Faults behind a TCP round-robin balancer, where each new connection leads to another node. */
final class BalancedPauseIT {
  @AutoClose private static ProductionCluster production;
  @AutoClose private static OperatedCluster operator;

  private final TestCommandLine cli = new TestCommandLine(production.variables());
  private final String role = "auth/approle/role/" + UUID.randomUUID();
  private String snapshot;

  @BeforeAll
  static void start() throws IOException {
    production = new ProductionCluster(HaProxy.Mode.TCP_ROUND_ROBIN, Duration.ZERO, _ -> {});
    operator = new OperatedCluster(production.cluster());
  }

  @BeforeEach
  void loseRole(@TempDir Path folder) {
    production.admin().post(role);
    snapshot = production.admin().snapshot(folder.resolve("before.snap")).toString();
    production.admin().delete(role);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowWriteIsNotErased(boolean reconnects) throws Exception {
    String mount = "auth/jwt-" + reconnects;
    production.admin().post("sys/" + mount, Json.of("type", "jwt"));
    BaoApi client = production.admin();
    CompletableFuture<Boolean> isRunning = new CompletableFuture<>();
    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    try (FakeVault issuer = FakeVault.startWithoutTls()) {
      issuer.answer(
          "/.well-known/openid-configuration",
          _ -> {
            isRunning.complete(true);
            mayEnd.completeOnTimeout(true, 30, TimeUnit.SECONDS).join();
            return FakeVault.json(200, Json.of("issuer", issuer.address().toString()).toString());
          });
      FutureTask<BaoAnswer> write =
          new FutureTask<>(() ->
              client.post(
                  mount + "/config", Json.of("oidc_discovery_url", issuer.address().toString())));
      once(
          RestoreStage.PAUSING,
          () -> {
            Thread.ofPlatform().start(write);
            isRunning.orTimeout(1, TimeUnit.MINUTES).join();
            if (reconnects) {
              production.link().drop();
              // The HTTP client only checks connections that have been idle for a while.
              Instant idle = Instant.now().plusSeconds(1);
              Waiting.until(
                  "idle connections", Duration.ofMinutes(1), () -> Instant.now().isAfter(idle));
            }
          });
      cli.when("in-flight requests to finish", () -> mayEnd.complete(true));
      once(RestoreStage.APPLYING, () -> mayEnd.complete(true));

      operator.recover(cli, snapshot, role).assertExitCode(0);

      assertThat(write.get().isSuccess()).isTrue();
    }
    assertThat(production.admin().statusOf(mount + "/config")).contains(200);
    assertThat(production.admin().statusOf(role)).contains(200);
  }

  @Test
  void rateLimitedRestoreReachesTheActiveNode() {
    production
        .admin()
        .post(
            "sys/quotas/rate-limit/uploads",
            Json.of("path", "sys/storage/raft/snapshot", "rate", 1, "interval", "5s"));
    once(
        RestoreStage.SENDING,
        () -> production.admin().withToken("").statusOf("sys/storage/raft/snapshot"));

    Result result = operator.run(cli, List.of(), "restore", snapshot, "--confirm=127.0.0.1");

    // OpenBao's standbys don't notice that the restore has removed the quota.
    production.admin().delete("sys/quotas/rate-limit/uploads");
    assertThat(result.assertExitCode(0).output()).contains("rate limit quota is slowing");
    assertThat(production.admin().statusOf(role)).contains(200);
    assertThat(production.cluster().nodes()).noneMatch(LocalNode::isSealed);
  }

  @Test
  void sealedStandbyInRotationStopsNothing() {
    LocalNode standby = production.cluster().standbys().getFirst();
    standby.kill();
    standby.start();
    // Unlike HAProxy, this relay has no health check.
    try (Relay balancer =
        Relay.balancing(List.of(standby.address(), production.cluster().leader().address()))) {
      Map<String, String> variables = production.variables();
      variables.put("VAULT_ADDR", balancer.address().toString());
      for (int i = 0; i < 10; i++) {
        production.admin().post("secret/data/many/" + i, Json.of("data", Json.of("a", "b")));
      }
      String before = production.admin().snapshot(operator.file("many.snap")).toString();
      production
          .admin()
          .list("secret/metadata/many")
          .forEach(name -> production.admin().delete("secret/metadata/many/" + name));

      assertThat(operator.undo(new TestCommandLine(variables), before).assertExitCode(0).output())
          .contains("vault-cluster-");
      assertThat(production.admin().list("secret/metadata/many")).hasSize(10);
    } finally {
      standby.unseal(production.cluster().keys());
      standby.awaitUnsealed();
    }
  }

  @Nested
  final class AfterAnElection {
    @Test
    void nothingIsRestoredEvenIfWritesMayBeLost() {
      LocalNode first = production.cluster().leader();
      once(
          RestoreStage.SENDING,
          () -> {
            // The gate would refuse the request to step down.
            production
                .admin()
                .post("sys/quotas/rate-limit/step", Json.of("path", "sys/step-down", "rate", 9));
            production.admin().post("sys/step-down");
            Waiting.until(
                "another leader",
                Duration.ofMinutes(1),
                () -> production.cluster().leader() != first);
            production.admin().delete("sys/quotas/rate-limit/step");
          });

      Result result = operator.recover(cli, snapshot, role, "--allow-lost-writes");

      assertThat(result.assertExitCode(3).output()).contains("no longer the leader");
      assertThat(production.admin().statusOf(role)).contains(404);
      assertThat(production.admin().list("sys/quotas/rate-limit")).isEmpty();
      assertThat(production.cluster().nodes()).noneMatch(LocalNode::isSealed);
    }
  }

  private void once(RestoreStage stage, Runnable action) {
    AtomicBoolean hasRun = new AtomicBoolean();
    cli.when(
        stage,
        () -> {
          if (!hasRun.getAndSet(true)) {
            action.run();
          }
        });
  }
}
