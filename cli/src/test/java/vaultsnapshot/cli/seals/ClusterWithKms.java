package vaultsnapshot.cli.seals;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** HashiCorp Vault with a KMS key of its own, one secret, and one backup in a bucket. */
final class ClusterWithKms implements AutoCloseable {
  static final Map<String, String> SECRET = Map.of("password", "survives");

  final String bucket = "spare-" + UUID.randomUUID();

  private final String kmsKey = "key-of-" + bucket;
  private final LocalCluster cluster =
      LocalCluster.builder().product(Product.VAULT).autoUnseal(kmsKey).start();

  ClusterWithKms() {
    new BaoSetup(cluster.admin()).kv("kv").write("db", SECRET);
    LocalAws.shared().createBucket(bucket);
    backUp("a");
  }

  BaoApi admin() {
    return cluster.admin();
  }

  /** Returns enough of the recovery keys that the cluster had at its start. */
  List<String> firstRecoveryKeys() {
    return cluster.keys().recoveryKeys().subList(1, 3);
  }

  CommandRunner cli() {
    return cli(cluster);
  }

  /** Returns the commands for another cluster, with this one's bucket. */
  CommandRunner cli(LocalCluster target) {
    return new CommandRunner(
        target.variables(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "prod")));
  }

  void backUp(String label) {
    cli().run("snapshot", "--label", label).assertExitCode(0);
  }

  /** Returns three new recovery keys, all of which are needed. */
  List<String> replaceRecoveryKeys() {
    return rekey("sys/rekey-recovery-key", 3, firstRecoveryKeys()).strings("keys_base64");
  }

  void replaceRootKey(List<String> recoveryKeys) {
    rekey("sys/rekey", 1, recoveryKeys);
  }

  void loseKmsKey() {
    LocalAws.shared().disableKmsKey(kmsKey);
  }

  private BaoAnswer rekey(String path, int count, List<String> keys) {
    BaoApi admin = cluster.admin();
    JsonObject numbers = Json.of("secret_shares", count, "secret_threshold", count);
    String nonce = admin.put(path + "/init", numbers).body().get("nonce").getAsString();
    return keys.stream()
        .map(key -> admin.put(path + "/update", Json.of("key", key, "nonce", nonce)))
        .toList()
        .getLast();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
