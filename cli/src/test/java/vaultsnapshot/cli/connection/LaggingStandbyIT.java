package vaultsnapshot.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.ClusterBuilder;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * A removed OpenBao node gets no more writes, so it is a standby that lags for ever. The oldest
 * tested version can't be asked to forward a read.
 */
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class LaggingStandbyIT {
  private static OperatedCluster vault;
  private static TestCommandLine throughStandby;
  private static LocalNode standby;
  private static String snapshot;

  @Parameter boolean isOldest;

  @BeforeParameterizedClassInvocation
  static void changeSecretsThatTheStandbyKeeps(boolean isOldest) {
    ClusterBuilder builder = LocalCluster.builder().product(Product.OPENBAO).nodes(2);
    vault = new OperatedCluster((isOldest ? builder.oldestVersion() : builder).start());
    vault.write("sys/mounts/kv", "{'type':'kv'}");
    vault.write("kv/deleted", "{'value':'old'}");
    vault.write("kv/balanced", "{'value':'old'}");
    vault.write("kv/db", "{'host':'right','password':'old'}");
    snapshot = vault.snapshot();
    vault.write("kv/db", "{'host':'wrong','password':'old'}");
    standby = vault.cluster().standbys().getFirst();
    BaoApi stale = standby.api().withToken(vault.cluster().keys().rootToken());
    Waiting.until(
        "the standby has caught up",
        Duration.ofMinutes(1),
        () ->
            stale.statusOf("kv/db").orElse(0) == 200
                && stale.get("kv/db").text("host").equals("wrong"));
    vault.cluster().removePeer(standby);

    vault.delete("kv/deleted", "kv/balanced");
    vault.write("kv/db", "{'host':'wrong','password':'rotated'}");
    assertThat(stale.get("kv/deleted").text("value")).isEqualTo("old");
    throughStandby =
        new TestCommandLine(
            vault.cluster().variables(Map.of("VAULT_ADDR", standby.address().toString())));
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    vault.close();
  }

  @Test
  void deletedSecretIsRecovered() {
    vault.recover(throughStandby, snapshot, "kv/deleted").assertExitCode(0);

    assertThat(vault.has("kv/deleted")).isTrue();
  }

  @Test
  void deletedSecretIsRecoveredThroughABalancer() {
    List<LocalNode> nodes = List.of(standby, vault.cluster().leader());
    try (HaProxy balancer =
        HaProxy.withoutHealthChecks(vault.cluster(), nodes, HaProxy.Mode.TCP_ROUND_ROBIN)) {
      Map<String, String> address = Map.of("VAULT_ADDR", balancer.address().toString());
      TestCommandLine cli = new TestCommandLine(vault.cluster().variables(address));

      vault.recover(cli, snapshot, "kv/balanced").assertExitCode(0);
    }

    assertThat(vault.has("kv/balanced")).isTrue();
  }

  @Test
  void recoveredFieldKeepsARotatedPassword() {
    vault
        .recover(throughStandby, snapshot, "kv/db", "--field=host", "--overwrite")
        .assertExitCode(0);

    assertThat(vault.read("kv/db")).isEqualTo(Json.of("host", "right", "password", "rotated"));
  }
}
