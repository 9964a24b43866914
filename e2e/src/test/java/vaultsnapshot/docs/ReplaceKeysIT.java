package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.backup.BackupFunction;
import vaultsnapshot.support.keys.Aftermath;
import vaultsnapshot.support.keys.KeyHunter;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Runs the commands of replace-keys.md. Someone has decrypted an old snapshot, and gets a new one.
 */
@Tag("both-products-weekly")
final class ReplaceKeysIT {
  private static final Pattern NEW_KEY = Pattern.compile("Key \\d: ([\\w+/=]+)");

  private final Page page = Page.read("docs/outage/replace-keys.md");
  @AutoClose private final KeyedCluster shamir = new KeyedCluster(Unseal.SHAMIR, "");
  @AutoClose private final KeyedCluster auto = new KeyedCluster(Unseal.AUTO, "exposed");
  @AutoClose private final KeyedCluster wrongOrder = new KeyedCluster(Unseal.SHAMIR, "");

  ReplaceKeysIT() throws IOException {}

  /** The clusters share one test, because it waits for three minutes. */
  @Test
  void onlyThePagesOrderShutsOutRetiredKeys() throws Exception {
    Map<KeyedCluster, KeyHunter> intruders = new HashMap<>();
    for (KeyedCluster cluster : List.of(shamir, auto, wrongOrder)) {
      intruders.put(cluster, cluster.hunter(cluster.snapshot()));
    }
    List<String> retired = auto.shares();

    abandonRekey(shamir);
    rotate(shamir);
    replaceKeys(shamir, "Shamir keys");
    rotate(auto);
    replaceKeys(auto, "auto-unseal");
    replaceKeys(wrongOrder, "Shamir keys");
    rotate(wrongOrder);
    assertThat(page.text()).contains("Wait three minutes");
    Thread.sleep(Duration.ofMinutes(3));

    assertThat(readsNewSecret(intruders.get(shamir), shamir)).as("Shamir").isFalse();
    assertThat(readsNewSecret(intruders.get(auto), auto)).as("auto-unseal").isFalse();
    assertThat(readsNewSecret(intruders.get(wrongOrder), wrongOrder)).as("rekey first").isTrue();
    new Aftermath(
            auto, List.of(retired), auto.enableAudit("file"), new BackupFunction(auto.admin()))
        .assertHealthy();
  }

  /** Shows the page's signs of a rekey that hasn't succeeded. */
  private void abandonRekey(KeyedCluster cluster) throws Exception {
    String init = commandsFor("Shamir keys").getFirst();
    String enterKey = commandsFor("Shamir keys").getLast();
    assertThat(page.section("Steps").text())
        .containsSubsequence("`rekeyed`", "`Progress`", "`Started false`", "Wait three minutes");

    cluster.type(init, _ -> "");
    assertThat(enter(cluster, enterKey, cluster.shares().getFirst()))
        .containsPattern("Progress +1/")
        .doesNotContain("Key 1: ", "rekeyed");
    cluster.restart();
    assertThat(cluster.type(enterKey + " -status", _ -> "")).containsPattern("Started +false");
  }

  private List<String> commandsFor(String seal) {
    String product = Product.chosen() == Product.VAULT ? "Vault" : "OpenBao";
    return page.section(product + " with " + seal).commands().lines().toList();
  }

  private static String enter(KeyedCluster cluster, String command, String share) throws Exception {
    return cluster.type(command, shown -> shown.endsWith("(will be hidden): ") ? share : "");
  }

  private void rotate(KeyedCluster cluster) throws Exception {
    cluster.type(page.section("Steps").command("vault operator"), _ -> "");
  }

  private void replaceKeys(KeyedCluster cluster, String seal) throws Exception {
    String screen = "";
    for (String line : commandsFor(seal)) {
      boolean isForKeyHolders = line.contains(" operator ") && !line.contains("-init");
      for (String share : isForKeyHolders ? cluster.shares() : List.of("")) {
        screen = enter(cluster, line, share);
      }
      if (isForKeyHolders) {
        assertThat(screen).containsAnyOf("Key 1: ", "rekeyed").doesNotContain("Progress");
      }
    }
    cluster.useShares(NEW_KEY.matcher(screen).results().map(key -> key.group(1)).limit(3).toList());
  }

  private static boolean readsNewSecret(KeyHunter intruder, KeyedCluster cluster)
      throws IOException {
    new BaoSetup(cluster.admin()).kv("kv").write("db", Map.of("password", "written-afterwards"));
    Path later = cluster.snapshot();
    assertThat(cluster.hunter(later).read(later).toString())
        .as("with the new keys")
        .contains("written-afterwards");
    return intruder.read(later).toString().contains("written-afterwards");
  }
}
