package vaultsnapshot.programs.drill;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.servers.Product;

/** The variants of the pages that {@code ./drill} doesn't try. */
final class DrillIT {
  @Test
  @Tag("vault")
  void everyPageAlsoWorksWithVault() throws Exception {
    try (Drill drill = new Drill(Product.VAULT)) {
      drill.run();
    }
  }

  @Test
  @Tag("vault")
  void clusterWithAutoUnsealIsReplaced() throws Exception {
    try (Drill drill = new Drill(Product.VAULT, "kms-key")) {
      drill.replaceCluster();
    }
  }
}
