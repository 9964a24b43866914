package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.ReceiptStatus;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A standby of OpenBao 2.6.1 omits {@code is_self} from {@code sys/leader}. */
final class OldStandbyIT {
  @Test
  void backupFindsTheLeader(@TempDir Path folder) throws Exception {
    try (LocalCluster cluster = LocalCluster.builder().oldestVersion().nodes(2).start();
        BackupFixture function = new BackupFixture(1, folder)) {
      BaoSetup.AppRole role = new BaoSetup(cluster.admin()).createSnapshotAppRole("backup");
      function.useAppRole(cluster, role);
      function.with("VAULT_ADDR", cluster.standbys().getFirst().address().toString());

      Receipt receipt = function.run(BackupFixture.scheduled(Instant.now().toString()));

      assertThat(receipt.status()).isEqualTo(ReceiptStatus.STORED);
      assertThat(receipt.toJson()).contains(cluster.leader().address().toString());
    }
  }
}
