package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.Tag;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Shell;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;
import vaultsnapshot.support.template.ExampleStack;

/** The packaged audit function checks snapshots that real runs stored. */
final class AuditIT {
  private static FunctionSetup deployment;
  @AutoClose private static RunningFunction function;
  @AutoClose private static RunningFunction auditor;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    deployment = FunctionSetup.create(PreparedCluster.shared().secret());
    function = deployment.start();
    auditor = deployment.start(AuditHandler.class);
  }

  /** The functions keep the bucket's name. */
  @BeforeEach
  void replaceBucket() {
    deployment.deleteBucket();
    deployment.createBucket();
    setUp(deployment.bucket());
  }

  @Test
  void ageIsThatOfTheNewestData() {
    List<String> keys = storeOldAndNewSnapshot();

    JsonObject age = auditor.answer("{\"detail\":{\"action\":\"age\"}}");

    assertThat(age.get("newestKey").getAsString()).isEqualTo(keys.getLast());
    assertThat(auditor.metrics().get("NewestAgeSeconds").getAsLong()).isBetween(0L, 300L);
  }

  @Test
  void damageSinceTheLastAuditIsReportedAndNothingIsChanged() {
    List<String> keys = storeOldAndNewSnapshot();
    JsonObject intact = auditor.answer("{}");
    assertThat(intact.getAsJsonArray("problems")).isEmpty();
    assertThat(intact.getAsJsonArray("readBack")).as("the newest one").hasSize(1);
    assertThat(auditor.metrics().get("AuditProblems").getAsInt()).isZero();
    flipABit(keys.getFirst());
    tag(keys.getLast(), "retention", "hourly");
    Map<String, String> before = state();

    JsonObject report = auditor.answer("{}");

    assertThat(report.getAsJsonArray("problems"))
        .extracting(problem -> problem.getAsJsonObject().get("subject").getAsString())
        .containsExactlyInAnyOrderElementsOf(keys);
    assertThat(auditor.metrics().get("AuditProblems").getAsInt()).isEqualTo(2);
    assertThat(state()).isEqualTo(before);
  }

  /** The function has 512 MB. With {@code -Dmegabytes=700}, the snapshot is larger than that. */
  @Test
  void largeSnapshotIsRead() throws IOException {
    String key = function.answer("{}").get("key").getAsString();
    Path file = folder.resolve("large.snap");
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      SyntheticSnapshot.write(out, Long.getLong("megabytes", 10) * 1_000_000, 1_000, 135);
    }
    s3().putObject(request -> request.bucket(deployment.bucket()).key(key), file);

    // Only a function that has read all of it can know that its hash is another.
    assertThat(auditor.answer("{}").getAsJsonArray("problems").toString()).contains(key, "SHA-256");
  }

  @Test
  void movedSnapshotIsAProblemButNotDamaged() {
    String key = function.answer("{}").get("key").getAsString();
    String receipt = key.replace(".snap", ".json");
    String moved =
        deployment.receipt(receipt).toString().replace(key, key.replaceFirst(".*/", "old/"));
    s3().putObject(
            request -> request.bucket(deployment.bucket()).key(receipt),
            RequestBody.fromString(moved));

    assertThat(auditor.answer("{}").getAsJsonArray("problems").toString())
        .contains("is intact, but was stored under old/")
        .doesNotContain("damaged", "Don't restore");
  }

  /** Follows docs/operate/retention.md. */
  @Test
  void deletedFolderIsReportedAndBroughtBack() throws Exception {
    function.answer("{}");
    List<String> keys = deployment.keys();
    assertThat(auditor.answer("{}").getAsJsonArray("problems")).isEmpty();
    for (String key : deployment.keys()) {
      s3().deleteObject(request -> request.bucket(deployment.bucket()).key(key));
    }

    assertThat(auditor.answer("{}").getAsJsonArray("problems").toString())
        .contains("Everything under the cluster's S3 prefix was deleted");
    assertThat(auditor.metrics().get("NewAuditProblems").getAsInt()).isPositive();

    follow("Undelete", "production/20261122", keys.getFirst().replaceFirst("-.*", ""));
    assertThat(deployment.keys()).containsAll(keys);
    assertThat(deployment.tags(keys.getFirst())).containsEntry("retention", "until-2028-12-31");
  }

  @Test
  void commandsOfThePageKeepAndReleaseASnapshotWithItsReceipt() throws Exception {
    String snapshot = function.answer("{}").get("key").getAsString();
    List<String> keys = deployment.keys();
    keys.forEach(key -> tag(key, "retention", "manual"));

    follow("Keep a snapshot", "production/20261122T020000Z", snapshot.replace(".snap", ""));

    assertThat(keys)
        .hasSize(2)
        .allSatisfy(key -> assertThat(deployment.tags(key)).containsEntry("retention", "kept"));

    follow("Stop keeping", "production/20261122T020000Z", snapshot.replace(".snap", ""));

    assertThat(keys).allSatisfy(key -> assertThat(deployment.tags(key)).isEmpty());
  }

  /** Returns their keys. The new one's event was two hours late. */
  private static List<String> storeOldAndNewSnapshot() {
    Instant newest = Instant.now().minus(Duration.ofHours(2)).truncatedTo(ChronoUnit.SECONDS);
    Instant old = newest.minus(Duration.ofDays(30));
    String key = function.answer(Events.scheduledAt(newest)).get("key").getAsString();
    String copy = deployment.copy(key, old);
    assertThat(function.answer(Events.scheduledAt(old)).get("key").getAsString())
        .as("writes the missing receipt")
        .isEqualTo(copy);
    return List.of(copy, key);
  }

  /** Protects the bucket like the template. */
  private static void setUp(String bucket) {
    s3().putPublicAccessBlock(request ->
        request
            .bucket(bucket)
            .publicAccessBlockConfiguration(block ->
                block
                    .blockPublicAcls(true)
                    .blockPublicPolicy(true)
                    .ignorePublicAcls(true)
                    .restrictPublicBuckets(true)));
    s3().putBucketPolicy(
            request -> request.bucket(bucket).policy(ExampleStack.bucketPolicy(bucket)));
  }

  /** Every key with its version and its tags. */
  private static Map<String, String> state() {
    Map<String, String> state = new TreeMap<>();
    s3().listObjectVersions(request -> request.bucket(deployment.bucket())).versions().stream()
        .filter(ObjectVersion::isLatest)
        .filter(version -> !version.key().contains("/audit/"))
        .forEach(version ->
            state.put(version.key(), version.versionId() + deployment.tags(version.key())));
    return state;
  }

  private static void flipABit(String key) {
    byte[] bytes = deployment.bytes(key);
    bytes[bytes.length / 2] ^= 1;
    Map<String, String> metadata = deployment.head(key).metadata();
    Map<String, String> tags = deployment.tags(key);
    s3().putObject(
            request -> request.bucket(deployment.bucket()).key(key).metadata(metadata),
            RequestBody.fromBytes(bytes));
    tags.forEach((name, value) -> tag(key, name, value));
  }

  private static void tag(String key, String name, String value) {
    s3().putObjectTagging(request ->
        request
            .bucket(deployment.bucket())
            .key(key)
            .tagging(tagging -> tagging.tagSet(Tag.builder().key(name).value(value).build())));
  }

  private static S3Client s3() {
    return FunctionSetup.aws().s3();
  }

  /** Types a section's commands with another key than the example's. */
  private void follow(String heading, String exampleKey, String key) throws Exception {
    String commands = Page.read("docs/operate/retention.md").section(heading).commands();
    LocalAws aws = FunctionSetup.aws();
    Shell.BASH.type(
        Shell.awsCli(aws)
            + commands.replace("my-snapshots", deployment.bucket()).replace(exampleKey, key),
        folder,
        aws.environment());
  }
}
