package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/** A restore is planned while only one standby runs the new version. */
@Tag("both-products-weekly")
final class RollingUpgradeIT {
  private static final String WARNING = "different versions";

  @Test
  void planNamesBothVersions() throws Exception {
    try (OperatedCluster vault =
        new OperatedCluster(LocalCluster.builder().oldestVersion().nodes(3).start())) {
      String snapshot = vault.snapshot();
      assertThat(plan(vault, snapshot)).doesNotContain(WARNING);

      LocalNode standby = vault.cluster().standbys().getFirst();
      standby.kill();
      standby.upgrade();
      vault.cluster().startNode(standby);
      String newVersion = versionOf(standby);
      Waiting.until(
          "The upgraded standby's heartbeat",
          Duration.ofSeconds(30),
          () -> vault.read("sys/ha-status").toString().contains('"' + newVersion + '"'));

      assertThat(plan(vault, snapshot).lines())
          .filteredOn(line -> line.contains(WARNING))
          .singleElement()
          .asString()
          .contains(versionOf(vault.cluster().leader()), newVersion);
    }
  }

  private static String versionOf(LocalNode node) {
    return Json.text(node.api().get("sys/seal-status").body(), "version").orElseThrow();
  }

  private static String plan(OperatedCluster vault, String snapshot) {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    return vault.run(cli, List.of(), "restore", snapshot, "--dry-run").assertExitCode(0).output();
  }
}
