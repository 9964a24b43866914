package vaultsnapshot.programs.drill;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.Product;

/** Every command of docs/restore.md works. */
@Tag("both-products")
final class DrillIT {
  @Test
  void everySectionBringsTheClusterBack() throws Exception {
    try (Drill drill = new Drill(LocalAws.shared(), Product.chosen())) {
      drill.run();
    }
  }

  @Test
  void clusterWithAutoUnsealIsReplaced() throws Exception {
    try (Drill drill = new Drill(LocalAws.shared(), Product.chosen(), "kms-key")) {
      drill.replaceCluster();
    }
  }
}
