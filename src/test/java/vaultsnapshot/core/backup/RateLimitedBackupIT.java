package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A backup needs several requests, so starting over would never get past a low quota. */
final class RateLimitedBackupIT {
  @Test
  void firstAttemptSucceedsAtOneRequestASecond(@TempDir Path temporary) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1);
        BackupFixture backup = new BackupFixture(1, temporary)) {
      BaoApi admin = cluster.admin();
      BaoSetup.AppRole role = new BaoSetup(admin).createSnapshotAppRole("backup");
      backup.useAppRole(cluster, role);
      backup.with("VAULT_ADDR", cluster.vaultAddress());
      admin.post("sys/quotas/config", Json.of("rate_limit_exempt_paths", List.of()));
      admin.post("sys/quotas/rate-limit/all", Json.of("rate", 1));

      Receipt receipt = backup.run(BackupFixture.scheduled("2026-11-22T02:00:00Z"));

      JsonObject fields = Json.parseObject(receipt.toJson()).orElseThrow();
      assertThat(Json.wholeNumber(fields, "attempts")).hasValue(1L);
      assertThat(Json.bool(fields, "tokenRevoked")).hasValue(true);
    }
  }
}
