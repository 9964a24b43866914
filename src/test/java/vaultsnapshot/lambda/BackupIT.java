package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.LoggedInvocation;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.function.OutputLine;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.snapshots.Verification;

/** Backups by the packaged function in AWS's runtime client, of a real OpenBao into a real S3. */
final class BackupIT {
  private static final Instant NEW_YEAR = Instant.parse("2026-01-01T02:00:00Z");

  private static PreparedCluster cluster;

  private static FunctionSetup deployment;
  private static RunningFunction function;
  private static Optional<RunningFunction> staging = Optional.empty();

  private static Instant firstTime;
  private static JsonObject firstReceipt;
  private static JsonObject firstMetrics;
  private static List<OutputLine> firstOutput;

  /** The tests share the bucket. Only this first backup finds it empty. */
  @BeforeAll
  static void takeFirstBackup() {
    cluster = PreparedCluster.shared();
    deployment = FunctionSetup.create(cluster.secret());
    function = deployment.start();
    firstTime = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    LoggedInvocation first = LoggedInvocation.by(function, Events.scheduledAt(firstTime));
    firstReceipt = first.receipt().orElseThrow(() -> new AssertionError(first.problems()));
    firstMetrics = function.newestMetrics();
    firstOutput = function.process().output();
  }

  @AfterAll
  static void stop() {
    function.close();
    staging.ifPresent(RunningFunction::close);
  }

  /** Returns a second function, which stages its snapshots in a file. */
  private static RunningFunction stagingFunction() {
    if (staging.isEmpty()) {
      staging = Optional.of(deployment.with("STAGING", "tmp").start());
    }
    return staging.orElseThrow();
  }

  @Test
  @Tag("both-products")
  void scheduledEventStoresAVerifiedSnapshotWithItsReceipt() throws IOException {
    JsonObject receipt = firstReceipt;

    String key = FunctionSetup.key(Events.stamp(firstTime) + ".snap");
    assertThat(text(receipt, "status")).isEqualTo("stored");
    assertThat(text(receipt, "key")).isEqualTo(key);
    assertThat(deployment.receipt(key.replace(".snap", ".json"))).isEqualTo(receipt);
    VerifiedSnapshot snapshot = Verification.of(deployment.bytes(key));
    assertThat(text(receipt, "sha256")).isEqualTo(snapshot.sha256());
    assertThat(receipt.get("raftIndex").getAsLong()).isEqualTo(snapshot.meta().index());
    HeadObjectResponse object = deployment.head(key);
    assertThat(object.checksumType()).isEqualTo(ChecksumType.FULL_OBJECT);
    assertThat(object.checksumCRC32C()).isEqualTo(text(receipt, "crc32c"));
    assertThat(receipt.get("fresh").getAsBoolean()).isTrue();
    assertThat(receipt.get("tokenRevoked").getAsBoolean()).isTrue();
    assertThat(text(receipt, "cryptoProvider"))
        .startsWith(Machine.isLinuxOnX86() ? "AmazonCorrettoCryptoProvider" : "SUN");
    assertThat(cluster.tokens()).isEmpty();
  }

  @Test
  void lastLogLineHasTheSnapshotsSize() {
    Waiting.until(
        "the log line",
        Duration.ofMinutes(1),
        () ->
            function.process().output().stream()
                .flatMap(line -> Json.parseObject(line.text()).stream())
                .filter(line -> Json.text(line, "message").equals(Optional.of("Finished")))
                .anyMatch(line -> firstReceipt.get("sizeBytes").equals(line.get("sizeBytes"))));
  }

  /** EventBridge rules and EventBridge Scheduler write {@code detail} in different ways. */
  @Test
  void sameEventAgainReturnsTheReceipt() {
    String event = Events.scheduledAt(firstTime.minus(2, ChronoUnit.HOURS));
    JsonObject first = function.answer(event);
    String scheduler = event.replace("\"detail\":{}", "\"detail\":\"{}\"");
    assertThat(scheduler).isNotEqualTo(event);
    JsonObject second = function.answer(scheduler);
    assertThat(text(second, "status")).isEqualTo("already-stored");
    assertThat(text(second, "versionId")).isEqualTo(text(first, "versionId"));
  }

  /** Two stacks have the same bucket and cluster name, because their settings were copied. */
  @Test
  @Tag("both-products")
  void clusterWhoseNameIsTakenFailsLoudly() {
    String event = Events.scheduledAt(firstTime.minus(1, ChronoUnit.HOURS));
    try (PreparedCluster copied = PreparedCluster.start(1)) {
      function.answer(event);

      deployment.putSecret(copied.secret().toString());
      assertThat(function.failure(event))
          .contains("comes from the cluster at", "wasn't backed up", "its own CLUSTER_NAME");

      function.answer(Events.labelled("second"));
      deployment.putSecret(cluster.secret().toString());
      function.answer(Events.labelled("third"));
      deployment.putSecret(copied.secret().toString());
      function.answer(Events.labelled("turn-four"));
      assertThat(CheckAnswer.of(function).finding("bucket: folder"))
          .startsWith("Several clusters store their snapshots in prod/");
    } finally {
      deployment.putSecret(cluster.secret().toString());
    }
  }

  @Test
  void twoFunctionsWithTheSameEventStoreOneSnapshot() {
    String event = Events.scheduledAt(firstTime.minus(3, ChronoUnit.HOURS));
    RunningFunction other = stagingFunction();

    CompletableFuture<JsonObject> others = CompletableFuture.supplyAsync(() -> other.answer(event));
    JsonObject own = function.answer(event);

    assertThat(text(own, "versionId")).isEqualTo(text(others.join(), "versionId"));
  }

  @Test
  void stagedSnapshotLeavesNoFile() throws IOException {
    JsonObject receipt = stagingFunction().answer(Events.labelled("staged"));

    assertThat(Verification.of(deployment.bytes(text(receipt, "key"))).sha256())
        .isEqualTo(text(receipt, "sha256"));
    try (Stream<Path> files = Files.list(stagingFunction().process().temporaryFolder())) {
      assertThat(files).noneMatch(file -> file.toString().contains("snap"));
    }
  }

  /** The function's parts have 13 MiB. */
  @Test
  void largeSnapshotIsStoredInParts() throws IOException {
    KvStore store = cluster.setup().kv("large");
    try {
      Random random = new Random(1);
      for (int i = 0; i < 17; i++) {
        byte[] value = new byte[700_000];
        random.nextBytes(value);
        store.write("value-" + i, Map.of("value", Base64.getEncoder().encodeToString(value)));
      }

      JsonObject receipt = function.answer(Events.labelled("large"));

      String key = text(receipt, "key");
      assertThat(deployment.head(key).eTag()).as("ends with the number of parts").endsWith("-2\"");
      assertThat(Verification.of(deployment.bytes(key)).sha256())
          .isEqualTo(text(receipt, "sha256"));
      assertThat(deployment.unfinishedUploads()).isEmpty();
    } finally {
      cluster.openBao().admin().delete("sys/mounts/large");
    }
  }

  @Test
  void firstBackupReportsNoChangedCluster() {
    assertThat(firstMetrics.get("ClusterChanged").getAsInt()).isZero();
  }

  /** The first run after a rebuild may store its snapshot but not its receipt. */
  @Test
  void changedClusterIsReportedAlsoByTheRunThatWritesAMissingReceipt() {
    String key = text(firstReceipt, "key");
    Map<String, String> metadata = new HashMap<>(deployment.head(key).metadata());
    metadata.put("cluster-change", "The cluster ID changed");
    String copy = deployment.copy(key, NEW_YEAR);
    FunctionSetup.aws()
        .s3()
        .putObject(
            put -> put.bucket(deployment.bucket()).key(copy).metadata(metadata),
            RequestBody.fromBytes(deployment.bytes(key)));

    LoggedInvocation repeated = LoggedInvocation.by(function, Events.scheduledAt(NEW_YEAR));

    assertThat(repeated.status()).isEqualTo("already-stored");
    assertThat(function.newestMetrics().get("ClusterChanged").getAsInt()).isEqualTo(1);
  }

  @Test
  void mistypedEventIsRefusedWithTheKeysThatExist() {
    assertThat(function.failure("{\"detail\": {\"lable\": \"typo\"}}"))
        .contains("lable", "action", "label");
  }

  @Test
  void logIsJsonWithoutSecrets() {
    assertThat(firstOutput)
        .filteredOn(line -> !line.standardError())
        .map(OutputLine::text)
        .allMatch(line -> Json.parseObject(line).isPresent())
        .anyMatch(line -> line.contains("\"stored\""));
    assertThat(function.process().outputText()).doesNotContain(text(cluster.secret(), "secret_id"));
  }

  private static String text(JsonObject object, String name) {
    return Json.text(object, name).orElse("");
  }
}
