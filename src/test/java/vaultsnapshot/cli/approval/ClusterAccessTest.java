package vaultsnapshot.cli.approval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.options.SpareKeyOption;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ScriptInput;
import vaultsnapshot.core.vault.TestVaultClient;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;
import vaultsnapshot.support.fakes.FakeVault;

final class ClusterAccessTest {
  @Test
  void runStaysWithTheClusterThatItDescribed() throws Exception {
    PrintStream unused = new PrintStream(OutputStream.nullOutputStream());
    CommandContext context =
        new CommandContext(
            Map.of("VAULT_TOKEN", "token"),
            InputStream.nullInputStream(),
            unused,
            unused,
            false,
            InstantSource.system());
    try (FakeVault first = FakeVault.start().asSealed();
        FakeVault second = FakeVault.startLeader();
        TestVaultClient vault = TestVaultClient.of(first.address(), second.address());
        SnapshotUnsealer unsealer = new SpareKeyOption().unsealer(context)) {
      ClusterAccess access =
          new ClusterAccess(
              context, new ScriptInput(context.in()), vault.client(), unsealer, Optional.empty());
      assertThat(access.describe().address()).isEqualTo(second.address().toString());

      second.asSealed();
      first.asLeader().replaceInSealStatus(FakeVault.CLUSTER_ID, "another-id");

      assertThat(access.api().node()).isEqualTo(second.address());
      assertThatThrownBy(access::logIn).hasMessageContaining("belongs to another cluster");
    }
  }
}
