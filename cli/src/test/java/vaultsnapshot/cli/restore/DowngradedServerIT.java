package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** The old Vault is reinstalled on upgraded data, so its backups record the newer version. */
@Tag("vault")
final class DowngradedServerIT {
  @AutoClose
  private final OperatedCluster vault =
      new OperatedCluster(LocalCluster.builder().product(Product.VAULT).oldestVersion().start());

  private final LocalNode node = vault.cluster().leader();

  @Test
  void repairIsQualifiedOnlyIfItsBackupWillCountAsNewer() {
    vault.enable("transit", "transit");
    vault.write("transit/keys/orders", "{}");
    String beforeUpgrade = vault.snapshot();
    node.upgrade();
    restart();
    node.downgrade();
    restart();
    String afterDowngrade = vault.snapshot();
    vault.write("transit/keys/orders/rotate", "{}");

    assertThat(plan(beforeUpgrade))
        .contains("The backup records a newer version")
        .doesNotContain("You can get the newer keys and passwords back", "roll back the upgrade");
    assertThat(plan(afterDowngrade)).contains("You can get the newer keys and passwords back");

    // The rollback command of a restore names a file like afterDowngrade.
    vault.restore(beforeUpgrade);
    restart();
    assertThat(plan(afterDowngrade)).contains("this cluster runs the older Vault");
  }

  private void restart() {
    vault.cluster().restart(node);
    vault.cluster().leader();
  }

  private String plan(String snapshot) {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    return vault
        .run(cli, List.of(), "restore", snapshot, "--decrypt", "--dry-run")
        .assertExitCode(0)
        .output();
  }
}
