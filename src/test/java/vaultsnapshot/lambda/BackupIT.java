package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
import vaultsnapshot.core.archive.Verification;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.servers.KvStore;
import vaultsnapshot.support.servers.function.OutputLine;

/** Backups by the packaged function in AWS's runtime client, of a real OpenBao into a real S3. */
final class BackupIT {
  private static final Instant NEW_YEAR = Instant.parse("2026-01-01T02:00:00Z");

  private static PreparedCluster cluster;
  private static KvStore store;
  private static FunctionSetup deployment;
  private static RunningFunction function;

  @BeforeAll
  static void start() {
    cluster = PreparedCluster.shared();
    store = cluster.setup().kv("kv");
    deployment = FunctionSetup.create(cluster.secret());
    function = deployment.start();
  }

  @AfterAll
  static void stop() {
    function.close();
  }

  @Test
  @Tag("both-products")
  void scheduledEventStoresAVerifiedSnapshotWithItsReceipt() throws IOException {
    Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    JsonObject receipt = function.answer(Events.scheduledAt(time));

    String key = FunctionSetup.key(Events.stamp(time) + ".snap");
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

  /** EventBridge rules and EventBridge Scheduler write {@code detail} in different ways. */
  @Test
  void sameEventAgainReturnsTheReceipt() {
    String event = Events.scheduledAt(Instant.now().minus(2, ChronoUnit.HOURS));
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
    FunctionSetup own = FunctionSetup.create(cluster.secret());
    String event = Events.scheduledAt(Instant.now().truncatedTo(ChronoUnit.HOURS));
    try (PreparedCluster copied = PreparedCluster.start(1);
        RunningFunction first = own.start()) {
      first.answer(event);
      own.putSecret(copied.secret().toString());
      assertThat(first.failure(event))
          .contains("comes from the cluster at", "wasn't backed up", "its own CLUSTER_NAME");
      first.answer(Events.labelled("second"));
      own.putSecret(cluster.secret().toString());
      first.answer(Events.labelled("third"));
      own.putSecret(copied.secret().toString());
      first.answer(Events.labelled("turn-four"));
      assertThat(CheckAnswer.of(first).finding("bucket: folder"))
          .startsWith("Several clusters store their snapshots in prod/");
    }
  }

  @Test
  void twoFunctionsWithTheSameEventStoreOneSnapshot() {
    String event = Events.scheduledAt(Instant.now().minus(3, ChronoUnit.HOURS));
    try (RunningFunction other = deployment.start()) {
      CompletableFuture<JsonObject> others =
          CompletableFuture.supplyAsync(() -> other.answer(event));
      JsonObject own = function.answer(event);
      assertThat(text(own, "versionId")).isEqualTo(text(others.join(), "versionId"));
    }
  }

  @Test
  void stagedSnapshotLeavesNoFile() throws IOException {
    try (RunningFunction staging = deployment.with("STAGING", "tmp").start()) {
      JsonObject receipt = staging.answer(Events.labelled("staged"));
      assertThat(Verification.of(deployment.bytes(text(receipt, "key"))).sha256())
          .isEqualTo(text(receipt, "sha256"));
      try (Stream<Path> files = Files.list(staging.process().temporaryFolder())) {
        assertThat(files).noneMatch(file -> file.toString().contains("snap"));
      }
    }
  }

  @Test
  void largeSnapshotIsStoredInParts() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 40; i++) {
      byte[] value = new byte[700_000];
      random.nextBytes(value);
      store.write("large/" + i, Map.of("value", Base64.getEncoder().encodeToString(value)));
    }
    JsonObject receipt = function.answer(Events.labelled("large"));
    assertThat(Verification.of(deployment.bytes(text(receipt, "key"))).sha256())
        .isEqualTo(text(receipt, "sha256"));
    assertThat(deployment.unfinishedUploads()).isEmpty();
    for (int i = 0; i < 40; i++) {
      store.delete("large/" + i);
    }
  }

  /** The first run after a rebuild may store its snapshot but not its receipt. */
  @Test
  void changedClusterIsReportedAlsoByTheRunThatWritesAMissingReceipt() {
    FunctionSetup own = FunctionSetup.create(cluster.secret());
    try (RunningFunction backups = own.start()) {
      String key = text(backups.answer(Events.scheduledAt(Instant.now())), "key");
      assertThat(backups.metrics().get("ClusterChanged").getAsInt()).isZero();
      Map<String, String> metadata = new HashMap<>(own.head(key).metadata());
      metadata.put("cluster-change", "The cluster ID changed");
      String copy = own.copy(key, NEW_YEAR);
      FunctionSetup.aws()
          .s3()
          .putObject(
              put -> put.bucket(own.bucket()).key(copy).metadata(metadata),
              RequestBody.fromBytes(own.bytes(key)));
      assertThat(text(backups.answer(Events.scheduledAt(NEW_YEAR)), "status"))
          .isEqualTo("already-stored");
      assertThat(backups.metrics().get("ClusterChanged").getAsInt()).isEqualTo(1);
    }
  }

  @Test
  void wrongEventIsRefusedWithTheKeysThatExist() {
    assertThat(function.failure("{\"detail\": {\"lable\": \"typo\"}}"))
        .contains("lable", "action", "label");
    assertThat(function.failure("{\"Records\": [{\"eventSource\": \"aws:s3\"}]}"))
        .contains("Records", "To back up now, send {}");
  }

  @Test
  void logIsJsonWithoutSecrets() {
    JsonObject secret = cluster.secret();
    FunctionSetup own = FunctionSetup.create(secret);
    try (RunningFunction logging = own.start()) {
      logging.answer(Events.scheduledAt(Instant.now()));
      logging.process().kill();
      List<String> lines =
          logging.process().output().stream()
              .filter(line -> !line.standardError())
              .map(OutputLine::text)
              .toList();
      assertThat(lines).allMatch(line -> Json.object(line).isPresent());
      assertThat(lines).anyMatch(line -> line.contains("\"stored\""));
      assertThat(logging.process().outputText()).doesNotContain(text(secret, "secret_id"));
    }
  }

  private static String text(JsonObject object, String name) {
    return Json.text(object, name).orElse("");
  }
}
