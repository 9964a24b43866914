package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.production.SlowLink;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A deleted mount of 12 MB, which needs about 5 s on the link, and a listener that allows 2 s. */
@Tag("both-products-weekly")
final class SlowUploadIT {
  @AutoClose private static OperatedCluster vault;
  @AutoClose private static SlowLink link;
  private static String snapshot;

  @BeforeAll
  static void start() {
    vault =
        new OperatedCluster(
            LocalCluster.builder()
                .configureListener(listener -> listener.addProperty("http_read_timeout", "2s"))
                .start());
    link = new SlowLink(vault.cluster().leader().address(), SlowLink.VPN_ROUND_TRIP);
    vault.enable("large", "kv");
    for (int i = 0; i < 48; i++) {
      vault.admin().post("large/" + i, Json.of("a", "b".repeat(250_000)));
    }
    snapshot = vault.snapshot();
    vault.delete("sys/mounts/large");
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "recover large/ --whole --snapshot"})
  void planWarnsButDoesNotRefuse(String command) {
    assertThat(plan(link.address(), command))
        .contains("The upload may time out", "http_read_timeout is 2 s", "host near the cluster");
  }

  @Test
  void planSaysIfAGatewayPreventsTheMeasurement() {
    LocalCa ca = vault.cluster().ca();
    // Like some cloud load balancers, this proxy rejects a GET request with a body.
    try (FaultProxy gateway =
        new FaultProxy(
            vault.cluster().leader().address(),
            ca.sslContext(),
            ca.sslContext(ca.serverCertificate()))) {
      assertThat(plan(gateway.address(), "recover large/ --whole --snapshot"))
          .contains("couldn't be measured", "adds to this downtime");
    }
  }

  private static String plan(URI address, String command) {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_ADDR", address.toString());
    String[] arguments =
        Stream.concat(Stream.of(command.split(" ")), Stream.of(snapshot, "--dry-run"))
            .toArray(String[]::new);
    return vault
        .run(new TestCommandLine(variables), List.of(), arguments)
        .assertExitCode(0)
        .output();
  }
}
