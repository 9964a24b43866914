package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Vault's data has an audit device that sends to a collector. In OpenBao, only the configuration
 * file adds audit devices, and a move leaves those out.
 */
@Tag("vault")
final class AuditCollectorIT {
  private static String address;
  private static Result plan;
  private static Result moved;

  @BeforeAll
  static void moveWithoutTheCollector(@TempDir Path folder) throws IOException {
    try (LocalCluster original = LocalCluster.builder().product(Product.VAULT).start();
        LocalCluster target = LocalCluster.builder().product(Product.VAULT).start()) {
      Operator former = new Operator(original, folder);
      String snapshot;
      try (ServerSocket collector = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
        address = "127.0.0.1:" + collector.getLocalPort();
        original
            .admin()
            .post(
                "sys/audit/socket",
                Json.of("type", "socket", "options", Json.of("address", address)));
        snapshot = former.snapshot("original.snap");
        plan = former.confirmed(List.of(), "restore", snapshot, "--dry-run");
      }
      moved = new Operator(target, folder).move(former, snapshot);
    }
  }

  @Test
  void planNamesTheCollector() {
    assertThat(plan.out()).contains("sys/audit/socket/ (" + address + ")");
  }

  @Test
  void moveWithoutTheCollectorIsNoSuccess() {
    assertThat(moved.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(moved.out()).contains("sys/audit/socket/ (" + address + ")");
    assertThat(moved.err()).contains("is active, but rejects", "collector");
  }
}
