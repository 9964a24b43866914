package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.fakes.FakeKms;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.servers.vault.SampleData;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Clusters take snapshots of clusters with other unseal keys, and keep their own keys. */
@Tag("both-products-weekly")
final class RewrittenRestoreIT {
  private static final Map<String, String> VALUE = Map.of("value", "original");

  @TempDir private static Path folder;
  private static final String BUCKET = "rewritten-" + UUID.randomUUID();

  private static final Map<String, String> BUCKET_SETTINGS =
      Map.of("SNAPSHOT_BUCKET", BUCKET, "CLUSTER_NAME", "target");

  private static final String SEAL_KEY = "seal-key";

  /** What an administrator types for auto-unseal. Vault uses AWS KMS, which needs nothing. */
  private static final List<String> TYPED_SEAL_KEY =
      Product.chosen() == Product.VAULT ? List.of() : List.of(LocalNode.sealKey(SEAL_KEY));

  @AutoClose private static LocalCluster original;
  private static SampleData data;
  private static String snapshot;

  @BeforeAll
  static void start() {
    LocalAws.shared().createBucket(BUCKET);
    original = LocalCluster.start(1);
    data = SampleData.create(original.admin());
    snapshot = original.admin().snapshot(folder.resolve("original.snap")).toString();
  }

  @Test
  void clusterKeepsItsKeysAndRootTokenAndTakesItsDataBackWithoutBucket() throws Exception {
    try (LocalCluster target = LocalCluster.start(3)) {
      new BaoSetup(target.admin()).kv("present").write("data", VALUE);
      Result done =
          cli(target, Map.of())
              .answer(
                  keys(original, target), "restore", snapshot, "--copy", "--confirm", "127.0.0.1");
      done.assertExitCode(ExitCode.SUCCESS);
      assertThat(done.out()).contains("No node needs a restart");
      for (LocalNode node : target.nodes()) {
        node.awaitUnsealed();
      }
      data.assertUsable(target.admin());
      Matcher undo = Pattern.compile("vault-snapshot (restore /.+)").matcher(done.out());
      assertThat(undo.find()).as(done.out()).isTrue();
      assertThat(done.out()).contains("(your current token").doesNotContain("after a rollback");
      List<String> command = new ArrayList<>(List.of(undo.group(1).split(" ")));
      command.addAll(List.of("--confirm", "127.0.0.1"));
      Result undone =
          runner(target, Map.of()).answer(keys(target, target), command.toArray(String[]::new));
      undone.assertExitCode(ExitCode.SUCCESS);
      assertThat(new KvStore(target.admin(), "present").read("data")).isEqualTo(Optional.of(VALUE));

      BaoApi foreignRoot = target.admin().withToken(original.keys().rootToken());

      assertThat(foreignRoot.statusOf("sys/mounts")).hasValue(403);
      assertThat(target.admin().statusOf("sys/mounts")).hasValue(200);
      assertThat(undone.out()).doesNotContain(original.keys().rootToken());
    }
  }

  private static void runRevocations(LocalCluster cluster, String output) throws Exception {
    Map<String, String> variables = variables(cluster, Map.of("HOME", folder.toString()));
    variables.remove("VAULT_ADDR");
    for (String line : output.lines().filter(each -> each.contains(" token revoke ")).toList()) {
      String command = line.replaceFirst(" (bao|vault) ", " \"\\$0\" ");
      ProcessBuilder shell =
          new ProcessBuilder("sh", "-c", command, Product.chosen().program().toString());
      shell.environment().clear();
      shell.environment().putAll(variables);
      assertThat(shell.start().waitFor()).as(line).isZero();
    }
  }

  @Test
  void originalDoesNotBecomeItsOwnCopy() {
    Result refused =
        runner(original, Map.of())
            .answer(keys(original), "restore", snapshot, "--copy", "--confirm", "127.0.0.1");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("itself", "The cluster was not changed");
  }

  @Test
  void clusterKeepsItsSeal() {
    try (LocalCluster target = LocalCluster.builder().autoUnseal(SEAL_KEY).start()) {
      List<String> answers = new ArrayList<>(keys(original));
      answers.addAll(TYPED_SEAL_KEY);
      Result done =
          runner(target, Map.of())
              .answer(answers, "restore", snapshot, "--move", "--confirm", "127.0.0.1");
      done.assertExitCode(ExitCode.SUCCESS);
      assertThat(done.out())
          .contains("Backed up this new cluster's current data")
          .doesNotContain("To roll back", "Warning");
      data.assertUsable(target.admin());
      target.addNode(SEAL_KEY);
    }
  }

  @Test
  void clusterTakesSnapshotOfOldVaultWithAwsKms() throws IOException {
    String recorded =
        OpenableSnapshots.file("vault-1.15.3-awskms.snap").toAbsolutePath().toString();
    try (FakeKms kms = new FakeKms("vault-1.15.3-awskms.json");
        LocalCluster target = LocalCluster.start(1)) {
      Result done =
          cli(target, kms.environment())
              .answer(keys(target), "restore", recorded, "--move", "--confirm", "127.0.0.1");
      done.assertExitCode(ExitCode.SUCCESS);
      assertThat(target.admin().get("secret/data/app/db").data().getAsJsonObject("data"))
          .hasToString("{\"password\":\"auto-unsealed\"}");
      target.addNode();
    }
  }

  @Test
  @Tag("openbao-only")
  void backupOfACopyStaysOutOfTheOriginalsFolder(@TempDir Path parent) throws IOException {
    Path oddFolder = Files.createDirectory(parent.resolve("a $(b)"));
    Map<String, String> production =
        Map.of("SNAPSHOT_BUCKET", BUCKET, "CLUSTER_NAME", "production");
    assertThat(runner(original, production).run("snapshot").exitCode()).isZero();
    try (LocalCluster staging = LocalCluster.start(1)) {
      new BaoSetup(staging.admin()).kv("present").write("data", VALUE);
      Map<String, String> variables = new HashMap<>(variables(staging, production));
      // The launcher sets this property if the CLI isn't on the PATH.
      variables.put("JAVA_TOOL_OPTIONS", "-Dvaultsnapshot.program=./vault-snapshot");
      Result done =
          new CommandLineProcess(oddFolder, variables)
              .answer(
                  keys(original, staging), "restore", "newest", "--copy", "--confirm", "127.0.0.1");
      done.assertExitCode(0);
      assertThat(done.out()).contains(" ./vault-snapshot restore ", "--no-backup");
      assertThat(Path.of(PrintedCommand.backupIn(done.out()).orElseThrow()))
          .exists()
          .hasParent(oddFolder);
      assertThat(runner(original, production).run("list").out()).contains("1 of 1");
    }
  }

  /** The cluster keeps its keys even if nothing but the command knew that it was restored. */
  @Test
  void killedCommandLeavesEitherTheOldOrTheNewData() {
    try (LocalCluster target = LocalCluster.start(1)) {
      // admin() waits for a leader, which never comes once the node has sealed itself.
      BaoApi admin = target.admin();
      new BaoSetup(admin).kv("present").write("data", VALUE);
      for (String step :
          List.of(
              "Backed up",
              RestoreStageTexts.describeStage(RestoreStage.SENDING),
              RestoreStageTexts.describeStage(RestoreStage.APPLYING))) {
        CommandLineProcess.Running command =
            cli(target, Map.of())
                .start(
                    keys(original, target),
                    "restore",
                    snapshot,
                    "--copy",
                    "--confirm",
                    "127.0.0.1");
        command.awaitOutput(step);
        command.process().destroyForcibly();

        LocalNode node = target.nodes().getFirst();
        Waiting.until(
            "either data",
            Duration.ofMinutes(1),
            () -> {
              if (node.isSealed()) {
                node.unseal(target.keys());
              }
              // A node that has accepted the snapshot can serve its old data for a moment longer.
              boolean accepted =
                  step.equals(RestoreStageTexts.describeStage(RestoreStage.APPLYING));
              return node.isUnsealed()
                  && (hasNewData(admin) ? !hasOldData(admin) : !accepted && hasOldData(admin));
            });
      }
      assertThat(hasNewData(target.admin())).isTrue();
    }
  }

  private static boolean hasOldData(BaoApi admin) {
    return admin.statusOf("present/data").equals(Optional.of(200));
  }

  private static boolean hasNewData(BaoApi admin) {
    return admin.statusOf("app/db").equals(Optional.of(200));
  }

  @Test
  void snapshotFromBeforeRekeyLeavesTheCurrentKeys() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      BaoApi admin = cluster.admin();
      KvStore store = new BaoSetup(admin).kv("app");
      store.write("db", VALUE);
      Path old = admin.snapshot(folder.resolve("before-rekey.snap"));
      ClusterKeys current = rekey(cluster);
      store.write("db", Map.of("value", "changed"));
      String newRoot =
          admin.post("auth/token/create-orphan", json("{'policies':['root'],'ttl':'1h'}")).token();

      List<String> answers = new ArrayList<>(keys(cluster));
      answers.addAll(current.unsealKeys());
      Result done =
          runner(cluster, BUCKET_SETTINGS)
              .answer(answers, "restore", old.toString(), "--confirm", "127.0.0.1");
      done.assertExitCode(ExitCode.SUCCESS);
      assertThat(done.out()).contains("except for root tokens, which stay valid");
      assertThat(admin.withToken(newRoot).statusOf("sys/mounts")).hasValue(200);
      runRevocations(cluster, done.out());
      assertThat(admin.withToken(newRoot).statusOf("sys/mounts")).hasValue(403);
      LocalNode node = cluster.leader();
      node.kill();
      node.start();
      node.unseal(current);
      cluster.leader();
      assertThat(store.read("db")).isEqualTo(Optional.of(VALUE));
    }
  }

  /** Replaces the unseal keys with a single one. */
  private static ClusterKeys rekey(LocalCluster cluster) {
    BaoApi admin = cluster.admin();
    // HashiCorp Vault has only the second path.
    String path =
        admin.statusOf("sys/rotate/root/init").equals(Optional.of(200))
            ? "sys/rotate/root/"
            : "sys/rekey/";
    BaoAnswer answer = admin.put(path + "init", json("{'secret_shares':1,'secret_threshold':1}"));
    String nonce = answer.dataOrBody().get("nonce").getAsString();
    for (String key : keys(cluster)) {
      answer = admin.put(path + "update", Json.of("key", key, "nonce", nonce));
    }
    return new ClusterKeys(
        cluster.keys().rootToken(),
        List.of(answer.dataOrBody().getAsJsonArray("keys_base64").get(0).getAsString()),
        1);
  }

  /** The copy knows an old end of the lease, and would delete the user that it belongs to. */
  @Test
  void copyLeavesCredentialsOfTheOriginalAlone() throws IOException {
    List<String> requests = new CopyOnWriteArrayList<>();
    HttpServer broker =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    broker.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestMethod());
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    broker.start();
    try (LocalCluster running = LocalCluster.builder().autoUnseal(SEAL_KEY).start();
        LocalCluster target = LocalCluster.start(1)) {
      BaoApi admin = running.admin();
      admin.post("sys/mounts/rabbitmq", json("{'type':'rabbitmq'}"));
      String address = "http://127.0.0.1:" + broker.getAddress().getPort();
      admin.post(
          "rabbitmq/config/connection",
          json(
              "{'connection_uri':'%s','username':'a','password':'b','verify_connection':false}",
              address));
      admin.post("rabbitmq/config/lease", json("{'ttl':'1s','max_ttl':'1h'}"));
      admin.post("rabbitmq/roles/app", json("{'vhosts':'{}','tags':'management'}"));
      JsonObject lease =
          Json.of("lease_id", admin.get("rabbitmq/creds/app").body().get("lease_id"));
      Path taken = admin.snapshot(folder.resolve("running.snap"));
      lease.addProperty("increment", "1h");
      admin.put("sys/leases/renew", lease);
      assertThat(requests).contains("PUT").doesNotContain("DELETE");

      List<String> answers = new ArrayList<>(TYPED_SEAL_KEY);
      answers.addAll(keys(target));
      Result done =
          runner(target, BUCKET_SETTINGS)
              .answer(answers, "restore", taken.toString(), "--copy", "--confirm", "127.0.0.1");
      done.assertExitCode(ExitCode.SUCCESS);
      assertThat(target.admin().statusOf("rabbitmq/roles/app")).isEqualTo(Optional.of(200));
      assertThat(target.admin().statusOf("sys/leases/lookup/rabbitmq/creds/app?list=true"))
          .isEqualTo(Optional.of(404));
      assertThat(requests).doesNotContain("DELETE");
    } finally {
      broker.stop(0);
    }
  }

  private static List<String> keys(LocalCluster... clusters) {
    List<String> lines = new ArrayList<>();
    for (LocalCluster cluster : clusters) {
      ClusterKeys keys = cluster.keys();
      lines.addAll(keys.quorum());
    }
    return lines;
  }

  private static CommandRunner runner(LocalCluster cluster, Map<String, String> bucket) {
    return new CommandRunner(variables(cluster, bucket));
  }

  private static CommandLineProcess cli(LocalCluster cluster, Map<String, String> bucket) {
    return new CommandLineProcess(folder, variables(cluster, bucket));
  }

  private static Map<String, String> variables(LocalCluster cluster, Map<String, String> bucket) {
    Map<String, String> variables = cluster.variables(bucket);
    variables.put("VAULT_ADDR", cluster.leader().address().toString());
    return variables;
  }
}
