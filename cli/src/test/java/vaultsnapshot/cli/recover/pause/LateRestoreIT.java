package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.proxies.VaultProxy;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A local Vault Proxy with a slow uplink still delivers a restore after its client has left. */
@Tag("both-products-weekly")
final class LateRestoreIT {
  private static final String USER = "auth/userpass/users/ann";
  private static final String ON_CALL = "auth/userpass/users/oncall";
  private static final String WAITING = "Waiting up to 100 s for the upload";
  private static final String ENDED = "The pause of client requests has ended";
  private static final String CANNOT_LIST = "Warning: The CLI couldn't read sys/in-flight-req";

  @AutoClose private static OperatedCluster vault;

  /** Has the manual's policy for a pause. */
  private static String token;

  @AutoClose private final StallingUplink uplink = new StallingUplink(vault.cluster());
  @AutoClose private final VaultProxy proxy = new VaultProxy(vault.cluster(), uplink.address());

  @BeforeAll
  static void start() {
    vault =
        new OperatedCluster(
            LocalCluster.builder()
                .advertising(URI.create("https://127.0.0.1:1"))
                .configureListener(listener -> listener.addProperty("http_read_timeout", "5m"))
                .start());
    vault.enable("auth/userpass", "userpass");
    vault.enable("orders", "kv");
    vault.putPolicy(
        "pause",
        RequiredCapabilities.formatPolicy(
            RequiredCapabilities.PAUSE.rules(List.of("auth/userpass/"))));
    token = vault.admin().createTokenWithPolicy("pause");
  }

  @AfterEach
  void endAnyPause() {
    new TestCommandLine(vault.variables()).run(List.of(), "end-pause", "--yes");
  }

  @Test
  void restoreThatArrivesAfterCtrlCErasesNoWrite() throws Exception {
    vault.write(USER, "{'password':'secret'}");
    String snapshot = vault.snapshot();
    vault.delete(USER);
    String recoverOutput = interruptDuringUpload(snapshot).output();

    TestCommandLine cli = throughProxy(token);
    CompletableFuture<Boolean> isWaitingOrDone = new CompletableFuture<>();
    cli.when(WAITING, () -> isWaitingOrDone.complete(true));
    CompletableFuture<Result> endPause = CompletableFuture.supplyAsync(() -> endPause(cli));
    CompletableFuture.anyOf(isWaitingOrDone, endPause).get();
    boolean wasAcknowledged = tryToWrite("orders/1");
    uplink.resume();
    Result result = endPause.get();
    vault.awaitReadable(USER);

    assertThat(vault.has("orders/1")).as("the write exists").isEqualTo(wasAcknowledged);
    assertThat(result.assertExitCode(0).output()).contains(WAITING).doesNotContain("Warning");
    assertThat(tryToWrite("orders/2")).isTrue();
    assertThat(vault.admin().list("sys/quotas/rate-limit")).isEmpty();
    assertThat(recoverOutput)
        .containsSubsequence("still receiving a snapshot", "may still arrive", "end-pause")
        .doesNotContain("already has the data", ENDED);
  }

  @Test
  void tokenThatTheLateRestoreDropsAsksForANewLogin() throws Exception {
    vault.write(ON_CALL, "{'password':'secret','token_policies':['pause']}");
    vault.write(USER, "{'password':'secret'}");
    String snapshot = vault.snapshot();
    vault.delete(USER);
    interruptDuringUpload(snapshot);
    TestCommandLine cli = throughProxy(logInOnCall());
    cli.when(WAITING, uplink::resume);

    Result dropped = endPause(cli);
    Result rerun = endPause(throughProxy(logInOnCall()));

    assertThat(dropped.assertExitCode(ExitCode.FAILED).output())
        .contains("The restore has probably arrived", "Log in again")
        .doesNotContain("Warning", "has expired");
    rerun.assertExitCode(0);
    assertThat(vault.has(USER)).isTrue();
    assertThat(vault.admin().list("sys/quotas/rate-limit")).isEmpty();
  }

  private static String logInOnCall() {
    return vault.logInForToken("auth/userpass/login/oncall", "{'password':'secret'}");
  }

  private Result interruptDuringUpload(String snapshot) throws Exception {
    TestCommandLine cli = throughProxy(token);
    cli.when(RestoreStage.SENDING, uplink::stallUploads);
    FutureTask<Result> recover = new FutureTask<>(() -> vault.recover(cli, snapshot, USER));
    Thread command = Thread.ofPlatform().start(recover);
    uplink.awaitStalledUpload();
    command.interrupt();
    return recover.get();
  }

  @Test
  void endlessUploadDoesNotLeaveClientsBlocked() throws Exception {
    Path snapshot = Path.of(vault.snapshot());
    vault.leavePause();
    uplink.stallUploads();
    BaoApi uploader = BaoApi.withoutTls(uplink.address()).withToken(token);
    CompletableFuture<?> upload =
        CompletableFuture.runAsync(() -> uploader.restore(snapshot, /* force= */ false));
    Waiting.until(
        "a listed upload",
        Duration.ofMinutes(1),
        () -> vault.admin().get("sys/in-flight-req").body().toString().contains("raft/snapshot"));
    // Each look at this clock takes 10 s.
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    TestCommandLine cli = throughProxy(token).at(() -> now.updateAndGet(t -> t.plusSeconds(10)));

    Result result = endPause(cli);

    assertThat(upload).isNotDone();
    assertThat(result.assertExitCode(0).out()).containsSubsequence(WAITING, ENDED);
    assertThat(result.err()).contains("Warning: The upload hasn't finished within 100 s");
    assertThat(tryToWrite("orders/3")).isTrue();
  }

  @Test
  void deniedListingDoesNotLeaveClientsBlocked() throws Exception {
    vault.putPolicy(
        "quotas",
        "path \"sys/quotas/*\" { capabilities = [\"create\", \"read\", \"update\", \"delete\", \"list\"] }");
    String quotasOnly = vault.admin().createTokenWithPolicy("quotas");
    vault.leavePause();

    Result result = endPause(throughProxy(quotasOnly));

    assertThat(result.assertExitCode(0).output()).contains(CANNOT_LIST, ENDED);
    assertThat(tryToWrite("orders/4")).isTrue();
  }

  /** Without its exemption, the gate refuses the listing, and the proxy keeps retrying it. */
  @Test
  void unansweredListingDoesNotLeaveClientsBlocked() throws Exception {
    vault.leavePause();
    vault.write("sys/quotas/config", "{'rate_limit_exempt_paths':['sys/health']}");
    Instant start = Instant.now();

    Result result = endPause(throughProxy(token));

    assertThat(Duration.between(start, Instant.now()).toSeconds()).isBetween(9L, 30L);
    assertThat(result.assertExitCode(0).output()).contains(CANNOT_LIST, ENDED);
    assertThat(tryToWrite("orders/5")).isTrue();
  }

  private static Result endPause(TestCommandLine cli) {
    return cli.answer(List.of(), "end-pause", "--yes");
  }

  private static boolean tryToWrite(String path) {
    return vault.admin().call("POST", path, Optional.of(json("{'paid':true}"))).status() == 204;
  }

  private TestCommandLine throughProxy(String vaultToken) {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_ADDR", proxy.address().toString());
    variables.put("VAULT_TOKEN", vaultToken);
    return new TestCommandLine(variables);
  }
}
