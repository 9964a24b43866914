package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Types the recovery and the restore at the end of docs/setup/install.md, with a deployed stack.
 */
final class InstallDrillIT {
  @Test
  void installationEndsWithARecoveryAndARestore() throws Exception {
    List<String> steps = Page.read("docs/setup/install.md").section("7. Test").commandBlocks();
    assertThat(steps).hasSize(4);
    Product product = Product.chosen();
    try (Outage outage = new Outage(product, LocalCluster.builder().product(product).start())) {
      outage.deploy();
      Operator operator = outage.operator;

      operator.type(inInstallersShell(steps.get(0)));
      assertThat(operator.type(inInstallersShell(steps.get(1))))
          .containsPattern("stored s3://\\S+-trial.snap")
          .contains("Recovered");
      assertThat(operator.type(inInstallersShell(steps.get(2)))).startsWith("alive");
      assertThat(operator.type("vault secrets list")).doesNotContain("trial");

      // The label must select the snapshot, and the restore must work without the cluster.
      outage.takeSnapshot();
      outage.cluster.nodes().forEach(LocalNode::kill);
      operator.type("unset VAULT_ADDR");
      assertThat(operator.type(steps.get(3))).contains("alive");
    }
  }

  /** That shell lacks the recovery host's variables, so the CLI must find the stack itself. */
  private static String inInstallersShell(String block) {
    return "(set -e; cd project; unset SNAPSHOT_BUCKET CLUSTER_NAME\n%s\n)".formatted(block);
  }
}
