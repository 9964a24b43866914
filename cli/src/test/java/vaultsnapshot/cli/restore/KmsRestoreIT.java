package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.keys.CopySeal;
import vaultsnapshot.support.keys.Forger;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Vault restores its own snapshot. The command may use the KMS key of the seal, or can't reach it.
 */
@Tag("vault")
final class KmsRestoreIT {
  @TempDir private static Path folder;
  @AutoClose private static LocalCluster cluster;
  private static Operator operator;
  private static String snapshot;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.builder().product(Product.VAULT).autoUnseal("own-key").start();
    operator = new Operator(cluster, folder);
    new BaoSetup(cluster.admin()).kv("app").write("db", Map.of("password", "old"));
    snapshot = operator.snapshot("own.snap");
  }

  @BeforeEach
  void changeTheSecret() {
    new KvStore(cluster.admin(), "app").write("db", Map.of("password", "new"));
  }

  @Test
  void keyIsUsedWithoutAsking() {
    Result plan =
        new CommandRunner(operator.variables())
            .run("restore", snapshot, "--dry-run", "--confirm", Operator.HOST);

    assertThat(plan.out()).contains("1 changed").doesNotContain("Unchecked");
  }

  @Test
  void unsortedRecordsAreRefusedWithoutTheKey() throws Exception {
    Path sorted = Path.of(snapshot);
    Path unsorted =
        new Forger(sorted, "", sorted, CopySeal.kms())
            .forge(
                Set.of(Forger.Edit.MOUNTS_OUT_OF_ORDER),
                new Random(0),
                folder.resolve("unsorted.snap"));

    Result refused = restoreWithoutTheKey(unsorted.toString());

    assertThat(new KvStore(cluster.admin(), "app").read("db")).contains(Map.of("password", "new"));
    assertThat(refused.assertExitCode(1).err()).contains("its records aren't sorted");
  }

  @Test
  void keyIsNotNeeded() throws IOException {
    assertThat(restoreWithoutTheKey(snapshot).assertExitCode(0).out())
        .containsSubsequence("Unchecked", "KMS", "Restored.");
  }

  private static Result restoreWithoutTheKey(String file) throws IOException {
    try (RefusingPort kms = new RefusingPort()) {
      Map<String, String> variables = operator.variables();
      variables.put("AWS_ENDPOINT_URL_KMS", kms.address().toString());
      return new CommandLineProcess(folder, variables)
          .run("restore", file, "--confirm", Operator.HOST);
    }
  }
}
