package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.support.clients.WritingClient;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** Brings an auth method back to a single node, while something goes wrong. */
final class RecoverWholeIT {

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster cluster;
  private static BaoApi api;
  private static Path snapshot;
  private static JsonObject quotaConfig;
  private static JsonObject ownLimit;

  private TestCommandLine cli = new TestCommandLine(variables(Map.of()));

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(1);
    api = cluster.admin();
    cluster.ca().writePem(folder.resolve("ca.pem"));
    KvEngines.mount(api, "busy", "1");
    api.post(
        "sys/quotas/rate-limit/busy", json("{'path': 'busy/', 'rate': 5000, 'block_interval': 2}"));
    api.post("sys/auth/userpass", json("{'type': 'userpass'}"));
    api.post("sys/auth/jwt", json("{'type': 'jwt'}"));
    api.post("busy/lost", json("{'a': 1}"));
    api.post("auth/userpass/users/ann", json("{'password': 'secret'}"));
    api.post("auth/userpass/users/bob", json("{'password': 'secret'}"));
    snapshot = api.snapshot(folder.resolve("older.snap"));
    api.delete("busy/lost");
    api.post("sys/rotate");
    api.post(
        "sys/quotas/config",
        json(
            "{'rate_limit_exempt_paths': ['sys/health', 'busy/'], 'enable_rate_limit_response_headers': true}"));
    quotaConfig = api.get("sys/quotas/config").data();
    ownLimit = api.get("sys/quotas/rate-limit/busy").data();
  }

  @BeforeEach
  void loseTheAuthMethod() {
    api.delete("sys/auth/userpass");
  }

  @AfterEach
  void pauseHasEnded() {
    assertBackupExists(cli.out() + cli.err());
    assertOwnLimits();
  }

  private static void assertBackupExists(String printed) {
    PrintedCommand.backupIn(printed).ifPresent(backup -> assertThat(Path.of(backup)).exists());
  }

  private static void assertOwnLimits() {
    assertThat(api.list("sys/quotas/rate-limit")).containsExactly("busy");
    assertThat(api.get("sys/quotas/rate-limit/busy").data()).isEqualTo(ownLimit);
    assertThat(api.get("sys/quotas/config").data()).isEqualTo(quotaConfig);
  }

  @Test
  @Tag("both-products")
  void writeJustBeforeThePauseIsKeptAndTheBackupHasNoPause() {
    cli.when(RestoreStage.PAUSING, () -> api.post("busy/late", json("{'a': 1}")));

    assertThat(recover()).as(cli::err).isZero();

    assertThat(cli.out()).containsSubsequence("+ auth/userpass/", "Recovered auth/userpass/.");
    assertThat(annCanLogIn()).isTrue();
    assertThat(api.list("busy")).contains("late");
    assertOwnLimits();

    api.restore(Path.of(PrintedCommand.backupIn(cli.out()).orElseThrow()), false);
    api.awaitStatus("auth/userpass/users/ann", 404);
    assertThat(api.list("busy")).contains("late");
  }

  @Test
  void interruptionEndsThePause() {
    cli.when(RestoreStage.SENDING, () -> Thread.currentThread().interrupt());

    assertThat(recover()).isNotZero();

    assertThat(cli.err()).contains("Nothing was changed", "Interrupted");
    assertThat(annCanLogIn()).isFalse();
  }

  /** The pause is stored, so it outlasts a restart. */
  @Test
  void pauseEndsWhenTheConnectionIsBack() {
    LocalNode node = cluster.leader();
    cli.when(RestoreStage.SENDING, node::kill);
    cli.when(
        RestoreStage.WAITING_FOR_NODE,
        () -> {
          if (!node.isRunning()) {
            cluster.startNode(node);
          }
        });

    assertThat(recover()).isEqualTo(ExitCode.FAILED);

    assertThat(cli.out())
        .containsPattern("Downtime: about \\d+ s")
        .containsPattern("The pause of client requests has ended\\. It lasted \\d+ s\\.");
  }

  /** Vault writes this setting after it has asked the slow provider. */
  @Test
  @Tag("both-products")
  void slowWriteIsKept() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    HttpServer provider =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    String address = "http://127.0.0.1:" + provider.getAddress().getPort();
    provider.createContext(
        "/",
        exchange -> {
          asked.countDown();
          LockSupport.parkNanos(Duration.ofSeconds(5).toNanos());
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write(Json.of("issuer", address).toString().getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    provider.start();
    FutureTask<BaoAnswer> write =
        new FutureTask<>(() -> api.post("auth/jwt/config", Json.of("oidc_discovery_url", address)));
    cli.when(
        RestoreStage.PAUSING,
        () -> {
          Thread.ofPlatform().start(write);
          Waiting.until("the slow request", Duration.ofMinutes(1), () -> asked.getCount() == 0);
        });
    try {
      assertThat(recover()).as(cli::err).isZero();
    } finally {
      provider.stop(0);
    }
    assertThat(write.get().isSuccess()).isTrue();
    assertThat(api.get("auth/jwt/config").text("oidc_discovery_url")).isEqualTo(address);
    assertThat(cli.out()).contains("POST auth/jwt/config");
  }

  @Test
  @Tag("both-products")
  void openMonitorIsNamedBeforeThePause() throws Exception {
    try (InputStream monitor = api.open("sys/monitor")) {
      cli.when("GET sys/monitor", () -> Thread.currentThread().interrupt());
      assertThat(recover()).isNotZero();
      assertThat(monitor).isNotNull();
    }
    assertThat(cli.out()).contains("Client requests were not paused.");
  }

  /** The command is killed in the pause. A backup is taken, and a colleague ends the pause. */
  @Nested
  @Tag("both-products")
  final class KilledCommand {
    private static TestCommandLine colleague;
    private static String paused;
    private static List<Optional<Integer>> exemptStatuses;
    private static List<Result> refusals;
    private static Result declined;
    private static Optional<Integer> statusAfterNo;
    private static Result ended;

    @BeforeAll
    static void killAndEndThePause() throws InterruptedException {
      api.delete("sys/auth/userpass");
      new BaoSetup(api).policy("admin", BaoSetup.ADMIN_HCL);
      String token = api.createTokenWithPolicy("admin");
      colleague = new TestCommandLine(variables(Map.of("VAULT_TOKEN", token)));
      killBeforeTheUploadArrives();
      api.awaitStatus("sys/mounts", 500);
      paused = api.snapshot(folder.resolve("paused.snap")).toString();

      // 'vault login' needs the first path.
      exemptStatuses =
          Stream.of("auth/token/lookup-self", "sys/in-flight-req")
              .map(api.withToken(token)::statusOf)
              .toList();
      refusals = List.of(run(keys(), arguments()), run(keys(), "restore", paused));
      declined = run(List.of("no"), "end-pause");
      statusAfterNo = api.statusOf("sys/mounts");
      ended = run(List.of(), "end-pause", "--yes");
      ended.assertExitCode(0);
      assertOwnLimits();
    }

    /**
     * A proxy holds back the upload, because a fast machine sends it before a poll sees the pause.
     */
    private static void killBeforeTheUploadArrives() throws InterruptedException {
      LocalCa ca = cluster.ca();
      try (FaultProxy proxy =
          new FaultProxy(
              cluster.leader().address(), ca.sslContext(), ca.sslContext(ca.serverCertificate()))) {
        AtomicInteger uploadsLeft =
            proxy.fault(
                1,
                request ->
                    request.getMethod().equals("POST")
                        && request.getTarget().endsWith("/raft/snapshot"),
                _ ->
                    new MockResponse.Builder()
                        .onResponseStart(SocketEffect.Stall.INSTANCE)
                        .build());
        String address = "https://127.0.0.1:" + proxy.address().getPort();
        CommandLineProcess.Running running =
            new CommandLineProcess(folder, variables(Map.of("VAULT_ADDR", address)))
                .start(keys(), arguments());
        try {
          Waiting.until("the upload", Duration.ofMinutes(2), () -> uploadsLeft.get() == 0);
        } finally {
          running.process().destroyForcibly().waitFor();
        }
      }
    }

    private static Result run(List<String> answers, String... arguments) {
      return colleague.answer(answers, arguments);
    }

    private static String[] restore() {
      return new String[] {"restore", paused, "--no-backup", "--confirm", "127.0.0.1"};
    }

    @Test
    void colleagueCanLogInAndSeeRunningRequests() {
      assertThat(exemptStatuses).containsOnly(Optional.of(200));
    }

    @Test
    void recoverAndRestoreNameThePause() {
      for (Result refusal : refusals) {
        refusal.assertExitCode(ExitCode.FAILED);
        assertThat(refusal.err()).contains("(token 'root') at 20", "vault-snapshot end-pause");
      }
    }

    @Test
    void noKeepsThePause() {
      declined.assertExitCode(ExitCode.FAILED);
      assertThat(statusAfterNo).hasValue(500);
    }

    @Test
    void endOfThePauseSaysWhatToCheck() {
      assertThat(ended.out()).contains("whether the data was recovered");
      assertThat(ended.out().contains("standby")).isEqualTo(Product.chosen() == Product.OPENBAO);
    }

    @Test
    void diffIgnoresThePauseInTheBackup() {
      assertThat(run(keys(), "diff", paused).assertExitCode(0).output())
          .contains("Rate limit quotas aren't compared")
          .doesNotContain("sys/quotas");
    }

    @Test
    void openServesTheBackup() {
      Path server = Product.chosen().program();
      String read = "%s read auth/token/lookup-self && %<s secrets list".formatted(server);

      Result result =
          CommandLineProcess.withServer(server, folder, variables(Map.of()))
              .answer(keys(), "open", paused, "--", "sh", "-c", read);

      assertThat(result.assertExitCode(0).out()).contains("busy/");
    }

    @Test
    void restoreEndsThePauseInTheBackup() {
      run(List.of(), restore()).assertExitCode(0);

      assertThat(colleague.out()).contains("The CLI has reset those quotas");
    }

    @Test
    void restoreWithATokenThatTheBackupLacksNamesEndPause() {
      TestCommandLine lockedOut =
          new TestCommandLine(variables(Map.of("VAULT_TOKEN", api.createTokenWithPolicy("admin"))));

      assertThat(lockedOut.run(List.of(), restore())).isEqualTo(ExitCode.FAILED);

      assertThat(lockedOut.out())
          .containsSubsequence("no other login works", "Restoring", "vault-snapshot end-pause");
      run(List.of("yes"), "end-pause").assertExitCode(0);
    }

    @Test
    void openedBackupHasNoPause(@TempDir Path programs) throws IOException {
      Path program =
          Files.createSymbolicLink(
              programs.resolve(Product.chosen().program().getFileName()),
              Product.chosen().program());
      TestCommandLine opener =
          new TestCommandLine(Map.of("PATH", programs + ":" + System.getenv("PATH")));
      String twice = "for i in 1 2; do \"$0\" secrets list >/dev/null || exit; done";

      assertThat(opener.run(keys(), "open", paused, "--", "sh", "-c", twice, program.toString()))
          .as(opener::err)
          .isZero();
    }
  }

  @Test
  void noStopsEverything() {
    List<String> answers = Stream.concat(keys().stream(), Stream.of("no")).toList();
    assertThat(cli.run(answers, arguments("busy/lost"))).isEqualTo(ExitCode.FAILED);
    assertThat(cli.out())
        .containsSubsequence("+ auth/userpass/", "+ busy/lost", "[y/N]", "Nothing was changed.");
    assertThat(annCanLogIn()).isFalse();
  }

  @Test
  void refusedHostNameWritesNoItemEither() {
    List<String> answers = Stream.concat(keys().stream(), Stream.of("yes")).toList();
    String[] command = {
      "recover", "busy/lost", "auth/userpass/", "--snapshot", snapshot.toString()
    };

    assertThat(cli.run(answers, command)).isEqualTo(ExitCode.USAGE);

    assertThat(api.statusOf("busy/lost")).hasValue(404);
    assertThat(annCanLogIn()).isFalse();
  }

  @Test
  void dryRunWritesNothing() {
    assertThat(recover("busy/lost", "--dry-run", "--json")).as(cli::err).isZero();
    JsonPlan plan = JsonPlan.parse(cli.out());
    assertThat(plan.changes()).containsOnlyKeys("busy/lost", "auth/userpass/");
    assertThat(plan.notes("auth/userpass/")).contains(SideEffect.WHOLE_MOUNT.note("userpass"));
    assertThat(cli.err()).contains(CommandContext.DRY_RUN_MESSAGE);

    assertThat(api.statusOf("busy/lost")).hasValue(404);
    assertThat(annCanLogIn()).isFalse();
  }

  @Test
  void pauseStopsIfTheTokenCantSeeRunningRequests() {
    assertThat(recover("--dry-run")).as(cli::err).isZero();
    assertThat(cli.out()).doesNotContain("Warning");

    new BaoSetup(api)
        .policy(
            "blind",
            BaoSetup.ADMIN_HCL + "\npath \"sys/in-flight-req\" { capabilities = [\"deny\"] }");
    cli = new TestCommandLine(variables(Map.of("VAULT_TOKEN", api.createTokenWithPolicy("blind"))));

    assertThat(recover()).as(cli::err).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains("path \"sys/in-flight-req\"", "--allow-lost-writes");
    assertThat(annCanLogIn()).isFalse();

    assertThat(recover("--allow-lost-writes")).as(cli::err).isZero();
    assertThat(cli.out()).contains("Warning: The recovery could overwrite a client write");
    assertThat(annCanLogIn()).isTrue();
  }

  /** Today's keys decrypt the other entries, and anybody can compute the plain checksums. */
  @Test
  void archiveWithoutOneOfItsUsersIsRefused() throws IOException {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    byte[] sealedSums;
    try (EntryReader reader = new EntryReader(Files.newInputStream(snapshot))) {
      while (reader.nextWithPrefix("")) {
        if (!reader.key().endsWith("/user/bob")) {
          state.writeBytes(
              SyntheticSnapshot.entry(
                  reader.key().getBytes(StandardCharsets.UTF_8), reader.value()));
        }
      }
      reader.cursor().readSums();
      sealedSums = reader.cursor().readSealedSums();
    }
    byte[] archive = new ArchiveBuilder().state(state.toByteArray()).sealed(sealedSums).build();
    String changed = Files.write(folder.resolve("changed.snap"), archive).toString();

    int exitCode =
        cli.run(
            keys(),
            "recover",
            "--whole",
            "auth/userpass/",
            "--snapshot",
            changed,
            "--confirm",
            "127.0.0.1");

    assertThat(exitCode).isNotZero();
    assertThat(cli.err())
        .containsPattern("changed after the cluster wrote it|someone has modified the snapshot");
    assertThat(annCanLogIn()).isFalse();
  }

  @Test
  void answerYesIsNotEnough() {
    List<String> answers = Stream.concat(keys().stream(), Stream.of("yes")).toList();

    assertThat(
            cli.run(
                answers, "recover", "auth/userpass", "--snapshot", snapshot.toString(), "--json"))
        .isEqualTo(ExitCode.USAGE);

    JsonPlan plan = JsonPlan.parse(cli.out());
    assertThat(plan.notices()).contains(PlanNotice.WHOLE_MOUNTS.note());
    assertThat(plan.flagged("pause")).containsExactly("auth/userpass/");
    assertThat(cli.err())
        .contains("--confirm")
        .doesNotContain(PauseProgress.stageMessage(RestoreStage.PAUSING));
  }

  @Test
  void optionYesIsNotEnough() {
    assertThat(
            cli.run(keys(), "recover", "auth/userpass", "--snapshot", snapshot.toString(), "--yes"))
        .isEqualTo(ExitCode.USAGE);
  }

  @ParameterizedTest
  @CsvSource({"1h, sys/quotas/rate-limit/vault-snapshot-pause", "5m, expires too soon"})
  void tokenThatCouldNotEndThePauseIsRefused(String life, String message) {
    JsonObject policy = new JsonObject();
    policy.addProperty(
        "policy",
        "path \"*\" { capabilities = [\"create\", \"read\", \"update\", \"list\", \"sudo\"] }");
    api.post("sys/policies/acl/no-delete", policy);
    JsonObject token =
        api.post("auth/token/create", json("{'policies': ['no-delete'], 'ttl': '%s'}", life))
            .auth();
    cli =
        new TestCommandLine(
            variables(Map.of("VAULT_TOKEN", token.get("client_token").getAsString())));

    assertThat(recover()).isEqualTo(ExitCode.FAILED);

    assertThat(cli.err()).contains(message);
    // Otherwise, it expires too soon in the pause of another test.
    api.post("auth/token/revoke", Json.of("token", token.get("client_token")));
  }

  @Test
  void emptyMethodInTheNewestSnapshotLeadsToAnOlderOne() throws IOException {
    api.post("sys/auth/userpass", json("{'type': 'userpass', 'local': true}"));
    Map<String, String> bucket = Buckets.newBucket("prod");
    Buckets.put(bucket, "prod/20261101T000000Z.snap", snapshot);
    Buckets.put(bucket, "prod/20261102T000000Z.snap", api.snapshot(folder.resolve("empty.snap")));
    List<String> answers = Stream.concat(keys().stream(), Stream.of("yes")).toList();

    try (WritingClient client = new WritingClient(cluster, "busy/client/")) {
      Result result =
          new CommandRunner(variables(bucket))
              .answer(answers, "recover", "auth/userpass/", "--confirm", "127.0.0.1");

      assertBackupExists(result.out());

      result.assertExitCode(0);
      assertThat(result.err()).contains("auth/userpass/ is empty in this snapshot.");
      client.assertNothingIsLost(api);
    }
    assertThat(annCanLogIn()).isTrue();
    assertThat(recover("--json")).as(cli::err).isZero();
    assertThat(JsonPlan.parse(cli.out()).unchanged()).isEqualTo(3);
    assertThat(cli.err()).contains("Nothing was changed.");
  }

  @Test
  void wholeDoesNotReplaceAMethodWithData() {
    api.post("sys/auth/userpass", json("{'type': 'userpass'}"));
    api.post("auth/userpass/users/ann", json("{'password': 'secret'}"));
    String current = api.snapshot(folder.resolve("present.snap")).toString();

    assertThat(
            cli.run(
                keys(),
                "recover",
                "--whole",
                "auth/userpass/",
                "--snapshot",
                current,
                "--confirm",
                "127.0.0.1"))
        .isEqualTo(ExitCode.SUCCESS);

    assertThat(cli.out()).contains("auth/userpass/ is already mounted", "Nothing was changed");
  }

  /** The older snapshot is asked only for the secret, although --whole needs an engine's path. */
  @Test
  void wholeEngineAndASecretOfAnOlderSnapshotComeBack() throws IOException {
    api.post("busy/earlier", Json.of("value", "old"));
    Map<String, String> bucket = Buckets.newBucket("prod");
    Buckets.put(bucket, "prod/20261101T000000Z.snap", api.snapshot(folder.resolve("earlier.snap")));
    Buckets.put(bucket, "prod/20261102T000000Z.snap", snapshot);
    api.delete("busy/earlier");
    List<String> answers = Stream.concat(keys().stream(), Stream.of("yes")).toList();

    Result result =
        new CommandRunner(variables(bucket))
            .answer(
                answers,
                "recover",
                "auth/userpass/",
                "busy/earlier",
                "--whole",
                "--yes",
                "--confirm",
                "127.0.0.1");

    assertBackupExists(result.out());

    result.assertExitCode(0);
    assertThat(annCanLogIn()).isTrue();
    assertThat(api.get("busy/earlier").data()).isEqualTo(Json.of("value", "old"));
  }

  private static boolean annCanLogIn() {
    return api.call("POST", "auth/userpass/login/ann", Optional.of(json("{'password': 'secret'}")))
        .isSuccess();
  }

  private int recover(String... options) {
    return cli.run(keys(), arguments(options));
  }

  private static String[] arguments(String... options) {
    return Stream.concat(
            Stream.of(
                "recover",
                "auth/userpass/",
                "--snapshot",
                snapshot.toString(),
                "--confirm",
                "127.0.0.1"),
            Stream.of(options))
        .toArray(String[]::new);
  }

  private static List<String> keys() {
    return cluster.keys().quorum();
  }

  private static Map<String, String> variables(Map<String, String> others) {
    return cluster.variables(others);
  }
}
