package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealedBlob;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.iam.GuardedAws;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.ForgedSnapshot;

/** Someone who can write to the bucket, but has no key of the cluster, adds the newest snapshot. */
@Tag("vault")
final class AlteredSnapshotsIT {
  private static final String CONFIRM = " --confirm 127.0.0.1";
  private static final String OTHER_KEY = "a different seal key";
  private static final String DOUBTFUL_TIME = "may be older than the snapshot's time";
  private static final Map<String, String> OLD = Map.of("password", "old");
  private static final Map<String, String> NEW = Map.of("password", "new");

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster production;

  /** Has production's KMS key, and no data until {@link Genuine} rebuilds production in it. */
  @AutoClose private static LocalCluster empty;

  /** Has a KMS key of its own. */
  @AutoClose private static LocalCluster other;

  private static Path old;
  private static Path withRevokedToken;
  private static Path ofOtherCluster;

  private Map<String, String> bucket = Map.of();
  private int uploads;

  @BeforeAll
  static void start() throws IOException {
    production =
        LocalCluster.builder().product(Product.VAULT).autoUnseal("altered-production").start();
    empty = LocalCluster.builder().product(Product.VAULT).autoUnseal("altered-production").start();
    other = LocalCluster.builder().product(Product.VAULT).autoUnseal("altered-other").start();
    new BaoSetup(other.admin()).kv("kv").write("db", Map.of("password", "planted"));
    ofOtherCluster = other.admin().snapshot(folder.resolve("other.snap"));

    BaoApi admin = production.admin();
    new BaoSetup(admin).kv("kv").write("db", OLD);
    new KvStore(admin, "kv").write("deleted", OLD);
    String token = admin.post("auth/token/create-orphan").token();
    old = admin.snapshot(folder.resolve("old.snap"));
    admin.post("auth/token/revoke", Json.of("token", token));
    new KvStore(admin, "kv").delete("deleted");
    ForgedSnapshot forged = new ForgedSnapshot(admin.snapshot(folder.resolve("new.snap")));
    new ForgedSnapshot(old)
        .records()
        .subMap("sys/token/", true, "sys/token0", false)
        .forEach(forged.records()::putIfAbsent);
    withRevokedToken = forged.writeTo(folder.resolve("forged.snap"));
  }

  @BeforeEach
  void takeGenuineBackup() {
    bucket = Buckets.newBucket("prod");
    new KvStore(production.admin(), "kv").write("db", NEW);
    script(production, "snapshot").assertExitCode(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "restore newest --new-cluster --decrypt" + CONFIRM,
        "restore newest --new-cluster" + CONFIRM,
        "restore newest --move" + CONFIRM,
        "restore newest" + CONFIRM,
        "recover kv/db --overwrite --yes",
        "undo newest" + CONFIRM
      })
  void changedArchiveStopsEveryWrite(String command) {
    upload(withRevokedToken);

    Result refused = script(targetOf(command), command);

    assertThat(refused.err()).contains("was changed after the cluster wrote it");
    assertStopped(refused, ExitCode.PROBLEM_FOUND);
  }

  @Test
  void changedRootKeyStopsAForcedRestore() throws IOException {
    ForgedSnapshot forged = new ForgedSnapshot(old);
    forged
        .records()
        .compute(
            SealedSnapshot.SEALED_ROOT_KEY_ENTRY,
            (_, value) -> new SealedBlob(value).encryptNew(new byte[48], new byte[32]).bytes());
    upload(forged.writeTo(folder.resolve("root-key.snap")));

    assertStopped(script(empty, "restore newest --new-cluster" + CONFIRM), ExitCode.PROBLEM_FOUND);
  }

  @Test
  void forcedRestoreSaysThatNobodyChecks() {
    String unchecked = "the server won't check it either";
    String command = "restore newest --new-cluster --dry-run";
    assertThat(script(empty, command).assertExitCode(0).out()).doesNotContain(unchecked);

    upload(withRevokedToken);
    Map<String, String> withoutSpace = variables(empty);
    withoutSpace.put("TMPDIR", folder.resolve("missing").toString());

    assertThat(new CommandRunner(withoutSpace).run(command.split(" ")).assertExitCode(0).out())
        .containsSubsequence("Unchecked", unchecked, "Set TMPDIR");
  }

  @ParameterizedTest
  @CsvSource({
    "restore newest --move" + CONFIRM + ", Run the command on a terminal",
    "restore newest --copy --yes" + CONFIRM + ", download the snapshot and pass the file",
    "restore newest --new-cluster" + CONFIRM + ", Run the command on a terminal",
    "recover kv/db --overwrite --yes, yes or no",
    "undo newest" + CONFIRM + ", comes from another cluster"
  })
  void otherSealKeyStopsAScript(String command, String advice) {
    upload(ofOtherCluster);
    // A pipe isn't a person.
    List<String> input = command.startsWith("restore") ? List.of("yes") : List.of();

    Result refused =
        new CommandRunner(variables(targetOf(command))).answer(input, command.split(" "));

    assertThat(refused.err()).contains(advice);
    assertStopped(refused, ExitCode.FAILED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--move", "--new-cluster"})
  void personDecidesAboutAnotherSealKey(String mode) {
    upload(ofOtherCluster);
    TestCommandLine cli = TestCommandLine.onTerminal(variables(empty));

    assertThat(cli.run(List.of("no"), "restore", "newest", mode)).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains(OTHER_KEY, "wasn't used").doesNotContain("Decrypting");

    assertThat(cli.run(List.of("yes", "wrong-host"), "restore", "newest", mode))
        .isEqualTo(ExitCode.USAGE);
    assertThat(cli.out()).containsSubsequence("Use this snapshot?", "type its host name");
  }

  @Test
  void dryRunOnlyWarnsOfAnotherSealKey() {
    upload(ofOtherCluster);

    assertThat(script(empty, "restore newest --move --dry-run").assertExitCode(0).err())
        .contains(OTHER_KEY);
  }

  @Test
  void targetsOwnKeyNeedsNoQuestion() {
    upload(ofOtherCluster);

    assertReachesConfirmation(script(other, "restore newest --move"));
  }

  @Test
  void failedComparisonOnlyWarns() throws IOException {
    upload(Files.writeString(folder.resolve("unreadable.snap"), "no archive"));
    upload(old);

    Result asked = script(other, "restore newest --copy");

    assertThat(asked.err()).contains("couldn't be compared");
    assertReachesConfirmation(asked);
  }

  @Test
  void verifyDoesNotVouchForAnotherSealKey() {
    String command = "verify newest --decrypt --json";
    assertThat(script(production, command).assertExitCode(0).out())
        .containsPattern("Forgery\": ?true");

    upload(ofOtherCluster);
    Result verified = script(production, command).assertExitCode(0);

    assertThat(verified.err()).contains(OTHER_KEY);
    assertThat(verified.out()).containsPattern("Forgery\": ?false");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "recover kv/db --overwrite --yes",
        "undo newest --dry-run",
        "restore newest --dry-run",
        "verify newest --decrypt",
        "diff newest"
      })
  void oldSnapshotUnderANewNameOnlyWarns(String command) {
    upload(old);

    Result done = script(production, command).assertExitCode(0);

    assertThat(done.err()).containsOnlyOnce(DOUBTFUL_TIME).contains("rebuilt");
    assertThat(done.out().contains(DOUBTFUL_TIME)).isEqualTo(command.matches("(recover|undo) .*"));
  }

  @Test
  void searchWarnsOfTheSnapshotThatItFinds() {
    String found = upload(old);
    upload(production.admin().snapshot(folder.resolve("current.snap")));

    Result searched =
        new CommandRunner(variables(production)).answer(List.of("y", "n"), "recover", "kv/deleted");

    assertThat(searched.err()).containsOnlyOnce(DOUBTFUL_TIME).contains("The data in " + found);
  }

  /** These tests replace the data of the clusters that the others need as they are. */
  @Nested
  final class Genuine {
    @Test
    void nightlyCopyFromAReplica() {
      script(production, "snapshot --label second").assertExitCode(0);
      Map<String, String> original = bucket;
      bucket = Buckets.newBucket("prod");
      for (String key : keysIn(original)) {
        LocalAws.shared()
            .copyObject(original.get("SNAPSHOT_BUCKET"), key, bucket.get("SNAPSHOT_BUCKET"), key);
      }

      assertQuiet(script(other, "restore newest --copy --no-backup" + CONFIRM));

      assertThat(new KvStore(other.admin(), "kv").read("db")).contains(NEW);
    }

    @Test
    void afterARekeyARestoreAndARebuild() {
      BaoApi admin = production.admin();
      String nonce =
          admin
              .put("sys/rekey/init", Json.of("secret_shares", 1, "secret_threshold", 1))
              .body()
              .get("nonce")
              .getAsString();
      for (String key : production.keys().recoveryKeys().subList(1, 3)) {
        admin.put("sys/rekey/update", Json.of("key", key, "nonce", nonce));
      }
      assertNextBackupIsQuiet(production, "rekeyed");

      assertQuiet(script(production, "restore newest --no-backup" + CONFIRM));
      assertNextBackupIsQuiet(production, "restored");

      assertQuiet(script(empty, "restore newest --move --no-backup" + CONFIRM));
      assertNextBackupIsQuiet(empty, "rebuilt");
    }

    private void assertNextBackupIsQuiet(LocalCluster cluster, String label) {
      script(cluster, "snapshot --label " + label).assertExitCode(0);
      new KvStore(cluster.admin(), "kv").write("db", OLD);
      assertQuiet(script(cluster, "undo " + label + " --dry-run"));
      assertQuiet(script(cluster, "recover kv/db --overwrite --yes --snapshot " + label));
      assertReachesConfirmation(script(other, "restore " + label + " --copy"));
    }

    /** Only a process can have its own address of S3. */
    @Test
    void withOnlyGetObject() {
      String address =
          "s3://%s/%s".formatted(bucket.get("SNAPSHOT_BUCKET"), keysIn(bucket).getLast());
      new KvStore(production.admin(), "kv").write("db", OLD);
      try (GuardedAws aws = new GuardedAws(LocalAws.shared(), Policies.allBut(), "unused-key")) {
        // The guard's policies can't express this: they require s3:ListBucket for each read.
        aws.proxy()
            .fault(
                Integer.MAX_VALUE,
                request -> request.getTarget().contains("list-type"),
                _ -> FakeBucket.error(403, "AccessDenied"));
        Map<String, String> source = variables(production);
        Map<String, String> target = variables(other);
        List.of(source, target)
            .forEach(each -> each.put("AWS_ENDPOINT_URL_S3", aws.proxy().address().toString()));

        assertReachesConfirmation(
            new CommandLineProcess(folder, target)
                .run("restore", address, "--copy", "--no-backup"));
        Result recovered =
            new CommandLineProcess(folder, source)
                .run("recover", "kv/db", "--overwrite", "--yes", "--snapshot", address);
        assertQuiet(recovered);
        assertThat(recovered.err()).contains("couldn't be compared");
        Result read =
            new CommandLineProcess(folder, source).run("kv", "get", "kv/db", "--snapshot", address);
        assertThat(read.assertExitCode(0).err()).doesNotContain("seal key");
      }
    }

    private static void assertQuiet(Result result) {
      assertThat(result.assertExitCode(0).output()).doesNotContain(OTHER_KEY, DOUBTFUL_TIME);
    }
  }

  private static LocalCluster targetOf(String command) {
    return command.matches(".*--(new-cluster|move|copy).*") ? empty : production;
  }

  /** Stores the file without metadata under the newest name, and returns its key. */
  private String upload(Path file) {
    Instant time = Instant.now().plusSeconds(60L * ++uploads);
    String key = new SnapshotName("prod", time, Optional.empty()).key();
    Buckets.put(bucket, key, file);
    return key;
  }

  private static List<String> keysIn(Map<String, String> bucket) {
    return LocalAws.shared()
        .s3()
        .listObjectsV2(list -> list.bucket(bucket.get("SNAPSHOT_BUCKET")))
        .contents()
        .stream()
        .map(object -> object.key())
        .toList();
  }

  private Map<String, String> variables(LocalCluster cluster) {
    Map<String, String> all = new HashMap<>(LocalAws.shared().environment());
    all.putAll(bucket);
    all.putAll(cluster.variables());
    return all;
  }

  private Result script(LocalCluster cluster, String command) {
    return new CommandRunner(variables(cluster)).run(command.split(" "));
  }

  private static void assertReachesConfirmation(Result result) {
    assertThat(result.err()).contains("--confirm is missing").doesNotContain(OTHER_KEY);
  }

  private void assertStopped(Result result, int exitCode) {
    result.assertExitCode(exitCode);
    assertThat(keysIn(bucket)).noneMatch(key -> key.contains("before-restore"));
    assertThat(new KvStore(production.admin(), "kv").read("db")).contains(NEW);
    assertThat(empty.admin().get("sys/mounts").data().keySet()).doesNotContain("kv/");
  }
}
