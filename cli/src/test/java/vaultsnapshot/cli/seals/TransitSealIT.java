package vaultsnapshot.cli.seals;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Clusters that another server unseals: a Vault with the key "old", and an OpenBao with "new". */
@Tag("vault")
final class TransitSealIT {
  private static final Map<String, String> SECRET = Map.of("password", "survives");
  private static final String PREFIX = "VAULT_TRANSIT_SEAL_";

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster unsealer;
  @AutoClose private static LocalCluster old;
  @AutoClose private static LocalCluster target;
  private static final Map<String, String> TRANSIT = new HashMap<>();

  /** Vault's snapshot from before the rotation of its seal's key. */
  private static String snapshot;

  @BeforeAll
  static void start() {
    unsealer = LocalCluster.builder().product(Product.OPENBAO).start();
    unsealer.admin().post("sys/mounts/team/seals", Json.of("type", "transit"));
    unsealer.admin().post("team/seals/keys/old");
    unsealer.admin().post("team/seals/keys/new");
    unsealer
        .variables()
        .forEach((name, value) -> TRANSIT.put(name.replace("VAULT_", PREFIX), value));
    TRANSIT.put(PREFIX + "MOUNT_PATH", "team/seals/");
    old = sealedBy(Product.VAULT, TRANSIT, "old");
    target = sealedBy(Product.OPENBAO, TRANSIT, "new");
    new BaoSetup(old.admin()).kv("kv").write("db", SECRET);
    snapshot = old.admin().snapshot(folder.resolve("old.snap")).toString();
    unsealer.admin().post("team/seals/keys/old/rotate");
  }

  @Test
  void snapshotIsComparedAfterARotation() {
    new KvStore(old.admin(), "kv").write("other", SECRET);

    assertThat(cli(old, TRANSIT, "old").run("diff", snapshot).assertExitCode(0).out())
        .contains("kv/other");
  }

  @Test
  void unreadableEarlierSnapshotMattersOnlyWithTwoKeys() throws IOException {
    Map<String, String> bucket = Buckets.newBucket("prod");
    Buckets.put(
        bucket,
        "prod/20260101T000000Z.snap",
        Files.writeString(folder.resolve("junk"), "no archive"));
    Buckets.put(bucket, "prod/20260102T000000Z.snap", Path.of(snapshot));
    Map<String, String> all = new HashMap<>(TRANSIT);
    all.putAll(bucket);

    assertThat(cli(old, all, "old").run("verify", "--decrypt", "--json").assertExitCode(0).out())
        .contains("Forgery\": true");
    assertThat(
            cli(old, all, "old,new").run("verify", "--decrypt", "--json").assertExitCode(0).out())
        .contains("Forgery\": false");
    assertThat(
            cli(target, all, "old,new")
                .run("restore", "newest", "--copy", "--dry-run")
                .assertExitCode(0)
                .err())
        .contains("couldn't be compared");
  }

  @Test
  void secretIsRecovered() {
    KvStore kv = new KvStore(old.admin(), "kv");
    kv.delete("db");

    cli(old, TRANSIT, "old")
        .answer(List.of("yes"), "recover", "kv/db", "--snapshot", snapshot)
        .assertExitCode(0);

    assertThat(kv.read("db")).contains(SECRET);
  }

  @Test
  void snapshotMovesToAClusterWithAnotherKey() {
    assertThat(cli(target, TRANSIT, "old,new").run(restore(snapshot)).assertExitCode(0).out())
        .contains("Mode      A move");

    target.restart();
    assertThat(new KvStore(target.admin(), "kv").read("db")).contains(SECRET);
  }

  @Test
  void scriptWithTwoKeysMustChooseCopyOrMove() {
    try (LocalCluster empty = sealedBy(Product.VAULT, TRANSIT, "new")) {
      Result refused =
          cli(empty, TRANSIT, "old,new").run("restore", snapshot, "--confirm=127.0.0.1");

      refused.assertExitCode(ExitCode.USAGE);
      assertThat(refused.err()).contains("--copy or --move is missing");
    }
  }

  @Test
  void ownSnapshotIsRewrittenAfterTheSealMovedToAnotherKey() throws IOException {
    Path history = Files.createDirectory(folder.resolve("migration"));
    JsonObject first = seal(TRANSIT, "old");
    JsonArray seals = new JsonArray();
    seals.add(Json.of("transit", first));
    try (LocalCluster cluster =
        LocalCluster.builder()
            .product(Product.OPENBAO)
            .autoUnseal("old")
            .configure(node -> node.add("seal", seals))
            .start()) {
      new BaoSetup(cluster.admin()).kv("kv").write("db", SECRET);
      String before = cluster.admin().snapshot(history.resolve("before.snap")).toString();
      new KvStore(cluster.admin(), "kv").delete("db");
      LocalNode node = cluster.leader();
      node.kill();
      seals.get(0).getAsJsonObject().getAsJsonObject("transit").addProperty("disabled", "true");
      seals.add(Json.of("transit", seal(TRANSIT, "new")));
      node.configure(List.of());
      node.start();
      cluster
          .keys()
          .recoveryKeys()
          .subList(0, 2)
          .forEach(key -> node.api().put("sys/unseal", Json.of("key", key, "migrate", true)));
      cluster.leader();
      seals.remove(0);
      node.configure(List.of());
      cluster.restart();
      cluster.leader();

      // The keyring shows that both snapshots are this cluster's, so a search reads both.
      cluster.admin().snapshot(history.resolve("after.snap"));
      assertThat(
              cli(cluster, TRANSIT, "old,new")
                  .answer(List.of("y", "n"), "recover", "kv/db", "--history", history.toString())
                  .out())
          .contains("1 to create");

      assertThat(cli(cluster, TRANSIT, "old").run("restore", before, "--dry-run").err())
          .contains("list both names");
      cli(cluster, TRANSIT, "old,new")
          .run("restore", before, "--no-backup", "--confirm=127.0.0.1")
          .assertExitCode(0);

      cluster.restart();
      assertThat(new KvStore(cluster.admin(), "kv").read("db")).contains(SECRET);
    }
  }

  @Test
  void copyWithAnotherTransitKeyGetsNoWarning() {
    assertThat(
            cli(target, TRANSIT, "old,new")
                .run("restore", snapshot, "--copy", "--dry-run")
                .assertExitCode(0)
                .out())
        .doesNotContain("same seal key");
  }

  @Test
  void stoppedUnsealerIsNoDamage() {
    LocalNode node = unsealer.leader();
    node.kill();
    try {
      String shamir = OpenableSnapshots.file("snapshot.snap").toString();
      Result down = cli(target, TRANSIT, "new").answer(OpenableSnapshots.shares(), restore(shamir));

      down.assertExitCode(ExitCode.FAILED);
      assertThat(down.err())
          .contains("This command needs a fresh snapshot", "can use its KMS key")
          .doesNotContain("damaged");
      assertThat(cli(target, TRANSIT, "old").run("verify", snapshot, "--decrypt").err())
          .contains("can't be decrypted with its 'transit' seal", "(transit seal): no connection");
    } finally {
      unsealer.startNode(node);
      unsealer.leader();
    }
  }

  @Test
  void tokenThatCantEncryptFailsInTheDryRun() {
    old.admin().post("sys/auth/userpass", Json.of("type", "userpass"));
    old.admin().post("auth/userpass/users/bob", Json.of("password", "secret"));
    String withBob = old.admin().snapshot(folder.resolve("bob.snap")).toString();
    old.admin().delete("auth/userpass/users/bob");
    String[] dryRun = {"recover", "auth/userpass/users/bob", "--snapshot", withBob, "--dry-run"};
    cli(old, TRANSIT, "old").run(dryRun).assertExitCode(0);
    Map<String, String> reader = new HashMap<>(TRANSIT);
    reader.put(PREFIX + "TOKEN", token(unsealer, "team/seals/decrypt/*", "update"));

    Result refused = cli(old, reader, "old").run(dryRun);

    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("has the 'update' capability on team/seals/encrypt/old");
  }

  /**
   * The node would accept this snapshot, because its checksums have the key's new version. No other
   * test may restart Vault, which then encrypts its root key with that version.
   */
  @Test
  void disabledKeyVersionIsNoticedBeforeTheRestore() {
    String rotated = old.admin().snapshot(folder.resolve("rotated.snap")).toString();
    String[] dryRun = {"restore", rotated, "--dry-run"};
    assertThat(
            withoutFirstVersion(() -> cli(old, TRANSIT, "old").run(dryRun)).assertExitCode(0).out())
        .as("before the node's restart")
        .contains("v1). If that version is disabled", "min_decryption_version");

    old.restart();
    assertThat(cli(old, TRANSIT, "old").run(dryRun).assertExitCode(0).out())
        .doesNotContain("will stay sealed");

    Result refused = withoutFirstVersion(() -> cli(old, TRANSIT, "old").run(restore(rotated)));
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("would stay sealed", "min_decryption_version");
    CommandRunner keyless = cli(old, Map.of(), "");
    Result stopped = keyless.run(restore(rotated)).assertExitCode(ExitCode.FAILED);
    assertThat(stopped.out())
        .contains("v1). If that version is disabled", PREFIX + "ADDR isn't set");
    assertThat(stopped.err())
        .contains("not changed", "stays sealed", "retired ones work again", PREFIX + "TOKEN");
    assertThat(
            keyless
                .onTerminal(List.of("127.0.0.1"), "restore", rotated, "--no-backup")
                .assertExitCode(0)
                .out())
        .containsSubsequence("Restored.", "will stay sealed after its next restart");
  }

  private static Result withoutFirstVersion(Supplier<Result> command) {
    unsealer.admin().post("team/seals/keys/old/config", Json.of("min_decryption_version", 2));
    try {
      return command.get();
    } finally {
      unsealer.admin().post("team/seals/keys/old/config", Json.of("min_decryption_version", 1));
    }
  }

  @Test
  void tokenThatCantRestoreFailsInTheDryRun() {
    Map<String, String> reader = Map.of("VAULT_TOKEN", token(old, "*", "read", "list"));

    Result refused = cli(old, reader, "").run("restore", snapshot, "--dry-run");

    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err())
        .contains("path \"sys/storage/raft/snapshot\" { capabilities = [\"read\", \"update\"");
  }

  private static String token(LocalCluster cluster, String path, String... capabilities) {
    new BaoSetup(cluster.admin())
        .policy(
            "limited",
            "path \"%s\" { capabilities = [\"%s\"] }"
                .formatted(path, String.join("\", \"", capabilities)));
    return cluster.admin().createTokenWithPolicy("limited");
  }

  @Test
  void wrongKeyIsNamed() {
    Result wrongKey = cli(target, TRANSIT, "new").run("verify", snapshot, "--decrypt");
    assertThat(wrongKey.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(wrongKey.err())
        .contains(
            snapshot + " can't be decrypted with its 'transit' seal",
            "This transit key doesn't decrypt the snapshot",
            PREFIX + "KEY_NAME");
  }

  @Test
  void deniedTokenIsNotShown() {
    Map<String, String> denied = new HashMap<>(TRANSIT);
    denied.put(PREFIX + "TOKEN", "expired-token");
    assertThat(cli(target, denied, "old").run("verify", snapshot, "--decrypt").err())
        .contains(PREFIX + "TOKEN has the 'update' capability on team/seals/decrypt/old")
        .doesNotContain("expired-token");
  }

  @Test
  void missingVariablesOfTheRunningClusterAreNamed() {
    Result unset =
        cli(target, Map.of(), "")
            .answer(
                OpenableSnapshots.shares(),
                restore(OpenableSnapshots.file("snapshot.snap").toString()));
    assertThat(unset.err())
        .contains(
            "Can't use the running cluster's 'transit' seal",
            PREFIX + "ADDR isn't set",
            PREFIX + "TOKEN isn't set")
        .doesNotContain("The snapshot");
  }

  private static String[] restore(String snapshot) {
    return new String[] {"restore", snapshot, "--move", "--no-backup", "--confirm", "127.0.0.1"};
  }

  private static LocalCluster sealedBy(Product product, Map<String, String> transit, String key) {
    return LocalCluster.builder()
        .product(product)
        .autoUnseal(key)
        .configure(node -> node.add("seal", Json.of("transit", seal(transit, key))))
        .start();
  }

  private static JsonObject seal(Map<String, String> transit, String key) {
    return Json.of(
        "address", transit.get(PREFIX + "ADDR"),
        "token", transit.get(PREFIX + "TOKEN"),
        "tls_ca_cert", transit.get(PREFIX + "CACERT"),
        "mount_path", transit.get(PREFIX + "MOUNT_PATH"),
        "key_name", key);
  }

  private static CommandRunner cli(LocalCluster cluster, Map<String, String> transit, String keys) {
    Map<String, String> all = cluster.variables(transit);
    all.put(PREFIX + "KEY_NAME", keys);
    return new CommandRunner(all);
  }
}
