package vaultsnapshot.support.servers.vault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LocalClusterIT {
  @Test
  @Tag("vault")
  void vaultRuns() {
    try (LocalCluster cluster = LocalCluster.builder().product(Product.VAULT).nodes(3).start()) {
      assertThat(cluster.standbys()).hasSize(2);
      // Only HashiCorp Vault has this field.
      assertThat(cluster.admin().get("sys/health").body().has("enterprise")).isTrue();
    }
  }
}
