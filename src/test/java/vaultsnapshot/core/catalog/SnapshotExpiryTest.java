package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.support.fakes.FakeBucket;

/** These results excuse a missing receipt or snapshot, so a wrong yes would hide a loss. */
final class SnapshotExpiryTest {
  /** An hourly snapshot whose two days have long expired. */
  private static final SnapshotName EXPIRED = name("20260801T030000Z");

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private SnapshotExpiry expiry;

  @BeforeEach
  void listSnapshots() throws Exception {
    for (String time :
        List.of(
            "0801T02", "0801T03", "0801T04", "1119T02", "1120T02", "1121T02", "1121T03", "1121T04",
            "1121T05", "1122T02")) {
      bucket.put(name("2026" + time + "0000Z").key(), new byte[] {1}, Map.of());
    }
    SnapshotCatalog catalog = bucket.catalog();
    expiry = new SnapshotExpiry(catalog, catalog.readListing(), new RetentionDays(2, 14, 60, 400));
  }

  @Test
  void onlyAnExpiryTagMarksASnapshotAsExpiring() throws Exception {
    assertThat(expiry.isTaggedToExpire(EXPIRED)).isFalse();

    bucket.tag(EXPIRED.key(), Map.of("retention", "kept"));
    assertThat(expiry.isTaggedToExpire(EXPIRED)).isFalse();

    bucket.tag(EXPIRED.key(), Map.of("retention", "hourly"));
    assertThat(expiry.isTaggedToExpire(EXPIRED)).isTrue();
  }

  @Test
  void snapshotThatIsGoneSinceTheListingIsExpiring() throws Exception {
    bucket.remove(EXPIRED.key());

    assertThat(expiry.isTaggedToExpire(EXPIRED)).isTrue();
  }

  @Test
  void unreadableTagExcusesNothing() throws Exception {
    bucket.tag(EXPIRED.key(), Map.of("retention", "hourly"));
    bucket.refusing(99, "GET .*tagging.*", 403, "AccessDenied");

    assertThat(expiry.isTaggedToExpire(EXPIRED)).isFalse();
  }

  @ParameterizedTest(name = "{2}")
  @CsvSource({
    "20260801T030000Z, true, an expired hourly snapshot",
    "20260801T020000Z, false, the first snapshot of its month",
    "20261121T030000Z, false, yesterday's hourly snapshot",
    "20260701T020000Z, false, a snapshot that wasn't listed"
  })
  void lastBackupCanOnlyHaveTaggedExpiredSnapshots(String time, boolean expected, String kind) {
    assertThat(expiry.mayHaveBeenTagged(name(time))).as(kind).isEqualTo(expected);
  }

  @Test
  void suggestedTagNeverKeepsASnapshotPastTheGivenTime() {
    assertThat(RetentionTag.valueToKeepUntil(Instant.parse("2028-02-01T05:00:00Z")))
        .isEqualTo("until-2028-01-31");
    assertThat(RetentionTag.valueToKeepUntil(Instant.MAX)).isEqualTo("kept");
  }

  private static SnapshotName name(String time) {
    return SnapshotName.parse("prod", "prod/" + time + ".snap").orElseThrow();
  }
}
