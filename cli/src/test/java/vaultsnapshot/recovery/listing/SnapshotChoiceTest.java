package vaultsnapshot.recovery.listing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.fakes.FakeBucket;

final class SnapshotChoiceTest {
  private static final byte[] CONTENT = {1};

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private final SnapshotCatalog catalog = bucket.catalog();
  private final List<String> notes = new ArrayList<>();

  /** Lambda delivered the event of 02:00 six hours late. */
  private void storeWithALateEvent() {
    store("20261122T010000Z", "2026-11-22T01:00:04.7Z");
    store("20261122T020000Z", "2026-11-22T08:00:04.7Z");
    store("20261122T030000Z", "2026-11-22T03:00:04.7Z");
  }

  @Test
  void newestAtATimeIsChosenByTheTimeOfTheData() throws Exception {
    storeWithALateEvent();
    assertThat(newestAt("2026-11-22T08:00:04Z")).contains("prod/20261122T020000Z.snap");
    assertThat(newestAt("2026-11-22T08:00:03Z")).contains("prod/20261122T030000Z.snap");
    assertThat(newestAt("2026-11-22T02:30:00Z")).contains("prod/20261122T010000Z.snap");
    assertThat(newestAt("2026-11-22T02:00:00Z")).contains("prod/20261122T010000Z.snap");
    assertThat(newestAt("2026-11-22T01:00:00Z"))
        .as("the time in its name")
        .contains("prod/20261122T010000Z.snap");
    assertThat(newestAt("2026-11-22T00:59:59Z")).isEmpty();
  }

  /** They come from a computer with a wrong clock, or were copied. */
  @Test
  void snapshotWithANameInTheFutureIsNotTheNewest() throws Exception {
    storeFrom("a", "20261122T010000Z", "20991231T010000Z");
    bucket.storedAt("prod/20991231T010000Z.snap", Instant.parse("2026-11-22T02:00:00Z"));
    assertThat(newestAt(Instant.MAX.toString())).contains("prod/20261122T010000Z.snap");
  }

  @Test
  void pageShowsTheTimeOfTheData() throws Exception {
    storeWithALateEvent();
    assertThat(
            new SnapshotPageReader(catalog, "prod", _ -> {})
                .readPage(Optional.empty(), Optional.empty(), 3)
                .entries())
        .extracting(entry -> entry.takenAt().toString())
        .contains("2026-11-22T08:00:04Z");
  }

  @Test
  void newestSnapshotAfterARebuildNamesTheOneOfTheOldCluster() throws Exception {
    storeFrom("a", "20261122T010000Z", "20261122T020000Z");
    assertThat(newestAt("2026-11-22T09:00:00Z")).contains("prod/20261122T020000Z.snap");
    assertThat(notes).isEmpty();
    storeFrom("b", "20261122T030000Z", "20261122T040000Z");
    assertThat(newestAt("2026-11-22T09:00:00Z")).contains("prod/20261122T040000Z.snap");
    assertThat(notes)
        .singleElement()
        .asString()
        .contains(
            "prod/20261122T040000Z.snap from the cluster at https://b (ID b)",
            "prod/20261122T020000Z.snap from the cluster at https://a (ID a)");
  }

  @ParameterizedTest
  @CsvSource({"501, NotImplemented", "403, AccessDenied"})
  void snapshotsAreListedIfTagsCantBeRead(int status, String code) throws Exception {
    storeFrom("a", "20261122T010000Z");
    bucket.refusing(9, "GET .*tagging.*", status, code);
    assertThat(page().getFirst().retention()).contains("?");
  }

  /** A rule for all objects archives the receipts too. */
  @Test
  void archivedSnapshotIsNotListedAsVerified() throws Exception {
    storeFrom("a", "20261122T010000Z");
    bucket.header("prod/20261122T010000Z.snap", "x-amz-storage-class", "GLACIER");
    bucket.refusing(9, FakeBucket.GET, 403, "InvalidObjectState");
    assertThat(page().getFirst().unverifiedReason()).contains("archived in GLACIER");
  }

  @ParameterizedTest
  @CsvSource({"until-2026-11-02, 2027-12-06", "daily, 2027-12-06", "until-2030-01-01, 2030-01-02"})
  void listShowsTheLaterOfTierAndTag(String tag, String end) throws Exception {
    for (int day = 1; day <= 5; day++) {
      bucket.put(
          "prod/2026110" + day + "T010000Z.snap", CONTENT, Map.of("retention-days", "2,14,60,400"));
    }
    assertThat(page().stream().flatMap(entry -> entry.retention().stream()))
        .containsExactly("weekly", "monthly");

    bucket.tag("prod/20261101T010000Z.snap", Map.of("retention", tag));
    assertThat(page().getLast().keptUntil().orElseThrow()).asString().startsWith(end);
  }

  private void storeFrom(String cluster, String... stamps) {
    for (String stamp : stamps) {
      bucket.put(
          "prod/" + stamp + ".snap",
          CONTENT,
          Map.of("cluster-id", cluster, "active-node", "https://" + cluster));
    }
  }

  private void store(String stamp, String takenAt) {
    bucket.put("prod/" + stamp + ".snap", CONTENT, Map.of("taken-at", takenAt));
  }

  private Optional<String> newestAt(String time) throws Exception {
    return new NewestSnapshotFinder(catalog, notes::add)
        .find(Instant.parse(time))
        .map(SnapshotName::key);
  }

  private List<SnapshotPage.Entry> page() throws Exception {
    return new SnapshotPageReader(catalog, "prod", _ -> {})
        .readPage(Optional.empty(), Optional.empty(), 20)
        .entries();
  }

  @Test
  void sinceUsesTheTimeOfTheData() throws Exception {
    storeWithALateEvent();
    assertThat(
            new MetadataReader(catalog)
                .selectTakenSince(Instant.parse("2026-11-22T05:00:00Z"), catalog.listNewestFirst()))
        .extracting(listed -> listed.name().key())
        .containsExactly("prod/20261122T020000Z.snap");
  }
}
