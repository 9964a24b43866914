package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.LoopbackServer;

/** What {@code verify} and {@code list} say about objects that S3 or another tool has handled. */
final class ExpiringSnapshotsIT extends AgedBucketFixture {
  private SnapshotName monthly;
  private SnapshotName expired;
  private SnapshotName newest;

  @BeforeEach
  void fill() throws Exception {
    Instant noon = ago(40 * DAY).truncatedTo(ChronoUnit.DAYS).plus(Duration.ofHours(12));
    monthly = backUp(new SnapshotName("prod", noon, Optional.empty()));
    expired = backUp(new SnapshotName("prod", noon.plusSeconds(3_600), Optional.empty()));
    backUp(new SnapshotName("prod", noon.plusSeconds(7_200), Optional.empty()));
    tag(expired, "hourly");
    backUp(3);
    backUp(2);
    newest = backUp(1);
  }

  @ParameterizedTest
  @CsvSource({"COMPOSITE, 0", "FULL_OBJECT, 1", "'', 1"})
  void onlyAWholeObjectsChecksumIsCompared(String type, int exitCode) {
    bucket.header(newest.key(), "x-amz-checksum-type", type);
    bucket.header(newest.key(), "x-amz-checksum-crc32c", "AAAAAA==");
    cli(exitCode, "verify");
    assertThat(cli(0, "list").out().contains("CRC32C")).isEqualTo(exitCode == 1);
  }

  @Test
  void compositeChecksumHidesNoDamage() {
    byte[] content = bucket.content(newest.key());
    content[content.length / 2] ^= 1;
    bucket.put(newest.key(), content, bucket.metadata(newest.key()));
    bucket.header(newest.key(), "x-amz-checksum-type", "COMPOSITE");
    cli(1, "verify");
  }

  @Test
  void receiptMayExpireBeforeItsSnapshot() {
    bucket.remove(expired.receiptKey());
    cli(0, "verify", "--all");
    assertThat(cli(0, "list").out()).doesNotContain("receipt");

    bucket.tag(expired.key(), Map.of());
    assertThat(cli(1, "verify", "--all").out()).contains("receipt is missing");
  }

  @Test
  void tagAloneDoesNotExcuseAMissingReceipt() {
    tag(monthly, "hourly");
    bucket.remove(monthly.receiptKey());
    cli(1, "verify", monthly.key());
  }

  @ParameterizedTest
  @CsvSource({"hourly, 0", "kept, 1", "'', 1"})
  void remainingReceiptShowsWhetherItsSnapshotHasExpired(String tag, int exitCode) {
    bucket.remove(expired.key());
    bucket.tag(expired.receiptKey(), tag.isEmpty() ? Map.of() : Map.of("retention", tag));
    assertThat(cli(exitCode, "verify", "--all").out().contains("was deleted"))
        .isEqualTo(exitCode == 1);
  }

  @Test
  void unrelatedReceiptNeedsNoPermissionForTags() {
    bucket.remove(expired.key());
    bucket.refusing(99, "GET .*tagging.*", 403, "AccessDenied");
    cli(0, "verify", "--since", "1d");
    assertThat(cli(3, "verify", "--all").out())
        .contains("GetObjectTagging", "good  " + monthly.key());
  }

  @ParameterizedTest
  @CsvSource({"HEAD, false", "HEAD, true", "GET, false", "GET, true"})
  void snapshotThatExpiresDuringTheRunOnlyGetsANote(String request, boolean withReceipt) {
    bucket.before(
        request + " " + expired.key() + " .*",
        () -> {
          bucket.delete(expired.key());
          if (withReceipt) {
            bucket.delete(expired.receiptKey());
          }
        });

    Result result = cli(0, "verify", "--all", "--json");

    assertThat(result.out()).contains(monthly.key()).doesNotContain(expired.key());
    assertThat(result.err()).contains(expired.key() + ", which was due to expire");
  }

  @Test
  void snapshotThatVanishesWithItsReceiptHasNotExpiredUnlessItIsDue() {
    bucket.before(
        "HEAD " + monthly.key() + " .*",
        () -> List.of(monthly.key(), monthly.receiptKey()).forEach(bucket::delete));
    assertThat(cli(3, "verify", "--all").out()).contains("ERROR " + monthly.key(), "undelete");
  }

  @Test
  void gatewaysNotFoundIsNoExpiry() {
    bucket.answering("HEAD " + expired.key() + " .*", LoopbackServer.text(404, ""));
    assertThat(cli(3, "verify", "--all").out()).contains("ERROR " + expired.key(), "gateways");
    assertThat(cli(0, "list").out()).contains("listed, but not found");
    assertThat(cli(3, "verify", expired.key()).err()).contains("gateways");
    bucket.answering("HEAD .*", LoopbackServer.text(404, ""));
    assertThat(cli(3, "verify").err()).contains(newest.key(), "gateways");
  }

  @Test
  void damageOutweighsAnUnreadSnapshot() {
    bucket.withoutKey(monthly.key(), "KMS.DisabledException");
    bucket.put(newest.key(), CURL_ERROR, Map.of());
    assertThat(cli(1, "verify", "--all").out()).contains("ERROR " + monthly.key(), "BAD");
  }

  @ParameterizedTest
  @CsvSource({
    "KMS.KMSInvalidStateException, cancel-key-deletion' and then 'aws kms enable-key",
    "KMS.DisabledException, aws kms enable-key",
    "KMS.NotFoundException, A deleted key can't be recovered"
  })
  void listMarksASnapshotWithARetiredKey(String code, String advice) {
    bucket.withoutKey("prod/" + monthly.formatTime() + ".*", code);

    Result result = cli(0, "list");

    assertThat(result.out())
        .containsPattern("KMS key unusable +" + monthly.key())
        .contains("6 of 6");
    assertThat(result.err()).contains(advice).doesNotContain("Allow kms:");
  }

  @Test
  void everyPageOfTheListFailsIfTheNewestIsUnreadable() {
    bucket.withoutKey(newest.key(), "KMS.DisabledException");
    assertThat(cli(3, "list", "--json").out()).contains(monthly.key(), "\"error\"");
    assertThat(cli(3, "list", "--from", expired.key()).out()).contains(monthly.key());
  }

  @Test
  void listWithAnUnreadableNewestSnapshotOmitsAnEmptyDeletedEarly() {
    showAsDeleted(Map.of(expired, now));
    assertThat(cli(0, "list", "--json").out()).contains("\"deletedEarly\": []");

    bucket.withoutKey(newest.key(), "KMS.KMSInvalidStateException");
    assertThat(cli(3, "list", "--json").out()).doesNotContain("deletedEarly");
  }

  @Test
  void listWithAnUnreadableNewestSnapshotStillReportsEarlyDeletions() {
    bucket.withoutKey(newest.key(), "KMS.KMSInvalidStateException");
    showAsDeleted(Map.of(monthly, now));
    assertThat(
            Json.textList(
                Json.parseObject(cli(3, "list", "--json").out()).orElseThrow(), "deletedEarly"))
        .containsExactly(monthly.key());
  }

  @Test
  void newerManualSnapshotDoesNotHideAnUnreadableScheduledOne() throws Exception {
    backUp(new SnapshotName("prod", now.minusSeconds(60), Optional.of("by-hand")));
    bucket.refusing(99, "(HEAD|GET) " + newest.key() + " .*", 403, "AccessDenied");
    assertThat(cli(3, "list").out()).contains(monthly.key()).doesNotContain("kept");
  }

  @Test
  void expiredCredentialsAreNoProblemOfOneObject() {
    bucket.refusing(99, "(HEAD|GET) " + monthly.key() + " .*", 400, "ExpiredToken");
    assertThat(cli(3, "list").err()).contains("credentials are expired");
  }

  @Test
  void unreadNewestSnapshotDoesNotMakeTheNextOneTooOld() {
    bucket.withoutKey(newest.key(), "KMS.DisabledException");
    assertThat(cli(3, "verify", "--all", "--max-age", "90m").out()).doesNotContain("OLD");
  }

  @Test
  void listWarnsOfDeletedOrOverwrittenSnapshots() {
    showAsDeleted(Map.of(monthly, now));
    assertThat(cli(0, "list").err()).contains("deleted or overwritten", monthly.key());
  }

  /** The snapshot's period ends two days after the next one was stored, at 14:00. */
  @ParameterizedTest
  @CsvSource({"P2D, false", "P1D, true", "P2DT1S, true", "P2DT15H, false"})
  void markerAtMidnightStandsForItsWholeDay(Duration afterFirstMidnight, boolean isEarly) {
    Instant midnight = expired.timestamp().truncatedTo(ChronoUnit.DAYS);
    showAsDeleted(Map.of(expired, midnight.plus(afterFirstMidnight)));
    assertThat(
            Json.textList(
                Json.parseObject(cli(0, "list", "--json").out()).orElseThrow(), "deletedEarly"))
        .hasSize(isEarly ? 1 : 0);
  }
}
