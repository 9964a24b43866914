package vaultsnapshot.cli.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.vault.BaoApi;

/** A gateway holds a pause's whole upload for some seconds before the node gets it. */
@Tag("both-products")
final class BufferedUploadIT {
  private static final String USER = "auth/userpass/users/ann";
  private static final Duration DELAY = Duration.ofSeconds(2);

  /** Each token has its own, and a pause doesn't block this path. */
  private static final String CUBBYHOLE = "cubbyhole/vault-snapshot";

  @AutoClose private static OperatedCluster vault;
  @AutoClose private static FaultProxy gateway;
  private static BaoApi client;
  private static String snapshot;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    LocalCa ca = vault.cluster().ca();
    gateway =
        new FaultProxy(
            vault.cluster().leader().address(),
            ca.sslContext(),
            ca.sslContext(ca.serverCertificate()));
    client = vault.admin().withToken(vault.logInWithPolicy("default"));
    vault.enable("auth/userpass", "userpass");
    vault.write(USER, "{'password':'secret'}");
    snapshot = vault.snapshot();
  }

  @ParameterizedTest
  @CsvSource({"false, 3", "true, 0"})
  void lostWriteIsReported(boolean isAllowed, int exitCode) {
    Result result =
        recover(
            upload -> {
              Thread.sleep(DELAY);
              client.post(CUBBYHOLE, Json.of("value", "acknowledged"));
              Thread.sleep(DELAY);
              return gateway.forward(upload);
            },
            "--allow-lost-writes=" + isAllowed);

    assertThat(client.statusOf(CUBBYHOLE)).hasValue(404);
    assertThat(result.assertExitCode(exitCode).output()).contains("1 write to Vault's storage");
  }

  @Test
  void riseOfTheIndexByTheRestoreIsNoWrite() {
    Result result =
        recover(upload -> {
          Thread.sleep(DELAY);
          MockResponse response = gateway.forward(upload);
          Thread.sleep(DELAY.multipliedBy(5));
          return response;
        });

    assertThat(result.assertExitCode(0).output()).doesNotContain("overwritten");
  }

  @Test
  void expiryIsNoWrite() {
    Duration ttl = Duration.ofSeconds(35);
    vault.admin().createToken(Json.of("policies", "default", "ttl", ttl.toSeconds() + "s"));
    Instant revoked = Instant.now().plus(ttl).plus(DELAY);

    Result result =
        recover(upload -> {
          Thread.sleep(Duration.between(Instant.now(), revoked));
          return gateway.forward(upload);
        });

    assertThat(result.assertExitCode(0).output()).doesNotContain("overwritten");
  }

  private static Result recover(LoopbackServer.Handler onUpload, String... options) {
    vault.delete(USER);
    gateway.reset();
    gateway.fault(
        1,
        request -> request.getTarget().endsWith("raft/snapshot") && request.getBodySize() > 0,
        onUpload);
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_ADDR", "https://127.0.0.1:" + gateway.address().getPort());
    String[] arguments = Stream.concat(Stream.of(USER), Stream.of(options)).toArray(String[]::new);

    Result result = vault.recover(new TestCommandLine(variables), snapshot, arguments);

    assertThat(vault.logInForToken("auth/userpass/login/ann", "{'password':'secret'}"))
        .isNotEmpty();
    return result;
  }
}
