package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.support.servers.BaoAnswer;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.KvStore;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Product;
import vaultsnapshot.support.servers.Terminal;

/** HashiCorp Vault loses its KMS key. The tests tell one story, because servers start slowly. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SpareKeyIT {
  private static final String KMS_KEY = "key-that-gets-lost";
  private static final Map<String, String> SECRET = Map.of("password", "survives");
  private static final String REPLACED = "The cluster's recovery keys may have been replaced";
  private static final LocalAws AWS = LocalAws.shared();
  private static final String BUCKET = "spare-" + UUID.randomUUID();

  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static CommandRunner cli;
  private static List<String> recoveryKeys;
  private static List<String> newRecoveryKeys;
  private static String oldSnapshot;
  private static String file;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(Product.VAULT, 1, KMS_KEY);
    recoveryKeys = cluster.keys().recoveryKeys().subList(1, 3);
    new BaoSetup(cluster.admin()).kv("kv").write("db", SECRET);
    AWS.createBucket(BUCKET);
    cli = cli(cluster);
    file = folder.resolve("spare.json").toString();
    oldSnapshot = cluster.admin().snapshot(folder.resolve("old.snap")).toString();
    succeed(cli.run("snapshot", "--label", "a"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  @Order(1)
  void onlyTheRightRecoveryKeysCreateOne() throws Exception {
    assertThat(cli.run("verify", "--decrypt", "--without-kms").err())
        .contains("There is no spare key in s3://", "run 'vault-snapshot spare-key'");
    Result wrong = cli.answer(OpenableSnapshots.shares(), "spare-key");
    assertThat(wrong.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(wrong.out())
        .contains(
            "Any 2 of the recovery keys",
            "can't take this back",
            "'vault operator rotate' and rekey",
            "KMS key of the bucket",
            "After a later rekey, take a backup first");
    assertThat(wrong.err()).contains("These aren't the recovery keys");
    assertThat(AWS.s3().listObjectsV2(list -> list.bucket(BUCKET)).contents()).hasSize(2);

    assertThat(succeed(cli.answer(recoveryKeys, "spare-key")).out())
        .contains("s3://" + BUCKET + "/prod/spare-keys/");
    succeed(cli.answer(recoveryKeys, "spare-key", "--spare-key", file));
    assertThat(cli.run("spare-key", "--spare-key", file).err()).contains("the file exists");

    Result rehearsal = succeed(cli.answer(recoveryKeys, "verify", "--decrypt", "--without-kms"));
    assertThat(rehearsal.out()).contains("entries decrypted");
    assertThat(rehearsal.err()).doesNotContain("Decrypting with KMS", "replaced");
    assertThat(succeed(cli.run("verify", "--decrypt")).err()).doesNotContain("spare key");
    assertThat(auditOfSpareKeys()).isEmpty();
  }

  @Test
  @Order(2)
  void auditNoticesEachRekey() throws Exception {
    cluster.admin().post("sys/rotate");
    succeed(cli.run("snapshot", "--label", "b"));
    assertThat(auditOfSpareKeys()).isEmpty();

    newRecoveryKeys = rekey("sys/rekey-recovery-key", 3, recoveryKeys).strings("keys_base64");
    succeed(cli.run("snapshot", "--label", "c"));
    assertThat(auditOfSpareKeys()).singleElement().asString().contains("recovery keys may have");
    assertThat(succeed(rehearse(recoveryKeys)).err()).contains(REPLACED);
    assertThat(rehearse(newRecoveryKeys).err()).contains("open no spare key", REPLACED);

    rekey("sys/rekey", 1, newRecoveryKeys);
    succeed(cli.run("snapshot", "--label", "d"));
    assertThat(auditOfSpareKeys()).singleElement().asString().contains("root key or KMS key");
    assertThat(rehearse(recoveryKeys).err())
        .contains("their spare key has another root key", "If KMS still works, run");

    succeed(cli.answer(newRecoveryKeys, "spare-key"));
    assertThat(rehearse(recoveryKeys).err())
        .contains("Enter those that were valid at")
        .doesNotContain("Use a snapshot");
    assertThat(rehearse(List.of()).err()).contains("recovery key 1 of 2 or 3");
    assertThat(auditOfSpareKeys()).isEmpty();
  }

  @Test
  @Order(3)
  void lostKeyIsNoDamage() {
    AWS.setKmsKeyEnabled(KMS_KEY, false);

    Result diff = cli.run("diff", "newest");
    assertThat(diff.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(diff.err())
        .contains("The running cluster couldn't send", "check that the cluster can use its seal");
    assertThat(diff.err()).doesNotContain("damaged");
  }

  @Test
  @Order(4)
  void commandsAskForTheRecoveryKeys() {
    Result read = succeed(cli.answer(newRecoveryKeys, "kv", "get", "kv/db"));
    assertThat(read.out()).contains("survives");
    assertThat(read.err())
        .contains(
            "If you can, enable it",
            "whether the snapshot was forged",
            "S3 stored this object at 20")
        .containsOnlyOnce("arn:aws:kms")
        .hasSizeLessThan(800);
    succeed(cli.answer(newRecoveryKeys, "usage"));
    assertThat(
            succeed(cli.answer(lines(newRecoveryKeys, recoveryKeys), "diff", oldSnapshot, "newest"))
                .err())
        .containsOnlyOnce("enable it")
        .contains("Using a spare key for the snapshot " + oldSnapshot);
    Map<String, String> withServer = new HashMap<>(cli.variables());
    withServer.put("PATH", Product.VAULT.program().getParent() + ":" + System.getenv("PATH"));
    succeed(
        new CommandRunner(withServer)
            .answer(
                newRecoveryKeys,
                "open",
                "newest",
                "--",
                "sh",
                "-c",
                "vault kv get kv/db | grep -q survives"));

    // A writer chooses the name and the archive's time, but not the time of S3.
    String late = "prod/20200101T000000Z.snap";
    AWS.s3().putObject(put -> put.bucket(BUCKET).key(late), Path.of(oldSnapshot));
    Instant stored = AWS.s3().headObject(head -> head.bucket(BUCKET).key(late)).lastModified();
    assertThat(succeed(cli.answer(recoveryKeys, "verify", late, "--decrypt")).err())
        .contains("S3 stored this object at " + stored);

    // The older spare key, with its own number of keys, opens the older snapshot.
    succeed(cli.answer(recoveryKeys, "verify", oldSnapshot, "--decrypt"));
    CommandRunner withoutBucket = new CommandRunner(Map.of());
    assertThat(withoutBucket.run("usage", oldSnapshot).err())
        .contains("The snapshot " + oldSnapshot + " has the seal 'awskms'", "--spare-key FILE");
    succeed(withoutBucket.answer(recoveryKeys, "usage", oldSnapshot, "--spare-key", file));
  }

  @Test
  @Order(5)
  void clusterComesBackWithAnotherSeal() {
    try (LocalCluster target = LocalCluster.start(Product.VAULT, 1)) {
      CommandRunner cli = cli(target);
      List<String> own = target.keys().unsealKeys().subList(0, 2);
      KvStore kv = new BaoSetup(target.admin()).kv("kv");
      succeed(cli.answer(lines(newRecoveryKeys, List.of("yes")), "recover", "kv/db"));
      assertThat(kv.read("db")).contains(SECRET);
      kv.delete("db");

      succeed(
          cli.answer(
              lines(newRecoveryKeys, own),
              "restore",
              "newest",
              "--move",
              "--no-backup",
              "--confirm",
              "127.0.0.1"));
      target.leader().kill();
      target.startNode(target.nodes().getFirst());
      kv = new KvStore(target.admin(), "kv");
      assertThat(kv.read("db")).contains(SECRET);

      // The new cluster's keys decrypt the old snapshots, but can't vouch for them.
      kv.write("later", SECRET);
      assertThat(cli.answer(own, "diff", "newest").err())
          .contains("Expected the snapshot's recovery key");
      assertThat(succeed(cli.answer(lines(own, newRecoveryKeys), "diff", "newest")).out())
          .contains("+ kv/later");
    }
  }

  @Test
  @Order(6)
  void clusterWithANewKmsKeyIsToldToCreateItsOwnSpareKey() throws Exception {
    try (LocalCluster target = LocalCluster.start(Product.VAULT, 1, "new-key")) {
      Map<String, String> variables = new HashMap<>(AWS.environment());
      variables.putAll(cli(target).variables());
      variables.put("PATH", System.getenv("PATH"));
      String output =
          new Terminal(folder, variables)
              .run(
                  CommandLineProcess.inShell(AWS)
                      + " restore newest --no-backup --confirm 127.0.0.1",
                  text -> {
                    if (text.matches("(?s).*recovery key 1 of [^\\n]*: ")) {
                      return String.join("\n", newRecoveryKeys);
                    }
                    return text.endsWith("still run? (y/n): ") ? "n" : "";
                  });

      assertThat(output)
          .containsSubsequence(
              "yes  This cluster becomes a copy. It gets no leases",
              "Does that cluster still run?",
              "Restored",
              "create one for it: vault-snapshot spare-key");
    }
  }

  private static Result rehearse(List<String> keys) {
    return cli.answer(keys, "verify", "--decrypt", "--without-kms");
  }

  private static List<String> lines(List<String> first, List<String> then) {
    return Stream.concat(first.stream(), then.stream()).toList();
  }

  private static BaoAnswer rekey(String path, int count, List<String> keys) {
    BaoApi admin = cluster.admin();
    JsonObject numbers = Json.of("secret_shares", count, "secret_threshold", count);
    String nonce = admin.put(path + "/init", numbers).body().get("nonce").getAsString();
    return keys.stream()
        .map(key -> admin.put(path + "/update", Json.of("key", key, "nonce", nonce)))
        .toList()
        .getLast();
  }

  private static List<String> auditOfSpareKeys() throws Exception {
    Map<String, String> variables =
        Map.of("SNAPSHOT_BUCKET", BUCKET, "CLUSTER_NAME", "prod", "RETENTION_DAYS", "2,14,60,400");
    StorageSettings settings = StorageSettings.read(new Environment(variables, new Problems()));
    Bucket bucket = new Bucket(AWS.s3(), settings, Instant.now().plusSeconds(120));
    Log log = Log.to(new PrintStream(OutputStream.nullOutputStream()), InstantSource.system());
    return new Audit(new SnapshotCatalog(bucket), Optional.empty(), log, InstantSource.system())
        .run().problems().stream()
            .filter(problem -> problem.subject().contains("spare-keys/"))
            .map(problem -> problem.message())
            .toList();
  }

  private static Result succeed(Result result) {
    assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(ExitCode.SUCCESS);
    return result;
  }

  private static CommandRunner cli(LocalCluster of) {
    return new CommandRunner(
        Map.of(
            "SNAPSHOT_BUCKET", BUCKET,
            "CLUSTER_NAME", "prod",
            "VAULT_ADDR", of.vaultAddress(),
            "VAULT_CACERT", of.ca().writePem(folder.resolve(UUID.randomUUID() + ".pem")).toString(),
            "VAULT_TOKEN", of.keys().rootToken()));
  }
}
