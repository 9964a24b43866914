package vaultsnapshot.support.servers.vault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LocalClusterIT {
  @Test
  @Tag("vault")
  void vaultRuns() {
    try (LocalCluster cluster = LocalCluster.start(Product.VAULT, 3)) {
      assertThat(cluster.standbys()).hasSize(2);
      // Only HashiCorp Vault has this field.
      assertThat(cluster.admin().get("sys/health").body().has("enterprise")).isTrue();
    }
  }
}
