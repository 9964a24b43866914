package vaultsnapshot.programs.demo;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.servers.function.FunctionProcess;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** The cluster and the bucket that the demo and the playground use. */
record DemoCluster(LocalCluster vault) {
  static final String BUCKET = "vault-snapshots";
  private static final String CLUSTER = "demo";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Enables KV v2 at {@code secret/}. */
  void enableKv() {
    BaoApi admin = vault.admin();
    admin.post("sys/mounts/secret", Json.of("type", "kv", "options", Json.of("version", "2")));
    // A new engine refuses requests until it has set up its versions.
    Waiting.until(
        "the KV engine", TIMEOUT, () -> admin.statusOf("secret/config").equals(Optional.of(200)));
  }

  /** Creates the login and the bucket, and returns the function's variables. */
  Map<String, String> install() {
    BaoSetup.AppRole role = new BaoSetup(vault.admin()).createSnapshotAppRole("snapshot");
    JsonObject credentials = new JsonObject();
    credentials.addProperty("role_id", role.roleId());
    credentials.addProperty("secret_id", role.secretId());
    credentials.addProperty("ca_cert", vault.ca().pem());
    // A container reaches the server under an address that isn't in its certificate.
    credentials.addProperty("tls_server_name", "localhost");
    LocalAws aws = LocalAws.shared();
    aws.secretsManager()
        .createSecret(secret -> secret.name(CLUSTER).secretString(credentials.toString()));
    aws.createBucket(BUCKET);
    return Map.of(
        "VAULT_ADDR", vault.vaultAddress(),
        "CREDENTIALS_SECRET", CLUSTER,
        "SNAPSHOT_BUCKET", BUCKET,
        "CLUSTER_NAME", CLUSTER);
  }

  /** Returns an administrator's variables. */
  Map<String, String> userVariables() {
    return vault.variables(Map.of("SNAPSHOT_BUCKET", BUCKET, "CLUSTER_NAME", CLUSTER));
  }

  /** Runs the packaged function, and returns its receipt. */
  static JsonObject backUp(Map<String, String> functionVariables, String event) {
    FunctionOptions options = FunctionOptions.packaged(functionVariables).using(LocalAws.shared());
    try (FunctionProcess function = FunctionProcess.start(options)) {
      return Json.parseObject(function.invoke(event, TIMEOUT).successBody()).orElseThrow();
    }
  }
}
