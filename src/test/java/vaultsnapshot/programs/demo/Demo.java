package vaultsnapshot.programs.demo;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import vaultsnapshot.cli.CommandLineProcess;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.Events;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.ClusterKeys;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.servers.function.FunctionProcess;

/**
 * Backs up a real OpenBao, destroys a secret, and recovers it from the snapshot. {@code ./demo}
 * builds and runs it.
 */
public final class Demo {
  private static final String BUCKET = "vault-snapshots";
  private static final String CLUSTER = "demo";
  private static final String SECRET = "secret/app/db";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final LocalCluster vault;
  private final BaoApi admin;
  private final Path caFile;

  private Demo(LocalCluster vault, WorkFolder folder) {
    this.vault = vault;
    this.admin = vault.admin();
    this.caFile = folder.resolve("ca.pem");
    vault.ca().writePem(caFile);
  }

  /** Runs the demo. */
  public static void main(String[] arguments) {
    Instant start = Instant.now();
    say("Starting OpenBao and a local S3 ...");
    try (LocalCluster vault = LocalCluster.start(1);
        WorkFolder folder = WorkFolder.temporary("demo")) {
      Demo demo = new Demo(vault, folder);
      demo.writeSecret();
      demo.backUp();
      demo.destroySecret();
      demo.recover(folder);
      say("");
      say("Done in " + Duration.between(start, Instant.now()).toSeconds() + " seconds.");
    }
    // LocalStack ends with the JVM.
    System.exit(0);
  }

  private void writeSecret() {
    admin.post("sys/mounts/secret", json("{\"type\": \"kv\", \"options\": {\"version\": \"2\"}}"));
    admin.post("secret/data/app/db", json("{\"data\": {\"password\": \"correct horse\"}}"));
    say("");
    say("$ vault kv put " + SECRET + " password='correct horse'");
  }

  private void backUp() {
    BaoSetup setup = new BaoSetup(admin);
    setup.snapshotPolicy();
    setup.enableAuth("approle", "approle");
    BaoSetup.AppRole role =
        setup.appRole("approle", "snapshot", List.of(BaoSetup.SNAPSHOT_POLICY), Map.of());
    JsonObject credentials = new JsonObject();
    credentials.addProperty("role_id", role.roleId());
    credentials.addProperty("secret_id", role.secretId());
    credentials.addProperty("ca_cert", vault.ca().pem());
    LocalAws aws = LocalAws.shared();
    aws.secretsManager()
        .createSecret(secret -> secret.name(CLUSTER).secretString(credentials.toString()));
    aws.createBucket(BUCKET);

    say("");
    say("EventBridge invokes the function. It downloads, verifies and stores a snapshot:");
    Map<String, String> environment =
        Map.of(
            "VAULT_ADDR", vault.vaultAddress(),
            "CREDENTIALS_SECRET", CLUSTER,
            "SNAPSHOT_BUCKET", BUCKET,
            "CLUSTER_NAME", CLUSTER);
    FunctionOptions options = FunctionOptions.packaged(environment).using(aws);
    try (FunctionProcess function = FunctionProcess.start(options)) {
      JsonObject receipt =
          json(function.invoke(Events.scheduledAt(Instant.now()), TIMEOUT).successBody());
      say("  stored   s3://" + BUCKET + "/" + text(receipt, "key"));
      say("  SHA-256  " + text(receipt, "sha256"));
    }
  }

  private void destroySecret() {
    admin.delete("secret/metadata/app/db");
    say("");
    say("$ vault kv metadata delete " + SECRET);
    say("Vault can't bring this secret back. The snapshot can:");
  }

  private void recover(WorkFolder folder) {
    ClusterKeys keys = vault.keys();
    List<String> answers = new ArrayList<>(keys.unsealKeys().subList(0, keys.threshold()));
    answers.add("yes");
    Map<String, String> environment =
        Map.of(
            "VAULT_ADDR", vault.vaultAddress(),
            "VAULT_CACERT", caFile.toString(),
            "VAULT_TOKEN", keys.rootToken(),
            "SNAPSHOT_BUCKET", BUCKET,
            "CLUSTER_NAME", CLUSTER);
    say("");
    say("$ vault-snapshot recover " + SECRET);
    Result result =
        new CommandLineProcess(folder.resolve(""), environment).answer(answers, "recover", SECRET);
    say((result.err() + result.out()).strip().indent(2).stripTrailing());
    say("");
    say("$ vault kv get -field=password " + SECRET);
    JsonObject data = admin.get("secret/data/app/db").data().getAsJsonObject("data");
    say(text(data, "password"));
  }

  private static JsonObject json(String text) {
    return Json.object(text).orElseThrow(() -> new IllegalStateException("not JSON: " + text));
  }

  private static String text(JsonObject object, String name) {
    return Json.text(object, name).orElse("");
  }

  private static void say(String line) {
    System.out.println(line);
  }
}
