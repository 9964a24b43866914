package vaultsnapshot.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** A removed OpenBao node gets no more writes, so it is a standby that lags for ever. */
final class LaggingStandbyIT {
  @AutoClose private static OperatedCluster vault;
  private static TestCommandLine throughStandby;
  private static String snapshot;

  @BeforeAll
  static void changeSecretsThatTheStandbyKeeps() {
    vault = new OperatedCluster(LocalCluster.builder().product(Product.OPENBAO).nodes(2).start());
    vault.write("sys/mounts/kv", "{'type':'kv'}");
    vault.write("kv/deleted", "{'value':'old'}");
    vault.write("kv/db", "{'host':'right','password':'old'}");
    snapshot = vault.snapshot();
    vault.write("kv/db", "{'host':'wrong','password':'old'}");
    LocalNode standby = vault.cluster().standbys().getFirst();
    BaoApi stale = standby.api().withToken(vault.cluster().keys().rootToken());
    Waiting.until(
        "the standby has caught up",
        Duration.ofMinutes(1),
        () ->
            stale.statusOf("kv/db").orElse(0) == 200
                && stale.get("kv/db").text("host").equals("wrong"));
    vault.cluster().removePeer(standby);

    vault.delete("kv/deleted");
    vault.write("kv/db", "{'host':'wrong','password':'rotated'}");
    assertThat(stale.get("kv/deleted").text("value")).isEqualTo("old");
    throughStandby =
        new TestCommandLine(
            vault.cluster().variables(Map.of("VAULT_ADDR", standby.address().toString())));
  }

  @Test
  void deletedSecretIsRecovered() {
    vault.recover(throughStandby, snapshot, "kv/deleted").assertExitCode(0);

    assertThat(vault.has("kv/deleted")).isTrue();
  }

  @Test
  void recoveredFieldKeepsARotatedPassword() {
    vault
        .recover(throughStandby, snapshot, "kv/db", "--field=host", "--overwrite")
        .assertExitCode(0);

    assertThat(vault.read("kv/db")).isEqualTo(Json.of("host", "right", "password", "rotated"));
  }
}
