package vaultsnapshot.programs.drill;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.servers.vault.Product;

/** The variants of the pages that {@code ./drill} doesn't try. */
final class DrillIT {
  /** Is empty without {@code -Ddrills=all}, because CI runs {@code ./drill} with OpenBao. */
  static Stream<Product> product() {
    return Stream.of(Product.chosen()).filter(_ -> "all".equals(System.getProperty("drills")));
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("product")
  void everyPageWorks(Product product) throws Exception {
    try (Drill drill = new Drill(product)) {
      drill.run();
    }
  }

  @Test
  @Tag("vault")
  void clusterWithAutoUnsealIsReplaced() throws Exception {
    try (Drill drill = new Drill(Product.VAULT, "kms-key")) {
      drill.replaceCluster("kms-key");
    }
  }

  @ParameterizedTest
  @MethodSource("vaultsnapshot.cli.restore.AftermathIT#seals")
  void rekeyedClusterLosesNodesButNoData(Unseal unseal) throws Exception {
    try (Drill drill =
        unseal == Unseal.AUTO
            ? new Drill(Product.chosen(), "kms-key")
            : new Drill(Product.chosen())) {
      drill.loseNodesAfterRekey();
    }
  }
}
