package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** Colleagues write quotas during a pause, and after its command was killed. */
@Tag("both-products-weekly")
final class PauseWayOutIT {
  private static final String LIMITS = "sys/quotas/rate-limit";
  private static final String CONFIG = "sys/quotas/config";
  private static final String USER = "auth/userpass/users/ann";

  private static final String LOWEST_RATE =
      "{'rate':0.0001,'interval':86400,'block_interval':86400}";

  @AutoClose private static OperatedCluster vault;
  private static String snapshot;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/userpass", "userpass");
    vault.write(USER, "{'password':'secret'}");
    snapshot = vault.snapshot();
  }

  @BeforeEach
  void deleteLimitsAndUser() {
    vault.admin().list(LIMITS).forEach(name -> vault.delete(LIMITS + "/" + name));
    vault.write(CONFIG, "{'rate_limit_exempt_paths':['sys/health']}");
    vault.delete(USER);
  }

  private static void clearExemptPaths() {
    vault.write(CONFIG, "{'enable_rate_limit_audit_logging':true}");
  }

  private static boolean isPaused(BaoApi api, String path) {
    api.statusOf(path);
    return Set.of(429, 500).contains(api.statusOf(path).orElseThrow());
  }

  private static Result endPause() {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    return cli.answer(List.of(), "end-pause", "--yes");
  }

  @Test
  void otherCommandsDontWaitForAPauseAsForARateLimit() throws Exception {
    vault.leavePause();
    TestCommandLine cli = new TestCommandLine(vault.variables());

    cli.run(List.of(), "raft", "peers");

    assertThat(endPause().exitCode()).isZero();
    assertThat(cli.err()).contains("end-pause").doesNotContain("slowing this command down");
  }

  @Test
  void pauseEndsWithoutExemptPathsAndAfterARestart() throws Exception {
    vault.write(LIMITS + "/all", "{'rate':5000}");
    vault.write(LIMITS + "/probes", "{'rate':700,'path':'sys/health'}");
    vault.leavePause();
    clearExemptPaths();
    LocalNode node = vault.cluster().leader();
    vault.cluster().restart(node);
    assertThat(isPaused(vault.admin(), "sys/mounts")).isTrue();

    assertThat(endPause().assertExitCode(0).output())
        .containsSubsequence(
            "vault-snapshot-pause*: delete",
            "The pause of client requests has ended",
            "recover sys/quotas/");

    assertThat(isPaused(vault.admin(), "sys/mounts")).isFalse();
    assertThat(vault.admin().list(LIMITS)).containsExactlyInAnyOrder("all", "probes");
    assertThat(vault.read(LIMITS + "/all", "path")).isEmpty();
    assertThat(vault.read(LIMITS + "/probes", "path")).isEqualTo("sys/health");
    assertThat(endPause().assertExitCode(0).output()).contains("is not paused");
  }

  /** Version 0.17 lowered the user's quotas, so their rates are lost with its stored state. */
  @Test
  void loweredQuotaWithoutItsStateIsLiftedAndCanBeRecovered() {
    vault.write(LIMITS + "/all", "{'rate':5000}");
    String before = vault.snapshot();
    vault.write(LIMITS + "/vault-snapshot-pause-quotas", "{'rate':1000001,'path':'sys/quotas/*'}");
    for (String path : List.of("health", "leader", "seal-status")) {
      vault.write(
          LIMITS + "/vault-snapshot-pause-" + path, "{'rate':1000001,'path':'sys/%s'}", path);
    }
    vault.write(LIMITS + "/all", LOWEST_RATE);

    assertThat(endPause().assertExitCode(3).output())
        .containsSubsequence(
            "The pause of client requests has ended", LIMITS + "/all", "recover sys/quotas/");

    assertThat(vault.admin().list(LIMITS)).containsExactly("all");
    vault.recover(before, "sys/quotas/", "--overwrite").assertExitCode(0);
    assertThat(vault.read(LIMITS + "/all", "rate")).isEqualTo("5000");
  }

  @Test
  void deletingOneQuotaLetsClientsInWhenNoNodeIsReached() throws Exception {
    vault.leavePause();
    LocalCa ca = vault.cluster().ca();
    String output;
    try (FaultProxy gateway =
        new FaultProxy(
            vault.cluster().leader().address(),
            ca.sslContext(),
            ca.sslContext(ca.serverCertificate()))) {
      // The node's own address is unknown here, as if it couldn't be reached.
      gateway.fault(
          Integer.MAX_VALUE,
          request -> request.getTarget().endsWith("sys/leader"),
          _ -> FakeVault.json(200, "{\"is_self\":true,\"raft_applied_index\":1}"));
      gateway.fault(
          Integer.MAX_VALUE,
          request -> request.getMethod().equals("DELETE"),
          _ -> new MockResponse.Builder().code(502).build());
      Map<String, String> variables = new HashMap<>(vault.variables());
      variables.put("VAULT_ADDR", gateway.address().toString());
      output =
          new TestCommandLine(variables)
              .answer(List.of(), "end-pause", "--yes")
              .assertExitCode(3)
              .err();
    }
    Matcher request = Pattern.compile("(?:vault|bao) delete (\\S+)").matcher(output);
    assertThat(request.find()).as(output).isTrue();

    vault.delete(request.group(1));

    assertThat(isPaused(vault.admin(), "sys/mounts")).isFalse();
    endPause().assertExitCode(0);
  }

  @Test
  void keyHoldersCanEndThePauseWithoutATokenOrPassword() throws Exception {
    try (OperatedCluster locked = new OperatedCluster(clusterWithOpenRootGeneration())) {
      locked.leavePause();
      locked.write(CONFIG, "{}");
      BaoApi anonymous = locked.admin().withToken("");

      JsonObject attempt = anonymous.post("sys/generate-root/attempt").body();
      JsonObject progress = Json.of();
      for (String key : locked.keys()) {
        JsonObject share = Json.of("key", key, "nonce", attempt.get("nonce"));
        progress = anonymous.post("sys/generate-root/update", share).body();
      }
      byte[] token = Base64.getDecoder().decode(progress.get("encoded_token").getAsString());
      for (int i = 0; i < token.length; i++) {
        token[i] ^= (byte) attempt.get("otp").getAsString().charAt(i);
      }

      locked
          .withToken(new String(token, StandardCharsets.US_ASCII))
          .answer(List.of(), "end-pause", "--yes")
          .assertExitCode(0);
      assertThat(isPaused(locked.admin(), "sys/mounts")).isFalse();
    }
  }

  /** These are the settings of root-token-lost.md. */
  private static LocalCluster clusterWithOpenRootGeneration() {
    if (Product.chosen() == Product.VAULT) {
      JsonElement endpoints = Json.of("all", List.of("generate-root")).get("all");
      return LocalCluster.builder()
          .configure(node -> node.add("enable_unauthenticated_access", endpoints))
          .start();
    }
    return LocalCluster.builder()
        .configureListener(
            listener -> listener.addProperty("disable_unauthed_generate_root_endpoints", false))
        .start();
  }

  @Test
  void quotaWithAStalePathStaysWhereItIs() {
    vault.enable("old", "kv");
    vault.write(LIMITS + "/stale", "{'rate':500,'path':'old/'}");
    vault.move("old/", "new/");
    vault.cluster().restart(vault.cluster().leader());
    vault.awaitReadable(LIMITS + "/stale");
    JsonObject before = vault.read(LIMITS + "/stale");

    vault.recover(snapshot, USER).assertExitCode(0);

    assertThat(vault.read(LIMITS + "/stale")).isEqualTo(before);
  }

  @Test
  void endPauseShowsTheLimitsAndKeepsAColleaguesQuota() throws Exception {
    vault.write(LIMITS + "/logins", "{'rate':500,'path':'auth/userpass/'}");
    vault.write(LIMITS + "/probes", "{'rate':700,'path':'sys/health'}");
    vault.leavePause();
    vault.write(LIMITS + "/new", "{'rate':600,'path':'identity/'}");

    assertThat(endPause().assertExitCode(0).output())
        .containsSubsequence(
            "vault-snapshot-pause*: delete",
            "logins: reset it to 500 requests per 1 s, for auth/userpass",
            "The pause of client requests has ended.");

    assertThat(
            vault.admin().list(LIMITS).stream()
                .map(name -> name + " " + vault.read(LIMITS + "/" + name, "rate")))
        .containsExactlyInAnyOrder("logins 500", "new 600", "probes 700");
  }

  @ParameterizedTest
  @CsvSource({"'',2,78", "expired,3,79"})
  void pauseEndsWithOneLoginFromAnotherMachine(String token, int exitCode, int machine)
      throws Exception {
    Machine.assumeLinux("several loopback addresses");
    vault.putPolicy(
        "quotas",
        "path \"sys/quotas/*\" { capabilities = [\"create\", \"read\", \"update\", \"delete\", \"list\", \"sudo\"] }");
    vault.write(USER, "{'password':'secret','token_policies':'quotas'}");
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_TOKEN", token);
    vault.leavePause();
    TestCommandLine refused = new TestCommandLine(variables);

    int refusal = refused.run(List.of(), "end-pause", "--yes");
    BaoAnswer login =
        vault
            .admin()
            .fromAddress(machine)
            .post("auth/userpass/login/ann", json("{'password':'secret'}"));
    variables.put("VAULT_TOKEN", login.token());
    TestCommandLine cli = new TestCommandLine(variables);

    assertThat(cli.run(List.of(), "end-pause", "--yes")).as(cli::err).isZero();
    assertThat(isPaused(vault.admin(), "sys/mounts")).isFalse();
    assertThat(refusal).isEqualTo(exitCode);
    assertThat(refused.err())
        .contains("a machine that hasn't contacted Vault")
        .doesNotContain("run 'vault login'");
  }

  @ParameterizedTest
  @ValueSource(strings = {CONFIG, LIMITS + "/all"})
  void administratorsEndPauseIsSuggestedForWhatATokenCantReset(String readOnly) throws Exception {
    vault.write(LIMITS + "/all", "{'rate':5000}");
    vault.putPolicy(
        "partial",
        """
        path "sys/quotas/*" { capabilities = ["create", "read", "update", "delete", "list"] }
        path "%s" { capabilities = ["read"] }
        """
            .formatted(readOnly));
    BaoAnswer created = vault.admin().post("auth/token/create", json("{'policies':['partial']}"));
    TestCommandLine cli = vault.withToken(created.token());
    vault.leavePause();

    int exitCode = cli.run(List.of(), "end-pause", "--yes");

    endPause().assertExitCode(0);
    assertThat(exitCode).as(cli::err).isEqualTo(3);
    assertThat(cli.out())
        .contains("an administrator's token, run: vault-snapshot end-pause")
        .doesNotContain("delete " + CONFIG);
    assertThat(vault.read(LIMITS + "/all", "rate")).isEqualTo("5000");
    assertThat(vault.read(CONFIG).get("rate_limit_exempt_paths")).hasToString("[\"sys/health\"]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "sys/quotas/rate-limit/new | {'rate':600,'path':'identity/'} | rate | 600",
        "sys/quotas/config | {'enable_rate_limit_audit_logging':true} | enable_rate_limit_audit_logging | true"
      })
  void quotaThatIsWrittenDuringThePauseStays(String path, String body, String field, String value) {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    BaoApi admin = vault.admin();
    AtomicBoolean isWritten = new AtomicBoolean();
    cli.when(
        RestoreStage.SENDING,
        () -> {
          if (!isWritten.getAndSet(true)) {
            admin.post(path, json(body));
          }
        });

    assertThat(vault.recover(cli, snapshot, USER).assertExitCode(3).output())
        .contains("Nothing was changed", "The pause of client requests has ended");

    assertThat(vault.read(path, field)).isEqualTo(value);
    assertThat(admin.list(LIMITS)).noneMatch(name -> name.startsWith("vault-snapshot"));
  }

  @Test
  @Tag("openbao-only")
  void namespacesArePausedAlthoughTheGlobalLimitIsNotInherited() throws Exception {
    vault.write("sys/namespaces/team", "{}");
    vault.write(LIMITS + "/all", "{'rate':5000,'inheritable':false}");

    vault.leavePause();

    assertThat(isPaused(vault.admin(), "team/sys/mounts")).isTrue();
    endPause().assertExitCode(0);
    assertThat(vault.read(LIMITS + "/all", "inheritable")).isEqualTo("false");
  }

  @Test
  void limitOfAMovedEngineKeepsItsNewPath() {
    vault.enable("before", "kv");
    vault.write(LIMITS + "/moved", "{'rate':500,'path':'before/'}");
    vault.move("before/", "after/");

    assertThat(vault.recover(snapshot, USER).assertExitCode(0).output())
        .contains("The pause of client requests has ended.");

    assertThat(vault.read(LIMITS + "/moved", "path")).isEqualTo("after/");
  }

  @Test
  void limitOfAMovedEngineGetsItsOldRateAtItsNewPath() {
    vault.enable("first", "kv");
    vault.write(LIMITS + "/moved", "{'rate':500,'path':'first/'}");
    vault.write(LIMITS + "/tokens", "{'rate':600,'path':'auth/token/'}");
    vault.move("first/", "second/");
    String before = vault.snapshot();
    vault.delete(LIMITS + "/moved", LIMITS + "/tokens");

    JsonPlan refused =
        JsonPlan.of(vault.recover(before, "sys/quotas/", "--overwrite", "--json"), 3);
    assertThat(refused.notes(LIMITS + "/moved"))
        .contains(ItemProblem.QUOTA_MOUNT_MOVED.noteAbout(new FullPath("first/")));
    assertThat(vault.admin().list(LIMITS)).containsExactly("tokens");

    vault.write(LIMITS + "/moved", "{'rate':999,'path':'second/'}");
    vault.recover(before, "sys/quotas/", "--overwrite").assertExitCode(0);
    assertThat(vault.read(LIMITS + "/moved", "rate")).isEqualTo("500");
    assertThat(vault.read(LIMITS + "/moved", "path")).isEqualTo("second/");
  }
}
