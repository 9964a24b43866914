package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * The backup and the cluster have different encryption keys with the same term, so OpenBao with
 * Shamir seals itself when the backup is restored.
 */
final class RollbackAfterRotationIT {
  private static final String NEWER = "sys/policies/acl/newer";

  @AutoClose
  private final OperatedCluster vault =
      new OperatedCluster(LocalCluster.builder().product(Product.OPENBAO).start());

  private final LocalNode node = vault.cluster().leader();
  private String backup = "";

  @BeforeEach
  void rotateAgainAfterARestore() {
    String old = vault.snapshot();
    vault.admin().post("sys/rotate");
    vault.write(NEWER, "{'policy':'# newer'}");
    backup = vault.snapshot();
    vault.restore(old);
    vault.admin().post("sys/rotate");
  }

  @Test
  void withoutKeysTheErrorSaysToUnseal() {
    assertThat(rollBack("--no-backup").assertExitCode(3).output())
        .contains("Unseal each node", "bao operator unseal -address=" + node.address());

    node.unseal(vault.cluster().keys());

    // Only the backup has this policy.
    vault.awaitReadable(NEWER);
  }

  @Test
  void withKeysTheNodeIsUnsealed() {
    assertThat(rollBack("--decrypt").assertExitCode(0).output()).contains("Restored");

    assertThat(vault.has(NEWER)).isTrue();
  }

  private Result rollBack(String option) {
    return vault.run(
        new TestCommandLine(vault.variables()),
        List.of(),
        "restore",
        backup,
        option,
        "--confirm",
        Operator.HOST);
  }
}
