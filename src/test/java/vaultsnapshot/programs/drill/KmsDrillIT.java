package vaultsnapshot.programs.drill;

import org.junit.jupiter.api.Test;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.Product;

/** The drill's section that needs HashiCorp Vault, because OpenBao needs a plugin for AWS KMS. */
final class KmsDrillIT {
  @Test
  void clusterComesBackWithTheRecoveryKeys() throws Exception {
    try (Drill drill = new Drill(LocalAws.shared(), Product.VAULT, Drill.KMS_KEY)) {
      drill.loseKmsKey();
    }
  }
}
