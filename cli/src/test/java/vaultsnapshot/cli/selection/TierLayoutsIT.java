package vaultsnapshot.cli.selection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.dated;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.gzip;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Tiers hide no failed or newer backup, and their other files stop no command. */
final class TierLayoutsIT extends HistoryFixture {
  private static final byte[] ERROR_PAGE = "<html>Bad Gateway</html>\n".repeat(80).getBytes(UTF_8);

  @ParameterizedTest
  @CsvSource({
    "S3, vault.snap, false",
    "DIRECTORY, vault.snap.gz, false",
    "S3, vault.snapshot, true",
    "DIRECTORY, vault.snap, true"
  })
  void failedBackupsInTimestampFoldersFail(Storage chosen, String name, boolean isLarge)
      throws IOException {
    storage = chosen;
    store("20270102T010000Z/" + name, 9, 10);
    for (int hour = 2; hour <= 4; hour++) {
      store(
          "20270102T0%d0000Z/%s".formatted(hour, name),
          isLarge ? ERROR_PAGE : CURL_ERROR,
          ago(5 - hour));
    }

    assertThat(run(1, "verify", "--all").out().lines())
        .filteredOn(line -> line.startsWith("BAD"))
        .hasSize(3);
    assertThat(restoreTest(3)).contains("may be a better match: 20270102T040000Z/" + name);
  }

  @ParameterizedTest
  @EnumSource
  void laterFailedBackupDoesNotBlockASnapshotsExactTime(Storage chosen) throws IOException {
    storage = chosen;
    store("20270102T010000Z/vault.snap", 9, 10);
    store("20270102T013000Z/vault.snap", CURL_ERROR, ago(9).plusSeconds(1_800));
    variables.put("PATH", System.getenv("PATH"));

    assertThat(run(1, "open", "--record", "--max-age", "1m", ago(9).toString(), "--", "true").err())
        .contains("20270102T010000Z/vault.snap")
        .doesNotContain("better match");
    run(3, "open", "--record", "--max-age", "1m", ago(9).plusSeconds(1).toString(), "--", "true");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nightly", "quarterly", "annual"})
  void newerTierBeatsTheWeeklyOne(String tier) throws IOException {
    store("weekly/a.snap", 150, 10);
    store(tier + "/b.snap", 5, 20);

    assertThat(selectStrictly(tier + "/b.snap")).doesNotContain("Skipped");
  }

  @ParameterizedTest
  @CsvSource({"S3, vault.snap", "DIRECTORY, vault.snap", "S3, backup"})
  void nameOfABrokenFileIsAmbiguous(Storage chosen, String name) throws IOException {
    storage = chosen;
    store("monthly/" + name, 500, 10);
    store("hourly/" + name, CURL_ERROR, ago(1));

    assertThat(run(2, "verify", name).err()).contains("several files");
  }

  @Test
  void fileWithADisabledKmsKeyMakesItsNameAmbiguousButStopsNoTime() throws IOException {
    store("monthly/vault.snap", 500, 10);
    store("hourly/vault.snap", 1, 20);
    bucket.refusing(99, "GET .*hourly/.*", 400, "KMS.DisabledException");

    assertThat(selectStrictly("monthly/vault.snap")).contains("Warning: Skipped hourly/vault.snap");
    assertThat(run(2, "verify", "vault.snap").err()).contains("several files");
  }

  @ParameterizedTest
  @EnumSource
  void oldManualSnapshotHidesNoSharedTier(Storage chosen) throws IOException {
    storage = chosen;
    store("manual.snap", 500, 5);
    for (int day = 0; day < 3; day++) {
      store("daily/prod-" + day + ".snap", 24 * day + 2, 900 - day);
      store("daily/test-" + day + ".snap", 24 * day + 1, 90 - day);
    }

    assertThat(run(3, "verify").err()).contains("several clusters");
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 5_000})
  void otherClustersTierWarnsAfterTheOwnJobHasStopped(int otherIndex) throws IOException {
    store("prod-1.snap", 54, 900);
    store("prod-2.snap", 30, 910);
    for (int hour = 1; hour < 60; hour += 2) {
      store("hourly/test-" + hour + ".snap", hour, otherIndex - hour);
    }

    assertThat(selectStrictly("hourly/test-1.snap")).contains("prod-2.snap", "another cluster");
  }

  @ParameterizedTest
  @CsvSource({"25, manual.snap", "26, daily/new.snap"})
  void onlyASnapshotOfTheLastDayOverrulesTiersThatSpanARebuild(int hoursAgo, String expected)
      throws IOException {
    store("monthly/old.snap", 900, 5_000);
    store("manual.snap", hoursAgo, 10);
    store("daily/new.snap", 1, 20);

    selectStrictly(expected);
  }

  @ParameterizedTest
  @EnumSource
  void singleSnapshotComesWithTheNewestPackedFile(Storage chosen) throws IOException {
    storage = chosen;
    store("latest.snap", 1, 10);
    store("daily/a.age", ENCRYPTED, ago(20));
    store("daily/b.age", ENCRYPTED, ago(44));

    for (String messages :
        List.of(run(0, "verify").err(), run(3, "verify", "5h").err(), run(0, "list").err())) {
      assertThat(messages)
          .contains("such as daily/a.age")
          .containsOnlyOnce("#unpack-or-decrypt-a-folder")
          .doesNotContain("has only one snapshot");
    }
  }

  @ParameterizedTest
  @CsvSource({"S3, daily/a.snap", "DIRECTORY, daily/a.snap", "S3, a.snap"})
  void latestWinsATieButNotIfItIsTruncated(Storage chosen, String copy) throws IOException {
    storage = chosen;
    byte[] whole = snapshot(2, 10);
    store(copy, whole, ago(2));
    store("latest.snap", whole, ago(1));
    assertThat(run(0, "verify").out()).contains(history() + "latest.snap");

    store("latest.snap", Arrays.copyOf(whole, 5_000), ago(1));

    assertThat(run(0, "verify").out()).contains(history() + copy);
    run(1, "verify", "latest.snap");
  }

  @ParameterizedTest
  @EnumSource
  void largerCopyThatWasStoredLaterHidesNoFailedBackup(Storage chosen) throws IOException {
    storage = chosen;
    byte[] plain = snapshot(9, 10);
    assertThat(gzip(plain)).hasSizeGreaterThan(plain.length);
    store("vault-1.snap", plain, ago(9));
    store("vault-2.snap", CURL_ERROR, ago(3));
    store("2027/vault-1.snap.gz", gzip(plain), ago(1));

    assertThat(restoreTest(3)).contains("may be a better match: vault-2.snap");
  }

  @Test
  void archivedTierOnlyWarns() throws IOException {
    store("hourly/vault.snap", 2, 20);
    store("monthly/vault.snap", snapshot(2, 20), ago(1));
    bucket.refusing(99, "GET .*monthly/.*", 403, "InvalidObjectState");

    assertOnlyWarns("hourly/vault.snap", "monthly/vault.snap");
    assertThat(run(0, "verify", "vault.snap").out()).contains("hourly/vault.snap");
  }

  @ParameterizedTest
  @EnumSource
  void switchToTarballsStopsUntilAPlainSnapshotFollows(Storage chosen) throws IOException {
    storage = chosen;
    store("daily/1.snap", 30, 10);
    store("daily/2.snap.tar.gz", tarball(), ago(6));

    assertStops("daily/2.snap.tar.gz");

    store("daily/3.snap", 2, 20);
    selectStrictly("daily/3.snap");
    assertThat(run(0, "verify", "--all").err()).contains("Warning: Skipped");
  }

  @ParameterizedTest
  @CsvSource({
    "daily/2026/vault.snap, daily/2027/backup.tgz, 20",
    "20270102T010000Z/vault.snap, 20270102T110000Z/vault.tar.gz, 20",
    "hourly/1.snap, hourly/2.snap.tar.gz, 29",
    "hourly/vault-20270108-1800.snap, hourly/vault-20270108-1815.tar.gz, 29"
  })
  void tarballThatFollowsItsTiersSnapshotsStops(String snapshot, String tarball, int hoursAgo)
      throws IOException {
    store(snapshot, 30, 10);
    store(tarball, tarball(), ago(hoursAgo));

    assertStops(tarball);
  }

  @Test
  void tarballInATierWithoutSnapshotsOnlyWarns() throws IOException {
    store("daily/1.snap", 30, 10);
    store("weekly/1.tar.gz", tarball(), ago(6));

    assertOnlyWarns("daily/1.snap", "weekly/1.tar.gz");
  }

  @ParameterizedTest
  @ValueSource(strings = {"monthly/vault.snap", "daily/vault.snap.age"})
  void signatureOfAnArchivedOrEncryptedFileIsNoFailedBackup(String name) throws IOException {
    store("hourly/vault.snap", 2, 20);
    store(name, ENCRYPTED, ago(1));
    store(name + ".asc", "-----BEGIN PGP SIGNATURE-----\n".getBytes(UTF_8), ago(1));
    bucket.refusing(99, "GET .*monthly/vault.snap .*", 403, "InvalidObjectState");

    assertOnlyWarns("hourly/vault.snap", name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2027/", "daily/"})
  void attributesThatMacOsStoresAreNoFailedBackup(String folder) throws IOException {
    store(folder + "vault.snap", 2, 20);
    store(folder + "._vault.snap", ENCRYPTED, ago(1));

    assertThat(selectStrictly(folder + "vault.snap")).doesNotContain("._");
    assertThat(run(0, "verify", "--all").err()).doesNotContain("._");
  }

  @ParameterizedTest
  @EnumSource
  void configurationAndLogsStopNothing(Storage chosen) throws IOException {
    storage = chosen;
    store("20270102T010000Z/vault.snap", 2, 10);
    store("20270102T010000Z/config.tar.gz", tarball(), ago(1));
    store("20270102T010000Z/done", new byte[0], ago(1));
    store("20270102T010000Z/vault.snap.sha256", new byte[64], ago(1));
    store("logs/backup.tar.gz", tarball(), ago(1));

    assertOnlyWarns("20270102T010000Z/vault.snap", "20270102T010000Z/config.tar.gz");
    assertThat(bucket.requests("GET .*logs/.*")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "daily/12312026_0200, daily/01012027_0200",
    "2026-10-25T02:30+02:00, 2026-10-25T02:00+01:00"
  })
  void folderThatSortsEarlierHidesNoFailedBackup(String good, String failed) throws IOException {
    store(good + "/vault.snap", 3, 10);
    store(failed + "/vault.snap", CURL_ERROR, ago(2));

    assertThat(restoreTest(3)).contains("may be a better match: " + failed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "daily/", "20270102T010000Z/"})
  void errorThatABulkCopyStoredFirstStopsNoRestore(String tier) throws IOException {
    store(tier + "1.snap", CURL_ERROR, ago(1));
    store(tier + "2.snap", snapshot(8, 20), ago(1).plusSeconds(1));

    selectStrictly(tier + "2.snap");
  }

  @ParameterizedTest
  @CsvSource({"20270102T010000Z, 2027-01-02T02:00Z", "weekly, hourly"})
  void errorThatABulkCopyStoredInTheSameSecondMayBeNewer(String good, String failed)
      throws IOException {
    store(good + "/vault.snap", snapshot(8, 20), ago(1));
    store(failed + "/vault.snap", CURL_ERROR, ago(1));

    assertThat(restoreTest(3)).contains("may be a better match: " + failed);
  }

  @Test
  void diffReadsPastAFailedBackupForItsBaseline() throws IOException {
    byte[] real = OpenableSnapshots.read("snapshot.snap");
    store("daily/1.snap", dated(real, ago(50)), ago(50));
    store("daily/2.snap", CURL_ERROR, ago(26));
    store("daily/3.snap", dated(real, ago(2)), ago(2));

    assertThat(
            runPlain(0, OpenableSnapshots.shares(), "diff", "--since", "1d", "--history", history())
                .out())
        .contains(ago(50) + "  " + ago(2));
  }

  @Test
  void yearFoldersCostNoFurtherRequests() throws IOException {
    for (int month = 0; month < 120; month++) {
      store(
          "%d/%d/vault.snap".formatted(2026 - month / 12, 12 - month % 12),
          1 + 720 * month,
          500 - month);
    }

    run(0, "verify");

    assertThat(bucket.requests(FakeBucket.LIST)).hasSize(1);
    assertThat(bucket.requests(".*")).hasSizeLessThanOrEqualTo(20);
  }

  private void assertStops(String newerFile) {
    assertThat(restoreTest(3)).contains("may be a better match: " + newerFile);
    assertThat(run(1, "verify", "--all").out()).contains("BAD", newerFile);
  }

  private void assertOnlyWarns(String selected, String skipped) {
    assertThat(selectStrictly(selected)).contains("Warning: Skipped " + skipped);
    assertThat(run(0, "verify", "--all").err()).contains("Warning: Skipped " + history() + skipped);
  }

  private static byte[] tarball() {
    byte[] tar = new byte[4_096];
    new Random(1).nextBytes(tar);
    byte[] header = ("x".repeat(257) + "ustar").getBytes(UTF_8);
    System.arraycopy(header, 0, tar, 0, header.length);
    return gzip(tar);
  }
}
