package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.proxies.EjectingNginx;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** Three nodes with each kind of quota, whose clients have hundreds of addresses. */
@Tag("both-products")
final class PauseGateIT {
  private static final String LIMITS = "sys/quotas/rate-limit";
  private static final String CONFIG = "sys/quotas/config";
  private static final String USER = "auth/userpass/users/ann";
  private static final boolean IS_OPENBAO = Product.chosen() == Product.OPENBAO;

  /** Each is a KV v1 path. The first has only the global quota. */
  private static final List<String> PREFIXES =
      IS_OPENBAO
          ? List.of("plain/", "plain/hot/", "limited/", "team/kv/", "other/kv/")
          : List.of("plain/", "plain/hot/", "limited/");

  @AutoClose private static OperatedCluster vault;
  private static BaoSetup.AppRole role;
  private static String snapshot;
  private static JsonObject config;
  private static List<JsonObject> quotas;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    Machine.assumeLinux("several loopback addresses");
    vault = new OperatedCluster(3);
    vault.enable("plain", "kv1");
    vault.enable("limited", "kv1");
    role = new BaoSetup(vault.admin()).createSnapshotAppRole("backup");
    vault.enable("auth/userpass", "userpass");
    vault.write(
        "auth/approle/role/app",
        "{'role_id':'app','bind_secret_id':false,'token_bound_cidrs':'127.0.0.0/8'}");
    vault.putPolicy(
        "pause", RequiredCapabilities.formatPolicy(RequiredCapabilities.PAUSE.rules(List.of())));
    vault.write("auth/userpass/users/admin", "{'password':'secret','token_policies':'pause'}");
    vault.write(USER, "{'password':'secret'}");

    vault.write(LIMITS + "/all", "{'rate':9000,'block_interval':60}");
    vault.write(LIMITS + "/mount", "{'rate':9000,'path':'limited/','interval':2}");
    vault.write(LIMITS + "/glob", "{'rate':9000,'path':'plain/hot/*'}");
    vault.write(LIMITS + "/role", "{'rate':9000,'path':'auth/approle/','role':'app'}");
    vault.write(LIMITS + "/health", "{'rate':9000,'path':'sys/health'}");
    if (IS_OPENBAO) {
      for (String namespace : List.of("team", "other")) {
        vault.write("sys/namespaces/" + namespace, "{}");
        vault.write(namespace + "/sys/mounts/kv", "{'type':'kv'}");
      }
      vault.write(LIMITS + "/team", "{'rate':9000,'path':'team/','inheritable':true}");
    }
    vault.write(
        CONFIG,
        "{'rate_limit_exempt_paths':['sys/health','plain/hot/'],'absolute_rate_limit_exempt_paths':['limited/']}");
    config = vault.read(CONFIG);
    quotas = readQuotas();
    snapshot = vault.snapshot();
  }

  @BeforeEach
  void deleteUser() {
    vault.admin().post(CONFIG, config);
    vault.delete(USER);
  }

  @AfterEach
  void endAnyPause() {
    endPause(vault.variables());
  }

  @Test
  void noAcknowledgedWriteIsLost() {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    try (NewClients clients = new NewClients(vault.cluster(), PREFIXES)) {
      cli.when(RestoreStage.PAUSING, () -> clients.awaitMore(30));
      // The pause has its snapshot by now, so the restore would erase each of these writes.
      cli.when(RestoreStage.SENDING, () -> clients.awaitMore(200));

      Result result = vault.recover(cli, snapshot, USER, "--parallelism=1").assertExitCode(0);

      clients.awaitMore(20);
      assertThat(clients.stopAndCountLostWrites()).isZero();
      assertThat(result.output())
          .contains("one login at auth/userpass/.")
          .containsOnlyOnce(PauseProgress.stageMessage(RestoreStage.SENDING));
    }
    assertThat(vault.has(USER)).isTrue();
    assertThat(vault.read(CONFIG)).isEqualTo(config);
    assertEveryNodeServesWithItsQuotas();
  }

  /** The proxy refuses the second quota, as a server that prevents the gate would. */
  @Test
  void oneQuotaLosesWrites() {
    try (FaultProxy proxy = proxy()) {
      proxy.fault(
          Integer.MAX_VALUE,
          request -> matches(request, "POST .*-rehearsal-2"),
          _ -> {
            Thread.sleep(300); // Spares the machine thousands of tries.
            return FakeVault.error(400, "quota rule with similar properties exists");
          });
      TestCommandLine cli = new TestCommandLine(through(proxy.address()));

      try (NewClients clients = new NewClients(vault.cluster(), PREFIXES)) {
        cli.when(RestoreStage.SENDING, () -> clients.awaitMore(20));

        assertThat(
                vault
                    .recover(cli, snapshot, USER, "--allow-lost-writes")
                    .assertExitCode(0)
                    .output())
            .contains(
                "the first request from each address passed", "Vault may have accepted writes");

        assertThat(clients.stopAndCountLostWrites()).isPositive();
      }
    }
    assertEveryNodeServesWithItsQuotas();
  }

  /** Each pattern matches the last request that the CLI sends before it is killed. */
  static Stream<Arguments> lastRequests() {
    List<String> steps =
        List.of(
            "POST sys/quotas/config",
            "POST .*-rehearsal-2",
            "POST .*/rate-limit/mount",
            "POST .*-open-quotas",
            "POST .*-login-1",
            "GET sys/vault-snapshot-probe",
            "POST cubbyhole/vault-snapshot",
            "POST sys/storage/raft/snapshot",
            "DELETE .*-open-leader");
    if (System.getProperty("kills", "").equals("all")) {
      return steps.stream()
          .flatMap(step -> Stream.of(Arguments.of(step, false), Arguments.of(step, true)));
    }
    return Stream.of(
        Arguments.of("POST .*/rate-limit/mount", true),
        Arguments.of("GET sys/vault-snapshot-probe", true),
        Arguments.of("POST sys/storage/raft/snapshot", IS_OPENBAO));
  }

  /** {@code -Dkills=all} tries each step. */
  @ParameterizedTest
  @MethodSource("lastRequests")
  void killedPauseIsEndedWithOnlyAPassword(String lastRequest, boolean overwritesConfig)
      throws InterruptedException {
    killAfter(lastRequest);
    if (lastRequest.matches(".*raft/snapshot")) {
      vault.awaitReadable(USER);
    }
    if (overwritesConfig) {
      vault.write(CONFIG, "{'enable_rate_limit_audit_logging':true}");
    }

    Map<String, String> variables = new HashMap<>(vault.variables());
    BaoApi laptop = NewClients.next(vault.admin().withToken(""));
    variables.put(
        "VAULT_TOKEN",
        laptop.post("auth/userpass/login/admin", json("{'password':'secret'}")).token());
    endPause(variables).assertExitCode(0);

    assertEveryNodeServesWithItsQuotas();
    if (!overwritesConfig) {
      assertThat(vault.read(CONFIG)).isEqualTo(config);
    }
  }

  private void killAfter(String lastRequest) throws InterruptedException {
    try (FaultProxy proxy = proxy()) {
      CountDownLatch hasArrived = new CountDownLatch(1);
      MockResponse silence =
          new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE).build();
      proxy.fault(
          1,
          request -> matches(request, lastRequest) && !isEmptyUpload(request),
          request -> {
            proxy.forward(request);
            hasArrived.countDown();
            return silence;
          });
      CommandLineProcess.Running running =
          new CommandLineProcess(folder, through(proxy.address()))
              .start(
                  vault.keys(),
                  "recover",
                  USER,
                  "--snapshot",
                  snapshot,
                  "--confirm=127.0.0.1",
                  "--yes");
      try {
        assertThat(hasArrived.await(2, TimeUnit.MINUTES)).isTrue();
      } finally {
        running.process().destroyForcibly().waitFor();
      }
    }
  }

  private static boolean isEmptyUpload(RecordedRequest request) {
    return matches(request, "POST sys/storage/raft/snapshot") && request.getBodySize() == 0;
  }

  /** A second run would find the policy and the mount recovered, and so couldn't finish them. */
  @Test
  void ctrlCCompletesThePauseAndWritesNothingElse() {
    vault.putPolicy("app", "path \"plain/*\" { capabilities = [\"deny\"] }");
    vault.enable("pay", "kv1");
    vault.write("pay/old", "{'a':'b'}");
    vault.write("plain/later", "{'a':'b'}");
    String token = vault.logInWithPolicy("app");
    String[] incident =
        vault.around(() -> {
          vault.putPolicy("app", "path \"plain/*\" { capabilities = [\"read\"] }");
          vault.delete("plain/later", "sys/mounts/pay");
          vault.enable("pay", "kv1");
          vault.write("pay/new", "{'a':'b'}");
        });
    vault.write(LIMITS + "/pay", "{'rate':9000,'path':'pay/'}");
    List<BaoApi> clients =
        vault.cluster().nodes().stream().map(node -> node.api().withToken(token)).toList();
    clients.forEach(client -> client.awaitStatus("plain/none", 404));

    try {
      Result result =
          vault.undoUntil(
              text -> text.contains(PauseProgress.stageMessage(RestoreStage.APPLYING)),
              incident[0],
              incident[1],
              "--json");

      assertThat(result.err()).contains("Interrupted after writing");
      assertThat(JsonPlan.parse(result.out()).written()).contains("pay/", "sys/policies/acl/app");
      assertThat(vault.has("plain/later")).isFalse();
      assertThat(vault.read(LIMITS + "/pay", "path")).isEqualTo("pay-replaced/");
      // Vault's standbys redirect until they have reconnected to the active node.
      assertThat(clients)
          .map(client -> client.statusOf("plain/none"))
          .contains(Optional.of(403))
          .isSubsetOf(Optional.of(403), Optional.of(307));
    } finally {
      vault.delete(LIMITS + "/pay");
    }
  }

  @Test
  void balancerThatEjectsNodesDoesNotProlongThePause() {
    try (EjectingNginx nginx = new EjectingNginx(vault.cluster())) {
      TestCommandLine cli = new TestCommandLine(through(nginx.address()));

      Result result = vault.recover(cli, snapshot, USER);

      assertThat(vault.admin().through(nginx.address()).statusOf("sys/health"))
          .as("the active node is out")
          .isNotEqualTo(Optional.of(200));
      assertThat(result.assertExitCode(3).output())
          .contains(
              "The pause of client requests has ended",
              "Nothing was changed",
              "may have taken the nodes out")
          .doesNotContain(RestoreStageTexts.describeStage(RestoreStage.WAITING_FOR_NODE));
    }
    assertEveryNodeServesWithItsQuotas();
  }

  /** The gateway passes the search for a node, and then fails, as nginx does while it retries. */
  @Test
  void endPauseGoesAroundAFailingGateway() throws Exception {
    vault.leavePause();
    try (FaultProxy gateway = proxy()) {
      gateway.fault(
          Integer.MAX_VALUE,
          request -> matches(request, "(POST|DELETE) .*"),
          _ -> new MockResponse.Builder().code(502).build());

      endPause(through(gateway.address())).assertExitCode(0);
    }
    assertEveryNodeServesWithItsQuotas();
  }

  @Test
  void snapshotFromAPauseWithoutItsStateShowsNoQuotaOfOurs() throws Exception {
    vault.leavePause();
    vault.write(CONFIG, "{'rate_limit_exempt_paths':['sys/storage/raft/snapshot']}");
    String paused = vault.snapshot();
    endPause(vault.variables()).assertExitCode(0);
    vault.admin().post(CONFIG, config);
    vault.write(LIMITS + "/mount", "{'rate':8000,'path':'limited/'}");

    assertThat(String.join("\n", vault.diff(snapshot, paused))).doesNotContain(LIMITS);
    assertThat(vault.recover(paused, LIMITS + "/", "--overwrite").assertExitCode(3).output())
        .contains("Recover the quotas from another snapshot")
        .doesNotContain("vault-snapshot-p");
    assertThat(vault.undo(paused).assertExitCode(0).output()).doesNotContain(LIMITS);

    vault.write(LIMITS + "/mount", "{'rate':9000,'path':'limited/','interval':2}");
    assertEveryNodeServesWithItsQuotas();
  }

  @Test
  void secondRunNamesThePauseAndABackupOutlastsIt() throws Exception {
    try (BackupFixture backup = new BackupFixture(1, folder)) {
      backup.useAppRole(vault.cluster(), role);
      backup.with("VAULT_ADDR", vault.cluster().vaultAddress());
      vault.leavePause();
      Instant end = Instant.now().plusSeconds(15);
      FutureTask<Receipt> receipt =
          new FutureTask<>(() -> backup.run(BackupFixture.scheduled("2026-11-22T02:00:00Z")));
      Thread.ofPlatform().start(receipt);

      for (Result second : List.of(vault.recover(snapshot, USER), vault.undo(snapshot))) {
        assertThat(second.assertExitCode(3).err()).contains("Another", "end-pause");
      }
      Thread.sleep(Duration.between(Instant.now(), end));
      assertThat(receipt).isNotDone();
      endPause(vault.variables()).assertExitCode(0);

      JsonObject fields = Json.parseObject(receipt.get().toJson()).orElseThrow();
      assertThat(Json.wholeNumber(fields, "attempts")).hasValue(1L);
    }
  }

  private static void assertEveryNodeServesWithItsQuotas() {
    for (LocalNode node : vault.cluster().nodes()) {
      BaoApi api = node.api().withToken(vault.cluster().keys().rootToken());
      // Twice, because the lowest rate would let one request pass.
      for (String prefix : PREFIXES) {
        api.awaitStatus(prefix + "none", 404);
        api.awaitStatus(prefix + "none", 404);
      }
      // A standby follows the active node with a delay.
      Instant deadline = Instant.now().plusSeconds(10);
      Waiting.until(
          "the quotas of " + node.id(),
          Duration.ofMinutes(1),
          () -> readQuotas(api).equals(quotas) || Instant.now().isAfter(deadline));
      assertThat(readQuotas(api)).as(node.id()).isEqualTo(quotas);
    }
  }

  private static List<JsonObject> readQuotas() {
    return readQuotas(vault.admin());
  }

  private static List<JsonObject> readQuotas(BaoApi api) {
    return api.list(LIMITS).stream()
        .sorted()
        .map(name -> api.call("GET", LIMITS + "/" + name, Optional.empty()).dataOrBody())
        .toList();
  }

  private static Result endPause(Map<String, String> variables) {
    return new TestCommandLine(variables).answer(List.of(), "end-pause", "--yes");
  }

  private static FaultProxy proxy() {
    LocalCa ca = vault.cluster().ca();
    return new FaultProxy(
        vault.cluster().leader().address(), ca.sslContext(), ca.sslContext(ca.serverCertificate()));
  }

  private static Map<String, String> through(URI gateway) {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_ADDR", "https://127.0.0.1:" + gateway.getPort());
    return variables;
  }

  private static boolean matches(RecordedRequest request, String pattern) {
    return (request.getMethod() + " " + request.getTarget().substring("/v1/".length()))
        .matches(pattern);
  }
}
