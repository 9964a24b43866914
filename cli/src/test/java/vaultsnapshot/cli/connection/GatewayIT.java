package vaultsnapshot.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.servers.proxies.NginxGateway.HEADER;
import static vaultsnapshot.support.servers.proxies.NginxGateway.PASSWORD;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import mockwebserver3.MockResponse;
import okio.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.lambda.check.SetupReport;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.proxies.NginxGateway;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.vault.SnapshotApi;
import vaultsnapshot.vault.VaultVariables;

/**
 * A cluster behind nginx, which demands a header and adds a path. Both nodes advertise the gateway
 * without that path, as Vault's redirects do in any case.
 */
@Tag("both-products-weekly")
final class GatewayIT {
  private static final String HEADERS = Json.of(HEADER, PASSWORD).toString();

  @AutoClose private static final NginxGateway GATEWAY = new NginxGateway();
  @AutoClose private static LocalCluster cluster;
  private static BaoApi admin;
  private static BaoSetup.AppRole role;

  @TempDir private Path folder;
  private final Map<String, String> variables = new HashMap<>();

  @BeforeAll
  static void start() {
    // Without nginx, this skips the tests before the cluster starts.
    InstalledTools.nginx();
    cluster = LocalCluster.builder().nodes(2).advertising(GATEWAY.address("")).start();
    GATEWAY.start(cluster);
    admin = cluster.admin();
    role = new BaoSetup(admin).createSnapshotAppRole("backup");
    admin.post("sys/mounts/secret", Json.of("type", "kv"));
  }

  @BeforeEach
  void setVariables() {
    variables.putAll(cluster.variables());
    variables.put("VAULT_ADDR", GATEWAY.address("/vault/").toString());
    variables.put("VAULT_HEADERS", HEADERS);
  }

  @AfterEach
  void otherProgramGotNothing() {
    assertThat(GATEWAY.requestsToOtherProgram()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/vault", "/any"})
  void functionBacksUp(String path) throws Exception {
    try (BackupFixture function = new BackupFixture(1, folder)) {
      function.useAppRole(cluster, role);
      function.secret().add("headers", Json.of(HEADER, PASSWORD));
      function.with("VAULT_ADDR", GATEWAY.address(path).toString());

      SetupReport check = function.check(BackupFixture.scheduled("2026-11-22T02:00:00Z"));
      Receipt receipt = function.run(BackupFixture.scheduled(Instant.now().toString()));

      assertThat(check.passed()).as(check.toJson()).isTrue();
      assertThat(receipt.toJson()).contains(GATEWAY.address(path).toString());
      assertThat(function.log() + check.toJson() + receipt.toJson()).doesNotContain(PASSWORD);
    }
  }

  /** Of two requests in a row, one reaches the standby. OpenBao's doesn't redirect. */
  @Test
  void redirectOfAStandbyKeepsThePath() throws Exception {
    variables.put("VAULT_ADDR", GATEWAY.address("/any").toString());
    VaultSettings settings =
        VaultVariables.readSettings(new Environment(variables, new InputProblems()));
    try (VaultClient vault = new VaultClient(settings, Instant.now().plusSeconds(60))) {
      VaultSession session =
          vault.login(
              vault.findActiveNode(), new Login.Token(new Secret(cluster.keys().rootToken())));
      for (int i = 0; i < 2; i++) {
        assertThat(new SnapshotApi(session).downloadTo(OutputStream.nullOutputStream(), _ -> {}))
            .isNotNull();
      }
    }
  }

  @Test
  @Tag("openbao-only")
  void restoreThroughAlternatingNodesIsRefused() {
    String snapshot = snapshot();
    variables.put("VAULT_ADDR", GATEWAY.address("/any").toString());
    Result result = new CommandRunner(variables).run("restore", snapshot, "--dry-run");
    assertThat(result.err()).contains("also routes requests to standbys");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
  }

  /** The proxy stands for a standby that lags behind. */
  @ParameterizedTest
  @CsvSource({
    "diff %s,true",
    "restore %s --confirm 127.0.0.1,true",
    "diff %s,false",
    "undo %s --dry-run,false"
  })
  @Tag("openbao-only")
  void oldDataIsNotTakenForTheCurrent(String command, boolean staysBehind) throws IOException {
    String snapshot = snapshot();
    Buffer old = new Buffer().write(Files.readAllBytes(Path.of(snapshot)));
    String fresh = "secret/" + UUID.randomUUID();
    admin.post(fresh, Json.of("a", "b"));
    LocalCa ca = cluster.ca();
    try (FaultProxy proxy =
        new FaultProxy(
            cluster.leader().address(), ca.sslContext(), ca.sslContext(ca.serverCertificate()))) {
      proxy.fault(
          staysBehind ? Integer.MAX_VALUE : 1,
          request -> request.getTarget().equals(FakeVault.SNAPSHOT),
          _ ->
              new MockResponse.Builder()
                  .setHeader("Content-Type", "application/gzip")
                  .body(old.clone())
                  .build());
      variables.put("VAULT_ADDR", proxy.address().toString());
      Result result =
          new CommandRunner(variables).answer(keys(), command.formatted(snapshot).split(" "));
      assertThat(result.out() + result.err()).contains(staysBehind ? "is stale" : fresh);
      assertThat(result.exitCode()).isEqualTo(staysBehind ? ExitCode.FAILED : ExitCode.SUCCESS);
    }
  }

  @Test
  @Tag("openbao-only")
  void addressThatEndsWithV1IsNamed() {
    variables.put("VAULT_ADDR", GATEWAY.address("/vault/v1").toString());
    assertThat(new CommandRunner(variables).run("diff", snapshot()).err())
        .contains("Vault received the request at the wrong path");
  }

  @Test
  void secretIsRecoveredFromABackupOfTheCommand() {
    String bucket = LocalAws.shared().createUniqueBucket("gateway");
    variables.putAll(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "main"));
    admin.post("secret/db", Json.of("password", "first"));
    succeed(List.of(), "snapshot");
    admin.delete("secret/db");

    succeed(keys(), "recover", "secret/db", "--yes");

    assertThat(admin.get("secret/db").data()).isEqualTo(Json.of("password", "first"));
  }

  @Test
  void secretIsRecoveredAlthoughTheGatewayDropsTheLeaderRequest() {
    admin.post("secret/picky", Json.of("password", "first"));
    String snapshot = snapshot();
    admin.post("secret/picky", Json.of("password", "second"));
    variables.put("VAULT_ADDR", GATEWAY.address("/picky").toString());

    succeed(keys(), "recover", "secret/picky", "--snapshot", snapshot, "--overwrite", "--yes");

    assertThat(admin.get("secret/picky").data()).isEqualTo(Json.of("password", "first"));
  }

  @Test
  void authMethodIsRecoveredInAPause() {
    admin.post("sys/auth/people", Json.of("type", "userpass"));
    admin.post("auth/people/users/ann", Json.of("password", "first"));
    String snapshot = snapshot();
    admin.delete("sys/auth/people");

    String output =
        succeed(
            keys(), "recover", "auth/people/", "--snapshot", snapshot, "--confirm", "127.0.0.1");

    assertThat(admin.list("auth/people/users")).containsExactly("ann");
    assertThat(output).contains("VAULT_ADDR=" + GATEWAY.address("/vault") + " vault-snapshot");
  }

  @Test
  @Tag("openbao-only")
  void bodyLimitIsNamed() {
    variables.put("VAULT_ADDR", GATEWAY.address("/small").toString());

    Result result =
        new CommandRunner(variables)
            .run("restore", snapshot(), "--no-backup", "--confirm", "127.0.0.1");

    assertThat(result.err()).contains("request body limit", "The cluster was not changed");
  }

  @Test
  void restorePrintsCommandsForTheGateway() {
    String snapshot = snapshot();
    admin.post("secret/later", Json.of("a", "b"));

    String output = succeed(List.of(), "restore", snapshot, "--confirm", "127.0.0.1");

    assertThat(admin.statusOf("secret/later")).contains(404);
    assertThat(output).contains("export VAULT_ADDR=" + GATEWAY.address("/vault") + "\n");
  }

  @ParameterizedTest
  @CsvSource({"'', a redirect with status 302", "expired-canary, status 403"})
  void gatewaysRefusalIsNamed(String password, String answer) {
    variables.put("VAULT_HEADERS", password.isEmpty() ? "" : Json.of(HEADER, password).toString());

    Result result =
        new CommandRunner(variables)
            .answer(keys(), "recover", "secret/db", "--snapshot", snapshot());

    assertThat(result.exitCode()).isEqualTo(3);
    assertThat(result.err())
        .contains(answer, "doesn't come from Vault", "sent by nginx", "network.md")
        .doesNotContain("policy", "canary");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void setupCopiesTheHeadersOnlyAfterAYes(boolean agrees) throws IOException {
    String stack = "stack-" + UUID.randomUUID();
    Path file =
        Files.writeString(
            folder.resolve("samconfig.toml"),
            Files.readString(SampleSamConfig.FILE)
                .replace("stack_name = \"vault-snapshot", "stack_name = \"" + stack));
    System.setProperty("aws.endpointUrlSecretsManager", LocalAws.shared().endpoint().toString());
    String[] setup = {
      "setup",
      "--cluster-name=main",
      "--email=a@example.com",
      "--role-name=" + stack,
      "--yes",
      "--config-file=" + file
    };

    String output = succeed(List.of(agrees ? "y" : "n"), setup);

    String secret =
        LocalAws.shared()
            .secretsManager()
            .getSecretValue(get -> get.secretId(stack))
            .secretString();
    assertThat(
            ClusterSecret.parse(secret, key -> key, new InputProblems()).headers().valuesByName())
        .isEqualTo(agrees ? Map.of(HEADER, new Secret(PASSWORD)) : Map.of());
    assertThat(Files.readString(file))
        .contains("\"VaultAddr=" + GATEWAY.address("/vault") + "\"")
        .doesNotContain(PASSWORD);
    assertThat(List.of(output, succeed(List.of(), setup)))
        .allMatch(run -> run.contains("The function won't send the HTTP headers") != agrees);
  }

  @Test
  void commandOfOpenGetsNoHeaders() throws IOException {
    Path program = Product.chosen().program();
    variables.put("PATH", program.getParent() + ":" + System.getenv("PATH"));
    variables.put("BAO_HEADERS", HEADERS);
    Path seen = folder.resolve("variables");

    succeed(keys(), "open", snapshot(), "--", "sh", "-c", "env > \"$0\"", seen.toString());

    assertThat(Files.readString(seen)).contains("VAULT_ADDR=http://").doesNotContain(PASSWORD);
  }

  private String snapshot() {
    return admin.snapshot(folder.resolve("before.snap")).toString();
  }

  private static List<String> keys() {
    return cluster.keys().quorum();
  }

  /** Returns all output. */
  private String succeed(List<String> answers, String... arguments) {
    Result result = new CommandRunner(variables).answer(answers, arguments);
    String output = result.out() + result.err();

    assertThat(result.exitCode()).as(output).isZero();
    assertThat(output).doesNotContain(PASSWORD);
    return output;
  }
}
