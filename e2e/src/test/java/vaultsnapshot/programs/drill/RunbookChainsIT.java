package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.programs.drill.Runbooks.SPARE_KEY;

import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Follows the links from one runbook to the next, with a deployed stack and the manual's IAM
 * policies. Only {@code tools/long-tests} types the commands, because that takes minutes.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RunbookChainsIT {
  private static final String AFTER_REBUILD = "outage/cluster-lost.md#after-the-restore";

  /**
   * Is empty without {@code -Dchains=all}, because {@code ./test} counts a disabled test as failed.
   */
  static Stream<Product> product() {
    return Stream.of(Product.chosen()).filter(_ -> "all".equals(System.getProperty("chains")));
  }

  /** OpenBao needs a plugin for AWS KMS. */
  static Stream<Product> productWithKms() {
    return product().filter(Product.VAULT::equals);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("productWithKms")
  void regionLostThenKmsKeyLost(Product product) throws Exception {
    String resume = "outage/region-lost.md#resume-backups";
    Runbooks pages =
        new Runbooks(
            Set.of(
                "outage/kms-key-lost.md#steps",
                AFTER_REBUILD,
                SPARE_KEY,
                Runbooks.DESTROY_SECRET_IDS));
    try (Outage outage = new Outage(product, "lost-region")) {
      outage.useSealsKms();
      outage.follow(pages.section(SPARE_KEY));
      outage.account.loseRegion();
      LocalAws.shared().disableKmsKey("lost-region");
      for (LocalNode node : outage.cluster.nodes()) {
        node.kill();
        node.configure(List.of(), "new-region");
      }

      outage.follow(outage.account.withPolicy("`list` on a replica"));
      outage.follow(pages.section("outage/region-lost.md#steps"));
      outage.assertRestored();

      outage.follow(outage.account.asAdministrator() + "\ncd project");
      for (String line : String.join("\n", pages.section(resume)).lines().toList()) {
        if (line.startsWith("sam deploy")) {
          removeOldEnvironment(outage);
          outage.follow(line);
          outage.connectFunctions("eu-west-1");
        } else {
          outage.follow(line);
        }
      }

      LocalAws.shared().disableKmsKey("new-region");
      assertThat(outage.operator.type("vault-snapshot verify --decrypt --without-kms"))
          .contains("s3://vault-snapshot-recovery-", "Passed");
    }
  }

  private static void removeOldEnvironment(Outage outage) throws Exception {
    Files.writeString(
        outage.samConfig().file(),
        outage.samConfig().fileText().replaceAll("(?ms)^\\[default\\..*?(?=^\\[)", ""));
  }
}
