package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Shell;

/** The ways to make a replica's copies expire that leave more than a delete marker. */
final class EarlyDeletionsIT {
  private static final String USUAL = "2,14,60,400";

  private final Instant month =
      LocalDate.now(ZoneOffset.UTC)
          .minusMonths(2)
          .withDayOfMonth(1)
          .atStartOfDay()
          .toInstant(ZoneOffset.UTC);

  private final String bucket = "replica-" + UUID.randomUUID();
  private final S3Client s3 = LocalAws.shared().s3();

  @BeforeEach
  void createBucket() {
    LocalAws.shared().createBucket(bucket);
  }

  /** Stores six hourly snapshots, and returns the key of the one that represents the month. */
  private String storeSnapshots(String days) {
    for (int hour = 0; hour < 6; hour++) {
      store(key(month.plus(Duration.ofHours(hour))), days);
    }
    return key(month);
  }

  private static String key(Instant time) {
    return new SnapshotName("production", time, Optional.empty()).key();
  }

  private void store(String key, String days) {
    s3.putObject(
        put -> put.bucket(bucket).key(key).metadata(Map.of("retention-days", days)),
        RequestBody.fromString("snapshot"));
  }

  private void delete(String key) {
    s3.deleteObject(request -> request.bucket(bucket).key(key));
  }

  private Policies policyOfPage() throws IOException {
    return Policies.ofDocument(
        Page.read("docs/reference/iam.md")
            .section("`list`")
            .blocks("json")
            .replace("my-snapshots-replica", bucket));
  }

  private List<String> deletedEarly(Policies policies, Map<String, String> variables) {
    try (GuardedCommands cli = new GuardedCommands(policies)) {
      cli.variables.putAll(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "production"));
      cli.variables.putAll(variables);
      cli.guard.backdateListings();
      JsonObject list =
          Json.parseObject(cli.run("list --json").assertExitCode(0).out()).orElseThrow();
      assertThat(list.has("deletedEarly")).isTrue();
      return Json.textList(list, "deletedEarly");
    }
  }

  @Test
  void overwrittenSnapshotIsReportedUntilItsOriginalIsBack() throws IOException {
    String monthly = storeSnapshots(USUAL);
    store(monthly, USUAL);
    assertThat(deletedEarly(policyOfPage(), Map.of())).containsExactly(monthly);

    String newer = s3.headObject(request -> request.bucket(bucket).key(monthly)).versionId();
    s3.deleteObject(request -> request.bucket(bucket).key(monthly).versionId(newer));
    assertThat(deletedEarly(policyOfPage(), Map.of())).isEmpty();
  }

  /** The kept snapshot's ordinary period is over, and it isn't among the newest 20. */
  @Test
  void weeklyCheckFindsTheDeletionOfAKeptSnapshot(@TempDir Path folder) throws Exception {
    for (int hour = 0; hour < 24; hour++) {
      store(key(month.plus(Duration.ofHours(hour))), USUAL);
    }
    String kept = key(month.plus(Duration.ofHours(1)));
    Files.writeString(folder.resolve("kept.txt"), kept + "\n");
    assertThat(typeWeeklyCheck(folder))
        .contains("{\"deletedEarly\":[],\"missing\":[]}", "exit code 0");

    delete(kept);

    assertThat(typeWeeklyCheck(folder))
        .contains("{\"deletedEarly\":[],\"missing\":[\"" + kept + "\"]}", "exit code 1");
  }

  @Test
  void weeklyCheckFindsAnEarlyDeletionWithoutKeptSnapshots(@TempDir Path folder) throws Exception {
    String monthly = storeSnapshots(USUAL);
    Files.writeString(folder.resolve("kept.txt"), "");
    delete(monthly);

    assertThat(typeWeeklyCheck(folder))
        .contains("{\"deletedEarly\":[\"" + monthly + "\"],\"missing\":[]}", "exit code 1");
  }

  /** Runs the page's list command through the IAM proxy, and gives its output to the shell. */
  private String typeWeeklyCheck(Path folder) throws IOException, InterruptedException {
    Page check = Page.read("docs/setup/replica.md").section("Check the replica weekly");
    String list = check.command("vault-snapshot list").replaceAll("^vault-snapshot | >.*", "");
    try (GuardedCommands cli = new GuardedCommands(policyOfPage())) {
      cli.variables.putAll(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "production"));
      cli.guard.backdateListings();
      Files.writeString(folder.resolve("listed"), cli.run(list).assertExitCode(0).out());
    }
    String setUp = "set +e\nvault-snapshot() { cat listed; }\njq() { command jq -M \"$@\"; }\n";
    return Shell.BASH.type(setUp + check.commands() + "echo exit code $?\n", folder, Map.of());
  }

  /** Returns the key of the deleted snapshot. */
  private String deleteMonthlyAfterASnapshotWithFewerDays() {
    String monthly = storeSnapshots(USUAL);
    store(key(Instant.now()), "1,1,1,1");
    delete(monthly);
    return monthly;
  }

  @Test
  void laterSnapshotCantShortenTheDays() throws IOException {
    String monthly = deleteMonthlyAfterASnapshotWithFewerDays();

    assertThat(deletedEarly(policyOfPage(), Map.of())).containsExactly(monthly);
  }

  @Test
  void deletionIsReportedIfTheDeletedVersionCantBeRead() {
    String monthly = deleteMonthlyAfterASnapshotWithFewerDays();

    assertThat(deletedEarly(Policies.allBut("s3:GetObjectVersion"), Map.of()))
        .containsExactly(monthly);
  }

  @Test
  void userCanShortenTheDays() throws IOException {
    deleteMonthlyAfterASnapshotWithFewerDays();

    assertThat(deletedEarly(policyOfPage(), Map.of("RETENTION_DAYS", "1,1,1,1"))).isEmpty();
  }

  @Test
  void daysOfTheDeletedSnapshotApplyInsteadOfTheDefaults() throws IOException {
    storeSnapshots("365,365,365,365");
    store(key(Instant.now()), "1,1,1,1");
    String hourly = key(month.plus(Duration.ofHours(1)));
    delete(hourly);
    assertThat(deletedEarly(policyOfPage(), Map.of())).containsExactly(hourly);
  }

  @Test
  void earlierSnapshotOfTheSameDayCantShortenTheDays() throws IOException {
    storeSnapshots(USUAL);
    String forged = key(month.minus(Duration.ofHours(2)));
    String real = key(month.minus(Duration.ofHours(1)));
    store(forged, "1,1,1,1");
    store(real, "365,365,365,365");
    store(key(Instant.now()), "1,1,1,1");
    delete(forged);
    delete(real);
    assertThat(deletedEarly(policyOfPage(), Map.of())).containsExactly(real);
  }

  @Test
  void shortRetentionIsNoEarlyDeletion() throws IOException {
    delete(storeSnapshots("1,1,1,1"));
    assertThat(deletedEarly(policyOfPage(), Map.of())).isEmpty();
  }
}
