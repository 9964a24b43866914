package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.KvStore;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.LocalNode;
import vaultsnapshot.support.servers.Product;

/** Clusters that another server unseals, and clusters whose static key was rotated. */
final class OtherSealsIT {
  private static final Map<String, String> SECRET = Map.of("password", "survives");
  private static final String PREFIX = "VAULT_TRANSIT_SEAL_";

  @TempDir private Path folder;

  @Test
  void transitSnapshotsAreReadAndRestored() {
    try (LocalCluster unsealer = LocalCluster.start(Product.OPENBAO, 1)) {
      unsealer.admin().post("sys/mounts/team/seals", Json.of("type", "transit"));
      unsealer.admin().post("team/seals/keys/old");
      unsealer.admin().post("team/seals/keys/new");
      Map<String, String> transit = new HashMap<>();
      variables(unsealer)
          .forEach((name, value) -> transit.put(name.replace("VAULT_", PREFIX), value));
      transit.put(PREFIX + "MOUNT_PATH", "team/seals/");
      String snapshot;
      try (LocalCluster old = sealedBy(Product.VAULT, transit, "old")) {
        new BaoSetup(old.admin()).kv("kv").write("db", SECRET);
        snapshot = old.admin().snapshot(folder.resolve("old.snap")).toString();
        new KvStore(old.admin(), "kv").write("other", SECRET);
        unsealer.admin().post("team/seals/keys/old/rotate");
        assertThat(succeed(cli(old, transit, "old").run("diff", snapshot)).out())
            .contains("kv/other");
        KvStore kv = new KvStore(old.admin(), "kv");
        kv.delete("db");
        succeed(
            cli(old, transit, "old")
                .answer(List.of("yes"), "recover", "kv/db", "--snapshot", snapshot));
        assertThat(kv.read("db")).contains(SECRET);
        tokenThatCantEncryptFailsInTheDryRun(unsealer, old, transit);
        disabledKeyVersionIsNoticedBeforeTheRestore(unsealer, old, transit);
        tokenThatCantRestoreFailsInTheDryRun(old, snapshot);
      }
      try (LocalCluster target = sealedBy(Product.OPENBAO, transit, "new")) {
        errorsFitTheSeal(target, transit, snapshot);
        assertThat(succeed(cli(target, transit, "old,new").run(restore(snapshot))).out())
            .contains("Kind      A move");
        restart(target);
        assertThat(new KvStore(target.admin(), "kv").read("db")).contains(SECRET);

        unsealer.leader().kill();
        String shamir = OpenableSnapshots.file("snapshot.snap").toString();
        Result down =
            cli(target, transit, "new").answer(OpenableSnapshots.shares(), restore(shamir));
        assertThat(down.exitCode()).as(down.err()).isEqualTo(ExitCode.FAILED);
        assertThat(down.err())
            .contains("The running cluster couldn't send", "can use its seal")
            .doesNotContain("damaged");
        assertThat(cli(target, transit, "old").run("verify", snapshot, "--decrypt").err())
            .contains("has the seal 'transit'", "(transit seal): no connection");
      }
    }
  }

  private void tokenThatCantEncryptFailsInTheDryRun(
      LocalCluster unsealer, LocalCluster cluster, Map<String, String> transit) {
    cluster.admin().post("sys/auth/userpass", Json.of("type", "userpass"));
    cluster.admin().post("auth/userpass/users/bob", Json.of("password", "secret"));
    String snapshot = cluster.admin().snapshot(folder.resolve("bob.snap")).toString();
    cluster.admin().delete("auth/userpass/users/bob");
    String[] dryRun = {"recover", "auth/userpass/users/bob", "--snapshot", snapshot, "--dry-run"};
    succeed(cli(cluster, transit, "old").run(dryRun));

    Map<String, String> reader = new HashMap<>(transit);
    reader.put(PREFIX + "TOKEN", token(unsealer, "team/seals/decrypt/*", "update"));
    Result refused = cli(cluster, reader, "old").run(dryRun);
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("may update team/seals/encrypt/old");
  }

  /** The node would accept this snapshot, because its checksums have the key's new version. */
  private void disabledKeyVersionIsNoticedBeforeTheRestore(
      LocalCluster unsealer, LocalCluster cluster, Map<String, String> transit) {
    String snapshot = cluster.admin().snapshot(folder.resolve("rotated.snap")).toString();
    String[] dryRun = {"restore", snapshot, "--dry-run"};
    unsealer.admin().post("team/seals/keys/old/config", Json.of("min_decryption_version", 2));
    assertThat(succeed(cli(cluster, transit, "old").run(dryRun)).out())
        .as("before the node's restart")
        .contains("v1). If that version is disabled", "min_decryption_version");
    unsealer.admin().post("team/seals/keys/old/config", Json.of("min_decryption_version", 1));
    restart(cluster);
    assertThat(succeed(cli(cluster, transit, "old").run(dryRun)).out())
        .doesNotContain("stays sealed");

    unsealer.admin().post("team/seals/keys/old/config", Json.of("min_decryption_version", 2));
    Result refused = cli(cluster, transit, "old").run(restore(snapshot));
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("would stay sealed", "min_decryption_version");
    assertThat(succeed(cli(cluster, Map.of(), "").run(dryRun)).out())
        .contains("v1). If that version is disabled", PREFIX + "ADDR isn't set");
    unsealer.admin().post("team/seals/keys/old/config", Json.of("min_decryption_version", 1));
    assertThat(succeed(cli(cluster, Map.of(), "").run(restore(snapshot))).out())
        .containsSubsequence("Restored.", "stays sealed after its next restart");
  }

  private void tokenThatCantRestoreFailsInTheDryRun(LocalCluster cluster, String snapshot) {
    Map<String, String> reader = Map.of("VAULT_TOKEN", token(cluster, "*", "read", "list"));
    Result refused = cli(cluster, reader, "").run("restore", snapshot, "--dry-run");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("Your token may not restore");
  }

  private static String token(LocalCluster cluster, String path, String... capabilities) {
    new BaoSetup(cluster.admin())
        .policy(
            "limited",
            "path \"%s\" { capabilities = [\"%s\"] }"
                .formatted(path, String.join("\", \"", capabilities)));
    return cluster
        .admin()
        .post("auth/token/create", Json.of("policies", List.of("limited")))
        .auth()
        .get("client_token")
        .getAsString();
  }

  private void errorsFitTheSeal(LocalCluster target, Map<String, String> transit, String snapshot) {
    Result wrongKey = cli(target, transit, "new").run("verify", snapshot, "--decrypt");
    assertThat(wrongKey.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(wrongKey.err())
        .contains(
            snapshot + " has the seal 'transit'",
            "This transit key isn't the right one",
            PREFIX + "KEY_NAME");

    Map<String, String> denied = new HashMap<>(transit);
    denied.put(PREFIX + "TOKEN", "expired-token");
    assertThat(cli(target, denied, "old").run("verify", snapshot, "--decrypt").err())
        .contains(PREFIX + "TOKEN may update team/seals/decrypt/old")
        .doesNotContain("expired-token");

    Result unset =
        cli(target, Map.of(), "")
            .answer(
                OpenableSnapshots.shares(),
                restore(OpenableSnapshots.file("snapshot.snap").toString()));
    assertThat(unset.err())
        .contains(
            "The running cluster has the seal 'transit'",
            PREFIX + "ADDR isn't set",
            PREFIX + "TOKEN isn't set")
        .doesNotContain("The snapshot");
  }

  @Test
  void eachStaticKeyIsAskedForByItsId() throws Exception {
    try (LocalCluster cluster = LocalCluster.startWithoutRecoveryKeys("first")) {
      new BaoSetup(cluster.admin()).kv("kv").write("db", SECRET);
      rotate(cluster, "second");
      String snapshot = cluster.admin().snapshot(folder.resolve("rotated.snap")).toString();
      CommandRunner cli = new CommandRunner(variables(cluster));

      assertThat(
              succeed(
                      cli.answer(
                          keys("first", "second"), "kv", "get", "--snapshot", snapshot, "kv/db"))
                  .out())
          .contains("survives");
      assertThat(cli.answer(keys("first"), "verify", snapshot, "--decrypt").err())
          .contains("Expected static seal key 'second'");
      Result wrong = cli.answer(keys("first", "typo"), "verify", snapshot, "--decrypt");
      assertThat(wrong.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(wrong.err())
          .contains("the key that had the ID 'second'")
          .doesNotContain("changed");
      succeed(cli.answer(keys("first", "second"), "diff", snapshot));

      rotate(cluster, "third");
      succeed(cli.answer(keys("first", "third", "second"), "diff", snapshot));
    }
  }

  /** With recovery keys, the server forgets the previous key, so the cluster no longer has it. */
  @Test
  void diffAsksForTheStaticKeyFromBeforeARotation() {
    try (LocalCluster cluster = LocalCluster.start(Product.OPENBAO, 1, "first")) {
      String snapshot = cluster.admin().snapshot(folder.resolve("first.snap")).toString();
      rotate(cluster, "second");
      new BaoSetup(cluster.admin()).kv("kv");
      CommandRunner cli = new CommandRunner(variables(cluster));

      Result checked = succeed(cli.answer(keys("second", "first"), "diff", snapshot));
      assertThat(checked.out()).contains("+ kv/");
      assertThat(checked.err())
          .contains("earlier static seal key 'first'")
          .doesNotContain("forged");

      Result withoutOldKey = succeed(cli.answer(keys("second"), "diff", snapshot));
      assertThat(withoutOldKey.out()).contains("+ kv/");
      assertThat(withoutOldKey.err()).contains("the snapshot is forged");
    }
  }

  private static void rotate(LocalCluster cluster, String key) {
    cluster.leader().configure(List.of(), key, "first");
    restart(cluster);
  }

  private static void restart(LocalCluster cluster) {
    cluster.nodes().getFirst().kill();
    cluster.startNode(cluster.nodes().getFirst());
  }

  private static List<String> keys(String... ids) {
    return Stream.of(ids).map(LocalNode::sealKey).toList();
  }

  private static String[] restore(String snapshot) {
    return new String[] {"restore", snapshot, "--move", "--no-backup", "--confirm", "127.0.0.1"};
  }

  private static LocalCluster sealedBy(Product product, Map<String, String> transit, String key) {
    JsonObject seal =
        Json.of(
            "address", transit.get(PREFIX + "ADDR"),
            "token", transit.get(PREFIX + "TOKEN"),
            "tls_ca_cert", transit.get(PREFIX + "CACERT"),
            "mount_path", transit.get(PREFIX + "MOUNT_PATH"),
            "key_name", key);
    return LocalCluster.start(product, 1, node -> node.add("seal", Json.of("transit", seal)), key);
  }

  private CommandRunner cli(LocalCluster cluster, Map<String, String> transit, String keys) {
    Map<String, String> all = new HashMap<>(variables(cluster));
    all.putAll(transit);
    all.put(PREFIX + "KEY_NAME", keys);
    return new CommandRunner(all);
  }

  private Map<String, String> variables(LocalCluster cluster) {
    return Map.of(
        "VAULT_ADDR", cluster.vaultAddress(),
        "VAULT_CACERT",
            cluster.ca().writePem(folder.resolve(UUID.randomUUID() + ".pem")).toString(),
        "VAULT_TOKEN", cluster.keys().rootToken());
  }

  private static Result succeed(Result result) {
    assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(ExitCode.SUCCESS);
    return result;
  }
}
