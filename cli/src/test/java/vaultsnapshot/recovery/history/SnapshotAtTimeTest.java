package vaultsnapshot.recovery.history;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.dated;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/**
 * Unreadable files that were stored before the chosen file, although their backups may be newer.
 */
final class SnapshotAtTimeTest {
  private static final Instant START = Instant.parse("2026-12-01T00:00:00Z");
  private static final Instant NOW = day(200);

  @AutoClose private final FakeBucket bucket = new FakeBucket().withPages();

  enum Reaction {
    QUIET,
    WARNS,
    REFUSES
  }

  /** The readable files are listed oldest first, and were copied after the unreadable one. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Counters, and dates that start with the year
          v-8.snap v-9.snap                       | v-10.snap          | REFUSES
          v-8.snap v-9.snap                       | v-10.snap.gpg      | REFUSES
          v-8.snap v-9.snap                       | v-7.snap           | QUIET
          v-8.snap v-9.snap                       | v-9.snap.2         | QUIET
          v-8.snap v-9.snap                       | consul-10.snap     | QUIET
          v-9.snap                                | v-10.snap          | WARNS
          2026/12/30/v.snap 2026/12/31/v.snap     | 2027/01/01/v.snap  | REFUSES
          (20261230235959000000001).snap          | (20261231235959000000001).snap | WARNS
          2027-01-30.snap 2027-01-31.snap         | 2027-02-01.snap    | REFUSES
          2026-12-31-220000.snap 2026-12-31-230000.snap | 2027-01-01-000000.snap | REFUSES
          v-8-2026-12-30.snap v-9-2026-12-31.snap | v-10-2027-01-01.snap | REFUSES
          # A node's number before the date
          vault-1-20270102.snap vault-1-20270103.snap | vault-2-20270101.snap | WARNS
          vault-1-20270102.snap vault-1-20270103.snap | vault-2-20270104.snap | REFUSES
          # Dates that start with the day
          01-01-2027.snap 02-01-2027.snap         | 31-12-2026.snap    | WARNS
          01-02-2027.snap 02-02-2027.snap         | 31-01-2027.snap    | WARNS
          30-11-2026.snap 02-12-2026.snap         | 29-11-2026.snap    | WARNS
          30-11-2026.snap 02-12-2026.snap         | 03-12-2026.snap    | WARNS
          29-11-2026.snap 01-12-2026.snap 02-12-2026.snap | 30-11-2026.snap | WARNS
          01-12-2026.snap 02-12-2026.snap         | 03-12-2026.snap    | REFUSES
          # Numbers that rotate
          v.2.snap v.1.snap v.0.snap              | v.3.snap           | WARNS
          v.snap.2 v.snap.1 v.snap                | v.snap.3           | QUIET
          day6.snap day7.snap day1.snap day2.snap | day5.snap          | WARNS
          """)
  void namesShowWhatABulkCopyHides(String readable, String unreadable, Reaction expected)
      throws Exception {
    storeUnreadable(unreadable, day(100));
    String[] names = readable.split(" ", -1);
    for (int i = 0; i < names.length; i++) {
      storeSnapshot(names[i], day(i), day(101));
    }

    assertThat(reactionAt(NOW)).isEqualTo(expected);
  }

  @Test
  void repeatedLatestDoesNotHideAFailedBackup() throws Exception {
    storeSnapshot("backup-1.snap", day(1), day(1));
    storeSnapshot("backup-2.snap", day(2), day(2));
    storeUnreadable("backup-3.snap", day(3));
    storeSnapshot("latest.snap", day(2), day(4));

    assertThat(reactionAt(NOW)).isEqualTo(Reaction.REFUSES);
    assertThat(reactionAt(day(2))).as("the snapshot's own time").isEqualTo(Reaction.QUIET);
    assertThat(reactionAt(day(2).plusSeconds(60))).as("before it").isEqualTo(Reaction.QUIET);
  }

  @Test
  void failureFromBeforeTheCounterStartedAgainIsQuiet() throws Exception {
    storeUnreadable("v-900.snap", day(0));
    storeSnapshot("v-1.snap", day(1), day(1));
    storeSnapshot("v-2.snap", day(2), day(2));

    assertThat(reactionAt(NOW)).isEqualTo(Reaction.QUIET);
  }

  private Reaction reactionAt(Instant until) throws IOException, InterruptedException {
    StorageSettings settings = new StorageSettings("backups", "", true);
    StoredHistory history =
        new StoredHistory(
            new HistoryLocation("s3://backups/", ""),
            new BucketFolder(
                bucket.bucket(settings).s3(), settings, () -> Instant.now().plusSeconds(60)),
            (_, _) -> {});
    HistoryFile chosen =
        history.timeline().findIncludingDuplicates(HistoryFile::isSelectableByTime).orElseThrow();
    int requests = bucket.requests(".*").size();

    SnapshotAtTime match = SnapshotAtTime.of(history, chosen, until);

    assertThat(bucket.requests(".*")).hasSize(requests);
    if (match.skippedFiles().isEmpty()) {
      return Reaction.QUIET;
    }
    return match.possiblyNewerFiles().isEmpty() ? Reaction.WARNS : Reaction.REFUSES;
  }

  private void storeSnapshot(String key, Instant takenAt, Instant storedAt) {
    bucket.put(key, dated(SyntheticSnapshot.small(1), takenAt), Map.of());
    bucket.storedAt(key, storedAt);
  }

  private void storeUnreadable(String key, Instant storedAt) {
    bucket.put(key, new byte[2_000], Map.of());
    bucket.storedAt(key, storedAt);
  }

  private static Instant day(int number) {
    return START.plus(Duration.ofDays(number));
  }
}
