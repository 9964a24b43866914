package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.proxies.ReverseProxy;
import vaultsnapshot.support.servers.proxies.TlsBreaker;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** Compares what the CLI says after a failed upload through a proxy with the cluster's data. */
final class RestoreOutcomeIT {
  private static final String PATH = "/v1/sys/storage/raft/snapshot";
  private static final String UNCHANGED = "The cluster was not changed";
  private static final String NOTHING_RECOVERED = "Nothing was changed";
  private static final String UNCLEAR = "may have been restored despite the error";

  @AutoClose private static OperatedCluster vault;
  private static LocalCa ca;
  private static URI node;
  private static int tests;

  @AutoClose private final ReverseProxy proxy = new ReverseProxy();
  private final Map<String, String> variables = new HashMap<>();
  private final String mount = "t" + ++tests;
  private final String secret = mount + "/secret";

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    ca = vault.cluster().ca();
    node = vault.cluster().leader().address();
  }

  @Test
  void refusalOfTheProxysSecondUploadIsUnclear() {
    String snapshot = loseMount(vault);
    useNewToken(vault, "service");
    try (TlsBreaker breaker = losingTheResponse(vault)) {
      proxy.startVaultProxy(ca, breaker.address(), 12);

      assertThat(upload("restore", snapshot))
          .contains("returned 403", UNCLEAR)
          .doesNotContain(UNCHANGED);
    } finally {
      awaitSecret();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "recover"})
  void proxysOwnErrorIsUnclear(String command) {
    String snapshot = loseMount(vault);
    try (TlsBreaker breaker = losingTheResponse(vault)) {
      proxy.startVaultProxy(ca, breaker.address(), 0);

      assertThat(upload(command, snapshot))
          .contains("returned 500", UNCLEAR)
          .doesNotContain(UNCHANGED, NOTHING_RECOVERED);
    } finally {
      awaitSecret();
    }
    assertThat(vault.has("sys/quotas/rate-limit?list=true")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "recover"})
  void bodyLimitBehindABufferingProxyChangesNothing(String command) {
    String snapshot = loseMount(vault);
    try (ReverseProxy inner = new ReverseProxy()) {
      inner.startNginx(ca, List.of(node), "client_max_body_size 8k;");
      proxy.startNginx(ca, List.of(inner.address()), "");

      assertThat(upload(command, snapshot))
          .contains("returned 413", command.equals("restore") ? UNCHANGED : NOTHING_RECOVERED)
          .doesNotContain(UNCLEAR);
    }
    assertThat(vault.has(secret)).isFalse();
  }

  @Test
  void gatewayThatTimesOutMayDeliverLater() throws Exception {
    String snapshot = loseMount(vault);
    try (FaultProxy gateway =
        new FaultProxy(
            node, ca.sslContext(ca.serverCertificate()), ca.sslContext(ca.serverCertificate()))) {
      gateway.fault(1, RestoreOutcomeIT::isUpload, _ -> FakeVault.error(408, "timeout"));
      variables.put("VAULT_ADDR", "https://127.0.0.1:" + gateway.address().getPort());

      assertThat(upload("restore", snapshot))
          .contains("returned 408", UNCLEAR)
          .doesNotContain(UNCHANGED);

      gateway.forward(
          gateway.requests().stream().filter(RestoreOutcomeIT::isUpload).findFirst().orElseThrow());
      awaitSecret();
    }
  }

  /** A batch token has no cubbyhole for the marker. */
  @ParameterizedTest
  @ValueSource(strings = {"service", "batch"})
  void vaultsRateLimitChangesNothingInANewCluster(String tokenType) {
    try (OperatedCluster fresh = new OperatedCluster(1)) {
      useNewToken(fresh, tokenType);
      String forced = "sys/storage/raft/snapshot-force";
      proxy.startNginx(fresh.cluster().ca(), fresh.cluster().addresses(), "");
      TestCommandLine cli = cli(fresh);
      cli.when(
          "Restoring.",
          () -> {
            fresh.write(
                "sys/quotas/rate-limit/one", "{'path':'%s','rate':1,'interval':'1h'}", forced);
            fresh.admin().statusOf(forced);
          });

      assertThat(run(fresh, cli, ExitCode.FAILED, "restore", vault.snapshot(), "--new-cluster"))
          .contains("returned 429", UNCHANGED)
          .doesNotContain(UNCLEAR);
    }
  }

  @Test
  void forcedShamirRestoreDoesNotTrustTheProxysError() {
    try (OperatedCluster fresh = new OperatedCluster(1);
        TlsBreaker breaker = losingTheResponse(fresh)) {
      proxy.startVaultProxy(fresh.cluster().ca(), breaker.address(), 0);

      assertThat(
              run(fresh, cli(fresh), ExitCode.FAILED, "restore", vault.snapshot(), "--new-cluster"))
          .contains(UNCLEAR)
          .doesNotContain(UNCHANGED);
    }
  }

  /** With two nodes in turn, one request between the uploads would send each to the standby. */
  @Test
  @Tag("vault")
  void standbysRedirectIsRetried() throws Exception {
    LocalCluster cluster =
        LocalCluster.builder()
            .product(Product.VAULT)
            .nodes(2)
            .configure(settings -> settings.addProperty("api_addr", proxy.address().toString()))
            .start();
    try (OperatedCluster pair = new OperatedCluster(cluster)) {
      String snapshot = loseMount(pair);
      URI standby = cluster.standbys().getFirst().address();
      // The marker and the uploads take their own turns, so the first upload reaches the standby.
      proxy.startNginx(
          cluster.ca(),
          List.of(cluster.leader().address(), standby),
          """
          location = /v1/cubbyhole/vault-snapshot { proxy_pass https://others; }
          location = %s {
            if ($request_method = POST) { proxy_pass https://others; }
            proxy_pass https://nodes;
          }
          """
              .formatted(PATH));

      run(pair, cli(pair), ExitCode.SUCCESS, "restore", snapshot, "--no-backup");

      assertThat(proxy.accessLog()).content().contains("POST " + PATH + " HTTP/1.1\" 307");
      assertThat(pair.has(secret)).isTrue();
    }
  }

  private static boolean isUpload(RecordedRequest request) {
    return request.getMethod().equals("POST") && request.getTarget().equals(PATH);
  }

  private static TlsBreaker losingTheResponse(OperatedCluster target) {
    TlsBreaker breaker = new TlsBreaker(target.cluster().leader().address(), target.cluster().ca());
    breaker.breakOnce("POST " + PATH, TlsBreaker.Moment.AFTER, TlsBreaker.Damage.CLOSED);
    return breaker;
  }

  /** Returns a snapshot with a mount that the cluster no longer has. */
  private String loseMount(OperatedCluster target) {
    target.enable(mount, "kv1");
    target.write(secret, "{'a':'b'}");
    String snapshot = target.snapshot();
    target.delete("sys/mounts/" + mount);
    return snapshot;
  }

  /** Widens the default policy, because a cluster with another policy isn't new. */
  private void useNewToken(OperatedCluster target, String type) {
    new BaoSetup(target.admin()).policy("default", BaoSetup.ADMIN_HCL);
    variables.put(
        "VAULT_TOKEN",
        target.admin().createToken(Json.of("type", type, "policies", List.of("default"))));
  }

  private void awaitSecret() {
    vault.awaitReadable(secret);
  }

  /** Runs a restore or a pause that fails, and returns its output. */
  private String upload(String command, String snapshot) {
    return command.equals("restore")
        ? run(vault, cli(vault), ExitCode.FAILED, "restore", snapshot, "--no-backup")
        : run(
            vault,
            cli(vault),
            ExitCode.FAILED,
            "recover",
            mount + "/",
            "--whole",
            "--snapshot",
            snapshot,
            "--yes");
  }

  private TestCommandLine cli(OperatedCluster target) {
    Map<String, String> all = new HashMap<>(target.variables());
    all.put("VAULT_ADDR", proxy.address().toString());
    all.putAll(variables);
    return new TestCommandLine(all);
  }

  private static String run(
      OperatedCluster target, TestCommandLine cli, int exitCode, String... arguments) {
    String[] confirmed =
        Stream.concat(Stream.of(arguments), Stream.of("--confirm", "127.0.0.1"))
            .toArray(String[]::new);
    return target.run(cli, List.of(), confirmed).assertExitCode(exitCode).output();
  }
}
