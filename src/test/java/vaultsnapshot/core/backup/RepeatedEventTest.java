package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.ReceiptStatus;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

final class RepeatedEventTest {
  private static final BackupRequest EVENT = BackupFixture.scheduled("2026-11-22T02:00:00Z");
  private static final BackupRequest OTHER_EVENT =
      BackupFixture.scheduled("2026-11-22T02:00:00Z", "request-2");
  private static final String SNAPSHOT = "prod/20261122T020000Z.snap";
  private static final String RECEIPT = "prod/20261122T020000Z.json";

  @TempDir private Path temporary;
  @AutoClose private BackupFixture backup;
  private FakeBucket bucket;
  private FakeVault vault;

  @BeforeEach
  void start() {
    backup = new BackupFixture(100, temporary);
    bucket = backup.bucket();
    vault = backup.vault();
    vault.serveSnapshot(SyntheticSnapshot.small(100));
  }

  @Test
  void repeatedEventReturnsTheReceiptWithoutContactingVault() throws Exception {
    Receipt first = backup.run(EVENT);
    int requests = vault.requests().size();
    Receipt second = backup.run(EVENT);
    assertThat(second.toJson()).isEqualTo(first.withStatus(ReceiptStatus.ALREADY_STORED).toJson());
    assertThat(vault.requests()).hasSize(requests);
    assertThat(backup.pauses()).isEmpty();
  }

  /** EventBridge can deliver an event twice, with two request IDs. */
  @Test
  void duplicateEventOfTheSameClusterReturnsTheReceipt() throws Exception {
    backup.run(EVENT);
    assertThat(backup.run(OTHER_EVENT).status()).isEqualTo(ReceiptStatus.ALREADY_STORED);
    assertThat(backup.downloads()).isEqualTo(1);
    assertThat(backup.logins()).isEqualTo(1);
  }

  @Test
  void runFailsIfAnotherClusterStoredTheSnapshot() throws Exception {
    backup.run(EVENT);
    storeForOtherCluster();
    assertThat(backup.failure(OTHER_EVENT))
        .hasMessageContainingAll(
            SNAPSHOT + " comes from the cluster at https://vault.staging:8200 (ID other), not from",
            "wasn't backed up",
            "its own CLUSTER_NAME")
        .hasMessageEndingWith("This run stored nothing.");
  }

  @Test
  void runFailsIfAnotherClusterStoresTheSnapshotDuringTheTransfer() throws Exception {
    backup.run(EVENT);
    storeForOtherCluster();
    byte[] others = bucket.content(SNAPSHOT);
    Map<String, String> metadata = bucket.metadata(SNAPSHOT);
    bucket.remove(SNAPSHOT);
    bucket.before("POST .*uploadId.*", () -> bucket.put(SNAPSHOT, others, metadata));
    assertThat(backup.failure(OTHER_EVENT))
        .hasMessageContaining("comes from the cluster at https://vault.staging:8200")
        .hasMessageEndingWith("This run stored nothing.");
  }

  /** Changes the stored snapshot into one of a cluster that uses the same name. */
  private void storeForOtherCluster() {
    byte[] snapshot = bucket.content(SNAPSHOT);
    bucket.put(
        SNAPSHOT,
        snapshot,
        Map.of("cluster-id", "other", "active-node", "https://vault.staging:8200"));
  }

  @Test
  void oldEventOnlyWritesAMissingReceipt() throws Exception {
    backup.run(EVENT);
    storeForOtherCluster();
    bucket.remove(RECEIPT);
    BackupRequest old =
        new BackupRequest(
            EVENT.action(),
            Instant.parse("2026-12-24T02:00:00Z"),
            Optional.of(EVENT.timestamp()),
            Optional.empty(),
            "request-3");
    assertThat(backup.run(old).object().key()).as("after a rebuild").isEqualTo(SNAPSHOT);
    assertThat(backup.run(old).object().key()).isEqualTo("prod/20261224T020000Z.snap");
    assertThat(backup.downloads()).isEqualTo(2);
  }

  @Test
  void runWaitsForTheReceiptOfAnotherRun() throws Exception {
    Receipt first = backup.run(EVENT);
    byte[] receipt = bucket.content(RECEIPT);
    bucket.remove(RECEIPT);
    backup.onPause(() -> bucket.put(RECEIPT, receipt, Map.of()));
    assertThat(backup.run(EVENT).toJson())
        .isEqualTo(first.withStatus(ReceiptStatus.ALREADY_STORED).toJson());
    assertThat(backup.pauses()).containsExactly(Duration.ofSeconds(1));
  }

  @Test
  void receiptOfADeletedSnapshotIsNotReused() throws Exception {
    backup.run(EVENT);
    bucket.remove(SNAPSHOT);
    vault.serveSnapshot(SyntheticSnapshot.small(101));
    BackupException failure = backup.failure(EVENT);
    assertThat(failure).hasMessageStartingWith("Backup failed in stage 'receipt'");
    assertThat(failure).hasMessageContaining("PreconditionFailed");
  }

  @Test
  void missingReceiptIsRebuiltWithTheSameContent() throws Exception {
    backup.run(BackupFixture.scheduled("2026-11-21T02:00:00Z"));
    Receipt first = backup.run(EVENT);
    bucket.remove(RECEIPT);
    Receipt second = backup.run(EVENT);
    assertThat(second.status()).isEqualTo(ReceiptStatus.ALREADY_STORED);
    assertThat(bucket.content(RECEIPT))
        .asString()
        .isEqualTo(second.withStatus(ReceiptStatus.STORED).toJson());
    assertThat(second.object()).isEqualTo(first.object());
    assertThat(second.content()).isEqualTo(first.content());
    assertThat(second.cluster()).isEqualTo(first.cluster());
    assertThat(second.previousKey()).isEqualTo(first.previousKey()).isPresent();
    assertThat(second.run().takenAt()).isEqualTo(first.run().takenAt());
    assertThat(second.run().tokenRevoked()).isEmpty();
    assertThat(second.run().durations()).containsOnlyKeys("lookup", "read-back");
  }

  @Test
  void snapshotDeletedDuringTheRunIsReported() throws Exception {
    backup.run(EVENT);
    bucket.remove(RECEIPT);
    bucket.before("GET .*json.*", () -> bucket.remove(SNAPSHOT));
    assertThat(backup.failure(EVENT))
        .hasMessageContaining(SNAPSHOT + " has just been deleted from S3")
        .hasMessageEndingWith("This run stored nothing.");
    assertThat(bucket.keys()).isEmpty();
  }

  @Test
  void damagedSnapshotGetsNoReceipt() {
    bucket.put(SNAPSHOT, "not an archive".getBytes(StandardCharsets.UTF_8), Map.of());
    BackupException failure = backup.failure(EVENT);
    assertThat(failure).hasMessageStartingWith("Backup failed in stage 'read-back'");
    assertThat(failure)
        .hasMessageContaining(SNAPSHOT + ": Snapshot is damaged")
        .hasMessageEndingWith("This run stored nothing.");
    assertThat(bucket.keys()).containsExactly(SNAPSHOT);
  }

  @Test
  void receiptOmitsUnknownMetadata() throws Exception {
    backup.run(EVENT);
    byte[] snapshot = bucket.content(SNAPSHOT);
    bucket.remove(RECEIPT);
    bucket.put(SNAPSHOT, snapshot, Map.of("taken-at", "yesterday", "raft-applied-index", "many"));
    Receipt receipt = backup.run(EVENT);
    assertThat(receipt.run().takenAt()).isEmpty();
    assertThat(receipt.content().fresh()).isEmpty();
    assertThat(receipt.cluster().id()).isEmpty();
    assertThat(receipt.toolVersion()).isEqualTo(Version.NUMBER);
    assertThat(receipt.run().cryptoProvider()).isNotBlank();
  }

  @Test
  void rebuiltReceiptOfAStaleSnapshotIsNotFresh() throws Exception {
    backup.run(EVENT);
    byte[] snapshot = bucket.content(SNAPSHOT);
    bucket.remove(RECEIPT);
    bucket.put(SNAPSHOT, snapshot, Map.of("raft-applied-index", "101"));
    Receipt receipt = backup.run(EVENT);
    assertThat(receipt.content().fresh()).contains(false);
  }
}
