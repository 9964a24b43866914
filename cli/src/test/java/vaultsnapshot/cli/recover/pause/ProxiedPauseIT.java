package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.proxies.VaultProxy;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** {@code VAULT_ADDR} is a Vault Proxy or an OpenBao Agent, and the only route to the node. */
@Tag("both-products")
final class ProxiedPauseIT {
  private static final String LIMITS = "sys/quotas/rate-limit";
  private static final String USER = "auth/userpass/users/ann";

  @AutoClose private static OperatedCluster vault;

  @AutoClose private final VaultProxy proxy = new VaultProxy(vault.cluster());

  @BeforeAll
  static void start() {
    vault =
        new OperatedCluster(
            LocalCluster.builder().advertising(URI.create("https://127.0.0.1:1")).start());
    vault.enable("auth/userpass", "userpass");
  }

  @AfterEach
  void endAnyPause() {
    new TestCommandLine(vault.variables()).run(List.of(), "end-pause", "--yes");
  }

  @Test
  void recoveryBlocksClientsAndSucceeds() {
    vault.write(USER, "{'password':'secret'}");
    String snapshot = vault.snapshot();
    vault.delete(USER);
    TestCommandLine cli = throughProxy();
    AtomicReference<Integer> statusInPause = new AtomicReference<>();
    cli.when(
        RestoreStage.SENDING,
        () -> statusInPause.set(vault.admin().statusOf("sys/mounts").orElseThrow()));

    vault.recover(cli, snapshot, USER).assertExitCode(0);

    assertThat(statusInPause).hasValue(500);
    assertThat(vault.logInForToken("auth/userpass/login/ann", "{'password':'secret'}"))
        .isNotEmpty();
    assertThat(vault.admin().list(LIMITS)).isEmpty();
    // The proxy goes on after its client has left, so a write could arrive after the pause.
    assertThat(proxy.retries()).isNotEmpty().noneMatch(line -> line.contains(LIMITS));
  }

  @Test
  void endPauseSendsNothingThatTheGateRefuses() throws Exception {
    vault.leavePause();
    Instant start = Instant.now();

    String output =
        throughProxy().answer(List.of(), "end-pause", "--yes").assertExitCode(0).output();

    assertThat(output).doesNotContain("upload", "Warning");
    assertThat(proxy.retries()).isEmpty();
    assertThat(Duration.between(start, Instant.now())).isLessThan(Duration.ofSeconds(30));
    assertThat(vault.admin().statusOf("sys/mounts")).contains(200);
  }

  private TestCommandLine throughProxy() {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_ADDR", proxy.address().toString());
    return new TestCommandLine(variables);
  }
}
