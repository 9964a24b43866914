package vaultsnapshot.programs.demo;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.cli.CommandLineProcess;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.Events;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.ClusterKeys;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.servers.function.FunctionProcess;
import vaultsnapshot.support.servers.function.SamCli;

/**
 * Backs up a real OpenBao, destroys a secret, and recovers it from the snapshot. {@code ./demo}
 * builds and runs it.
 */
public final class Demo {
  private static final String BUCKET = "vault-snapshots";
  private static final String CLUSTER = "demo";
  private static final String SECRET = "secret/app/db";
  private static final String VARIABLES_FILE = "target/demo-env.json";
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

  /** Runs the demo. With {@code --sam-local}, SAM CLI runs the function in Docker. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Instant start = Instant.now();
    say("Starting OpenBao and a local S3 ...");
    try (LocalCluster vault = LocalCluster.start(1);
        WorkFolder folder = WorkFolder.temporary("demo")) {
      Demo demo = new Demo(vault, folder);
      demo.writeSecret();
      Map<String, String> environment = demo.install();
      show(
          List.of(arguments).contains("--sam-local")
              ? demo.backUpWithSam(environment)
              : backUp(environment));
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

  /** Creates the login and the bucket, and returns the function's variables. */
  private Map<String, String> install() {
    BaoSetup setup = new BaoSetup(admin);
    setup.snapshotPolicy();
    setup.enableAuth("approle", "approle");
    BaoSetup.AppRole role =
        setup.appRole("approle", "snapshot", List.of(BaoSetup.SNAPSHOT_POLICY), Map.of());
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

  private static JsonObject backUp(Map<String, String> environment) {
    say("");
    say("EventBridge invokes the function. It downloads, verifies and stores a snapshot:");
    FunctionOptions options = FunctionOptions.packaged(environment).using(LocalAws.shared());
    try (FunctionProcess function = FunctionProcess.start(options)) {
      return json(function.invoke(Events.scheduledAt(Instant.now()), TIMEOUT).successBody());
    }
  }

  private JsonObject backUpWithSam(Map<String, String> environment)
      throws IOException, InterruptedException {
    Map<String, String> variables = new TreeMap<>(environment);
    variables.putAll(SamCli.serverVariables(vault.leader().address(), LocalAws.shared()));
    String text =
        new GsonBuilder().setPrettyPrinting().create().toJson(Map.of("Parameters", variables));
    Path project = InstalledTools.projectFolder();
    Files.writeString(project.resolve(VARIABLES_FILE), text);
    String command = "sam local invoke SnapshotFunction --env-vars " + VARIABLES_FILE;
    say("");
    say("$ cat " + VARIABLES_FILE);
    say(text);
    say("$ " + command);
    return SamCli.invoke(command, project);
  }

  private static void show(JsonObject receipt) {
    // SAM's exit code is 0 also if the function fails.
    if (!text(receipt, "status").equals("stored")) {
      throw new IllegalStateException("The backup failed: " + receipt);
    }
    say("  stored   s3://" + BUCKET + "/" + text(receipt, "key"));
    say("  SHA-256  " + text(receipt, "sha256"));
  }

  private void destroySecret() {
    admin.delete("secret/metadata/app/db");
    say("");
    say("$ vault kv metadata delete " + SECRET);
    say("Vault can't bring this secret back. The snapshot shows what is missing, and has it:");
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
    CommandLineProcess command = new CommandLineProcess(folder.resolve(""), environment);
    say("");
    say("$ vault-snapshot diff newest");
    Result changes = command.answer(answers, "diff", "newest");
    if (!changes.out().equals("- " + SECRET + "\n")) {
      throw new IllegalStateException("diff failed: " + changes.out() + changes.err());
    }
    say((changes.out() + changes.err().lines().toList().getLast()).indent(2).stripTrailing());
    say("");
    say("$ vault-snapshot recover " + SECRET);
    Result result = command.answer(answers, "recover", SECRET);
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
