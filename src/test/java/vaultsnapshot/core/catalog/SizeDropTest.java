package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

final class SizeDropTest {
  private static final long INDEX = 100;
  private static final int S3_ATTEMPTS = 4;
  private static final String FIRST_RECEIPT = "prod/20261122T020000Z.json";

  @TempDir private Path temporary;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  @AutoClose private BackupFixture backup;
  private FakeBucket bucket;
  private FakeVault vault;
  private Receipt first;
  private Receipt second;

  @BeforeEach
  void backUpTwice() throws Exception {
    backup = new BackupFixture(INDEX, temporary);
    bucket = backup.bucket();
    vault = backup.vault();
    vault.serveSnapshot(SyntheticSnapshot.ofAtLeast(50_000, INDEX));
    first = backup.run(BackupFixture.scheduled("2026-11-22T02:00:00Z"));
    second = backup.run(BackupFixture.scheduled("2026-11-22T03:00:00Z"));
  }

  @Test
  void snapshotIsComparedWithThePreviousOne() throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.small(INDEX));
    Receipt small = backup.run(BackupFixture.scheduled("2026-11-22T04:00:00Z"));
    assertThat(drop(small).orElseThrow()).isGreaterThan(90);
    assertThat(drop(second)).contains(0L);
    assertThat(drop(first)).isEmpty();
  }

  @Test
  void failedListingInTheBackupHidesNoDrop() throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.small(INDEX));
    bucket.refusing(S3_ATTEMPTS, FakeBucket.LIST, 503, "SlowDown");
    Receipt small = backup.run(BackupFixture.scheduled("2026-11-22T04:00:00Z"));
    assertThat(small.previousKey()).isEmpty();
    assertThat(drop(small).orElseThrow()).isGreaterThan(90);
  }

  @Test
  void frequentBackupsAreAlsoComparedAcrossAnHour() throws Exception {
    String token = "sys/token/id/h1";
    backUp("04:00", 100, token, 0);
    backUp("04:20", 85, token, 0);
    backUp("04:40", 75, token, 0);
    assertThat(drop(backUp("05:00", 60, token, 0))).contains(40L);
    assertThat(drop(backUp("05:20", 60, token, 0))).contains(30L);
  }

  @Test
  void hourlyBackupNeedsNoFurtherListing() throws Exception {
    bucket.forgetRequests();
    drop(second);
    assertThat(bucket.requests(FakeBucket.LIST)).isEmpty();
  }

  @Test
  void localSnapshotWithALaterTimeHidesNoDrop() throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.small(INDEX));
    backup.with("AWS_SAM_LOCAL", "true").run(BackupFixture.scheduled("2026-11-22T04:01:00Z"));
    Receipt next =
        backup.with("AWS_SAM_LOCAL", "").run(BackupFixture.scheduled("2026-11-22T04:00:00Z"));
    assertThat(drop(next).orElseThrow()).isGreaterThan(90);
  }

  /** After a cleanup, the function's first backup reports the drop, and no later one does. */
  @ParameterizedTest
  @CsvSource({
    "function scheduled, true false",
    "cli scheduled, true",
    "local scheduled scheduled, true false",
    "local-with-time scheduled scheduled, true false",
    "local-with-time cli local scheduled, true",
    "scheduled local-with-time scheduled, true false",
    "cli cli scheduled scheduled, true false",
    "cli function scheduled, true false",
    "function cli scheduled, true false",
    "function function, true false"
  })
  void dropIsReportedOnce(String backups, String reported) throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.small(INDEX));
    List<String> found = new ArrayList<>();
    int hour = 10;
    for (String kind : backups.split(" ", -1)) {
      String time = hour++ + ":00";
      BackupRequest scheduled = BackupFixture.scheduled("2026-11-22T" + time + ":00Z");
      backup.with("AWS_SAM_LOCAL", kind.startsWith("local") ? "true" : "");
      if (kind.equals("cli")) {
        backUpByHand(time);
      } else if (kind.startsWith("local")) {
        backup.run(kind.equals("local") ? manual(time) : scheduled);
      } else {
        Receipt receipt = backup.run(kind.equals("function") ? manual(time) : scheduled);
        found.add(String.valueOf(drop(receipt).orElseThrow() > 30));
      }
    }
    assertThat(String.join(" ", found)).isEqualTo(reported);
  }

  @Test
  void manySnapshotsOfTheCliHideNoDrop() throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.small(INDEX));
    for (int minute = 10; minute < 40; minute++) {
      bucket.put("prod/20261122T03" + minute + "00Z-by-hand.snap", new byte[1], Map.of());
    }
    Receipt next = backup.run(BackupFixture.scheduled("2026-11-22T04:00:00Z"));
    assertThat(drop(next).orElseThrow()).isGreaterThan(90);
  }

  @Test
  void unreadableManualSnapshotHidesNoDrop() throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.small(INDEX));
    backUpByHand("03:20");
    Receipt next = backup.run(BackupFixture.scheduled("2026-11-22T04:00:00Z"));
    bucket.refusing(1, FakeBucket.HEAD, 403, "AccessDenied");
    assertThat(drop(next).orElseThrow()).isGreaterThan(90);
  }

  @Test
  void dropSinceAManualSnapshotCountsEvenIfListingFails() throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.ofAtLeast(5_000_000, INDEX));
    backUpByHand("03:20");
    vault.serveSnapshot(SyntheticSnapshot.ofAtLeast(50_000, INDEX));
    Receipt next = backup.run(BackupFixture.scheduled("2026-11-22T04:00:00Z"));
    assertThat(drop(next).orElseThrow()).isGreaterThan(50);
    bucket.refusing(1, FakeBucket.LIST, 403, "AccessDenied");
    assertThat(drop(next).orElseThrow()).isGreaterThan(50);
    assertThat(log.toString(StandardCharsets.UTF_8)).contains("can't be listed");
  }

  private void backUpByHand(String time) throws Exception {
    // A user may have exported this variable for 'list'.
    backup.with("RETENTION_DAYS", "2,14,60,400").runInCli(manual(time));
  }

  private static BackupRequest manual(String time) {
    return new BackupRequest(
        BackupRequest.Action.BACKUP,
        Instant.parse("2026-11-22T" + time + ":00Z"),
        Optional.empty(),
        Optional.of("by-hand"),
        "manual");
  }

  /** The run that wrote the receipt may have ended before it reported the drop. */
  @Test
  void repeatedEventReportsTheDropToo() throws Exception {
    assertThat(drop(second.withStatus(ReceiptStatus.ALREADY_STORED))).contains(0L);
  }

  @Test
  void missingReceiptIsReplacedByTheSizeOfTheObject() throws Exception {
    bucket.remove(FIRST_RECEIPT);
    assertThat(drop(second)).contains(0L);
    bucket.put("prod/20261122T020000Z.snap", new byte[10_000_000], Map.of());
    assertThat(drop(second).orElseThrow()).isGreaterThan(90);
  }

  @Test
  void invalidReceiptCausesAWarning() throws Exception {
    bucket.put(FIRST_RECEIPT, "{}".getBytes(StandardCharsets.UTF_8), Map.of());
    assertThat(drop(second)).isEmpty();
    assertThat(log.toString(StandardCharsets.UTF_8)).contains("WARN", FIRST_RECEIPT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sys/token/id/h1",
        "sys/expire/id/auth/token/create/h1",
        "namespaces/1e3305cd-e447-355c-e88c-1b9573f8ca9a/sys/token/accessor/h1",
        "namespaces/1e3305cd-e447-355c-e88c-1b9573f8ca9a/auth/1e3305cd-e447-355c-e88c-1b9573f8ca9a/secret_id/a/b"
      })
  void onlyWhatPeopleWouldMissIsCompared(String token) throws Exception {
    backUp("04:00", 10, token, 900);
    assertThat(drop(backUp("05:00", 5, token, 900))).as("tokens hide no loss").contains(50L);
    assertThat(drop(backUp("06:00", 5, token, 1))).as("tokens ended").contains(0L);
  }

  private Optional<Long> drop(Receipt receipt) throws InterruptedException {
    return SizeDrop.maxPercent(
        SizeDrop.compareWithBaselines(
            receipt,
            bucket.catalog(),
            Log.to(new PrintStream(log, true, StandardCharsets.UTF_8), InstantSource.system())));
  }

  private Receipt backUp(String time, int secrets, String token, int tokens) throws Exception {
    List<byte[]> entries = new ArrayList<>();
    entries.addAll(Collections.nCopies(secrets, entry("logical/0f1e2d3c/sys/token/a")));
    entries.addAll(Collections.nCopies(tokens, entry(token)));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    SyntheticSnapshot.write(snapshot, entries, INDEX);
    vault.serveSnapshot(snapshot.toByteArray());
    return backup.run(BackupFixture.scheduled("2026-11-22T" + time + ":00Z"));
  }

  private static byte[] entry(String key) {
    return SyntheticSnapshot.entry(key.getBytes(StandardCharsets.UTF_8), new byte[300]);
  }
}
