package vaultsnapshot.core.backup;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.fakes.FakeVault.CLUSTER_ID;
import static vaultsnapshot.support.fakes.FakeVault.REVOKE;
import static vaultsnapshot.support.fakes.FakeVault.error;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.ReceiptStatus;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.snapshots.ExtraMember;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

final class BackupTest {
  private static final long INDEX = 100;
  private static final BackupRequest EVENT = BackupFixture.scheduled("2026-11-22T02:00:00Z");
  private static final String SNAPSHOT = "prod/20261122T020000Z.snap";
  private static final String RECEIPT = "prod/20261122T020000Z.json";

  /** Fits in one part of an upload. */
  private static final byte[] SMALL = SyntheticSnapshot.small(INDEX);

  /** Needs several parts. */
  private static final byte[] LARGE = SyntheticSnapshot.ofAtLeast(3_000_000, INDEX);

  private static final byte[] TRUNCATED = Arrays.copyOf(LARGE, 2_500_000);

  @TempDir private Path temporary;
  @AutoClose private BackupFixture backup;
  private FakeBucket bucket;
  private FakeVault vault;

  @BeforeEach
  void start() {
    backup = new BackupFixture(INDEX, temporary);
    bucket = backup.bucket();
    vault = backup.vault();
    vault.serveSnapshot(LARGE);
  }

  @ParameterizedTest
  @CsvSource({"stream, true", "stream, false", "tmp, true", "tmp, false"})
  void snapshotAndReceiptAreStored(String staging, boolean large) throws Exception {
    byte[] served = large ? LARGE : SMALL;
    vault.serveSnapshot(served);
    Receipt receipt = backup.with("STAGING", staging).run(EVENT);
    assertThat(bucket.keys()).containsExactly(RECEIPT, SNAPSHOT);
    assertThat(bucket.content(SNAPSHOT)).isEqualTo(served);
    assertThat(bucket.content(RECEIPT)).asString().isEqualTo(receipt.toJson());
    assertThat(bucket.unfinishedUploads()).isZero();
    assertThat(receipt.status()).isEqualTo(ReceiptStatus.STORED);
    assertThat(receipt.object().key()).isEqualTo(SNAPSHOT);
    assertThat(receipt.object().sizeBytes()).isEqualTo(served.length);
    assertThat(receipt.content().entries()).isEqualTo(large ? 4 : 1);
  }

  @Test
  void snapshotWithUnknownContentIsStored() throws Exception {
    byte[] served = ExtraMember.addTo(SMALL);
    vault.serveSnapshot(served);
    backup.run(EVENT);
    assertThat(bucket.content(SNAPSHOT)).isEqualTo(served);
    assertThat(bucket.content(RECEIPT)).asString().contains("unknownContent", "member extra.bin");
    assertThat(backup.log()).contains("content that this program doesn't know");
  }

  @Test
  void receiptDescribesClusterRunAndContent() throws Exception {
    Instant before = Instant.now();
    Receipt receipt = backup.run(EVENT);
    assertThat(receipt.cluster())
        .isEqualTo(
            new Receipt.Cluster(
                "prod",
                Optional.of(CLUSTER_ID),
                Optional.of("1.21.4"),
                Optional.of("shamir"),
                Optional.of(5),
                Optional.of(3),
                Optional.of(vault.address().toString())));
    assertThat(receipt.toolVersion()).isEqualTo(Version.NUMBER);
    Receipt.Run run = receipt.run();
    assertThat(run.scheduledAt()).isEqualTo(EVENT.timestamp());
    assertThat(run.takenAt().orElseThrow()).isBetween(before, Instant.now());
    assertThat(run.attempts()).isEqualTo(1);
    assertThat(run.tokenRevoked()).contains(true);
    assertThat(run.cryptoProvider()).isNotBlank();
    assertThat(run.durations())
        .containsOnlyKeys(
            "lookup",
            "previous-snapshot",
            "credentials",
            "active-node",
            "login",
            "raft-index",
            "snapshot-request",
            "transfer",
            "commit");
    Receipt.Content content = receipt.content();
    assertThat(content.raftIndex()).isEqualTo(INDEX);
    assertThat(content.raftTerm()).isEqualTo(3);
    assertThat(content.fresh()).contains(true);
    assertThat(content.entries()).isEqualTo(4);
    assertThat(receipt.object().versionId()).contains("version-of-20261122T020000Z.snap");
    assertThat(receipt.previousKey()).isEmpty();
    assertThat(receipt.clusterChange()).isEmpty();
    assertThat(backup.log()).contains("\"message\":\"Stage completed\",\"stage\":\"transfer\"");
  }

  /** For example, the KMS key of the older snapshots is disabled. */
  @Test
  void unreadablePreviousSnapshotDoesNotStopTheBackup() throws Exception {
    bucket.put("prod/20261121T020000Z.snap", new byte[] {1}, Map.of());
    bucket.refusing(99, "(HEAD|GET) .*20261121.*", 400, "KMS.DisabledException");
    assertThat(backup.run(EVENT).status()).isEqualTo(ReceiptStatus.STORED);
    assertThat(backup.log()).contains("previous snapshot can't be read", "KMS.DisabledException");
    bucket.refusing(1, "GET .*list-type.*", 403, "AccessDenied");
    assertThat(backup.run(BackupFixture.scheduled("2026-11-22T03:00:00Z")).status())
        .isEqualTo(ReceiptStatus.STORED);
  }

  @Test
  void incompleteListingDoesNotStopTheBackup() throws Exception {
    bucket.answering(
        FakeBucket.LIST,
        text(200, "<Result><Name>backups</Name><IsTruncated>true</IsTruncated></Result>"));
    assertThat(backup.run(EVENT).status()).isEqualTo(ReceiptStatus.STORED);
    assertThat(backup.log()).contains("the listing is incomplete");
  }

  @Test
  void metadataIdentifiesRunAndCluster() throws Exception {
    backup.run(EVENT);
    Map<String, String> metadata = bucket.metadata(SNAPSHOT);
    assertThat(metadata)
        .containsEntry("run-id", BackupFixture.REQUEST_ID)
        .containsEntry("cluster-id", CLUSTER_ID)
        .containsEntry("raft-applied-index", "100")
        .doesNotContainKeys("previous-key", "cluster-change");
  }

  @Test
  void hiddenVaultVersionIsOmitted() throws Exception {
    vault.replaceInSealStatus("1.21.4", "");
    Receipt receipt = backup.run(EVENT);
    assertThat(receipt.cluster().vaultVersion()).isEmpty();
    assertThat(bucket.metadata(SNAPSHOT)).doesNotContainKey("vault-version");
  }

  /** Ctrl-C interrupts the command line. */
  @ParameterizedTest
  @CsvSource({
    "PUT .*partNumber.*, Nothing was stored.",
    "POST .*uploadId.*, The snapshot may still have reached S3."
  })
  void interruptedRunReportsOutcomeAndRevokesToken(String request, String state) {
    Thread run = Thread.currentThread();
    bucket.before(request, run::interrupt);
    assertThatThrownBy(() -> backup.run(EVENT))
        .isInstanceOf(InterruptedException.class)
        .hasMessageContaining(state);
    assertThat(backup.revocations()).isEqualTo(1);
  }

  @Test
  void runThatIsInterruptedAfterTheReceiptSaysThatAllIsStored() {
    Thread run = Thread.currentThread();
    // The first listing finds the previous snapshot, the second one those to tag.
    bucket.before(FakeBucket.LIST, () -> bucket.before(FakeBucket.LIST, run::interrupt));
    assertThatThrownBy(() -> backup.run(EVENT))
        .isInstanceOf(InterruptedException.class)
        .hasMessageContaining("so the backup is usable.");
  }

  @Test
  void tokenFromTheSecretIsNotRevoked() throws Exception {
    backup.secret().remove("role_id");
    backup.secret().remove("secret_id");
    backup.secret().addProperty("token", FakeVault.TOKEN);
    Receipt receipt = backup.run(EVENT);
    assertThat(receipt.run().tokenRevoked()).isEmpty();
    assertThat(backup.revocations()).isZero();
  }

  @Test
  void stagedBackupRevokesItsTokenBeforeTheUpload() throws Exception {
    List<Integer> revocations = new ArrayList<>();
    bucket.before("POST .*snap \\[uploads\\]", () -> revocations.add(backup.revocations()));
    backup.with("STAGING", "tmp").run(EVENT);
    assertThat(revocations).containsExactly(1);
    assertThat(openFiles()).isEmpty();
    assertThat(backup.revocations()).isEqualTo(1);
    assertThat(files()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"stream", "tmp"})
  void truncatedDownloadIsRepeated(String staging) throws Exception {
    vault.serveSnapshot(TRUNCATED, LARGE);
    Receipt receipt = backup.with("STAGING", staging).run(EVENT);
    assertThat(receipt.run().attempts()).isEqualTo(2);
    assertThat(bucket.content(SNAPSHOT)).isEqualTo(LARGE);
    assertThat(bucket.unfinishedUploads()).isZero();
    assertThat(backup.pauses()).hasSize(1);
    assertThat(backup.log()).contains("Attempt failed, retrying", "\"attempt\":1");
    assertThat(backup.logins()).isEqualTo(1);
    assertThat(backup.revocations()).isEqualTo(1);
    assertThat(files()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"stream", "tmp"})
  void truncatedSnapshotIsNotStored(String staging) throws Exception {
    vault.serveSnapshot(TRUNCATED);
    BackupException failure = backup.with("STAGING", staging).failure(EVENT);
    assertThat(failure).hasMessageEndingWith(". Nothing was stored. Attempts: 4.");
    assertThat(failure)
        .hasMessageStartingWith(
            "Backup failed in stage '%s'", staging.equals("tmp") ? "verify" : "transfer");
    assertThat(failure.isExpected()).isTrue();
    assertThat(backup.downloads()).isEqualTo(4);
    assertNothingIsLeft();
  }

  @Test
  void busyNodeGetsFourRequestsAfterThePausesItAskedFor() {
    vault.answer(
        FakeVault.SNAPSHOT, error(503, "busy").newBuilder().setHeader("Retry-After", "60").build());

    BackupException failure = backup.failure(EVENT);

    assertThat(failure).hasMessageContaining("busy");
    assertThat(backup.downloads()).isEqualTo(4);
    assertThat(backup.pauses()).containsExactly(ofSeconds(60), ofSeconds(60), ofSeconds(60));
  }

  @ParameterizedTest
  @ValueSource(strings = {"stream", "tmp"})
  void staleSnapshotIsNotStored(String staging) throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.ofAtLeast(3_000_000, INDEX - 1));
    BackupException failure = backup.with("STAGING", staging).failure(EVENT);
    assertThat(failure)
        .hasMessageContainingAll(
            "is stale: its Raft index is 99, but the active node had already applied index 100",
            vault.address().toString());
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(strings = {"stream", "tmp"})
  void deniedUploadIsNotRepeated(String staging) throws Exception {
    bucket.refusing(9, "PUT .*snap \\[partNumber.*", 403, "AccessDenied");
    BackupException failure = backup.with("STAGING", staging).failure(EVENT);
    assertThat(failure)
        .hasMessageContaining("s3:PutObject")
        .hasMessageEndingWith(" Nothing was stored.");
    assertThat(failure)
        .hasMessageStartingWith(
            "Backup failed in stage '%s'", staging.equals("tmp") ? "upload" : "transfer");
    assertThat(backup.downloads()).isEqualTo(1);
    assertThat(backup.pauses()).isEmpty();
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @CsvSource({"stream, transfer", "tmp, upload"})
  void deniedStartOfTheUploadNamesItsStage(String staging, String stage) {
    bucket.refusing(9, FakeBucket.CREATE_UPLOAD, 403, "AccessDenied");
    assertThat(backup.with("STAGING", staging).failure(EVENT))
        .hasMessageStartingWith("Backup failed in stage '%s'", stage);
  }

  @ParameterizedTest
  @ValueSource(strings = {"stream", "tmp"})
  void eachStageIsLoggedOnce(String staging) throws Exception {
    backup.with("STAGING", staging).run(EVENT);
    assertThat(backup.log().lines().flatMap(line -> Json.parseObject(line).stream()))
        .flatMap(line -> Json.text(line, "stage").stream().toList())
        .contains("lookup", "retention")
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({
    "PUT .*json .*, 409, ConditionalRequestConflict",
    "PUT .*json .*, 400, IncompleteBody",
    "PUT .*partNumber.*, 400, IncompleteBody"
  })
  void transientRefusalRepeatsOnlyItsRequest(String request, int status, String code)
      throws Exception {
    bucket.refusing(2, request, status, code);
    Receipt receipt = backup.run(EVENT);
    assertThat(bucket.content(SNAPSHOT)).isEqualTo(LARGE);
    assertThat(bucket.content(RECEIPT)).asString().isEqualTo(receipt.toJson());
    assertThat(backup.downloads()).isEqualTo(1);
  }

  @Test
  void partThatStaysIncompleteRepeatsTheTransfer() throws Exception {
    vault.serveSnapshot(SMALL);
    bucket.refusing(5, FakeBucket.UPLOAD_PART, 400, "IncompleteBody");
    assertThat(backup.run(EVENT).run().attempts()).isEqualTo(2);
  }

  @Test
  void lastingConflictOverTheReceiptFailsTheRun() {
    bucket.refusing(99, "PUT .*json .*", 409, "ConditionalRequestConflict");
    assertThat(backup.failure(EVENT))
        .hasMessageContainingAll("ConditionalRequestConflict", "Only its receipt");
  }

  @Test
  void stagedSnapshotIsUploadedAgainWithoutANewDownload() throws Exception {
    bucket.refusing(1, "POST .*snap \\[uploadId\\]", 409, "ConditionalRequestConflict");
    Receipt receipt = backup.with("STAGING", "tmp").run(EVENT);
    assertThat(receipt.run().attempts()).isEqualTo(2);
    assertThat(bucket.content(SNAPSHOT)).isEqualTo(LARGE);
    assertThat(backup.downloads()).isEqualTo(1);
    assertThat(bucket.unfinishedUploads()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"stream", "tmp"})
  void uploadThatCannotBeAbortedIsReported(String staging) throws Exception {
    bucket
        .refusing(9, "PUT .*snap \\[partNumber.*", 403, "AccessDenied")
        .refusing(9, "DELETE .*", 403, "AccessDenied");
    assertThat(backup.with("STAGING", staging).failure(EVENT).getCause().getSuppressed())
        .singleElement()
        .asString()
        .contains("AbortMultipartUpload failed");
  }

  @Test
  void backupSucceedsIfTheTokenCannotBeRevoked() throws Exception {
    vault.answer(REVOKE, error(403, "permission denied"));
    Receipt receipt = backup.run(EVENT);
    assertThat(receipt.status()).isEqualTo(ReceiptStatus.STORED);
    assertThat(receipt.run().tokenRevoked()).contains(false);
    assertThat(backup.log()).contains("The token couldn't be revoked");
  }

  @ParameterizedTest
  @CsvSource({CLUSTER_ID + ", true", "another-cluster, false"})
  void tokenIsRevokedAtTheNewActiveNodeOfTheSameCluster(String newNodesCluster, boolean revoked)
      throws Exception {
    try (FakeVault successor = backup.standby()) {
      vault.answer(
          REVOKE,
          _ -> {
            vault.asSealed();
            successor.asLeader().applied(INDEX).replaceInSealStatus(CLUSTER_ID, newNodesCluster);
            return error(503, "Vault is sealed");
          });
      Receipt receipt = backup.run(EVENT);
      assertThat(receipt.run().tokenRevoked()).contains(revoked);
      assertThat(successor.requests(REVOKE)).hasSize(revoked ? 1 : 0);
    }
  }

  @Test
  void backupFailsIfItsReceiptCannotBeStored() throws Exception {
    bucket.refusing(9, "PUT .*json \\[\\]", 403, "AccessDenied");
    BackupException failure = backup.failure(EVENT);
    assertThat(failure).hasMessageStartingWith("Backup failed in stage 'receipt'");
    assertThat(failure)
        .hasMessageStartingWith("Backup failed in stage 'receipt': ")
        .hasMessageContaining(
            "The snapshot is stored and complete, and you can restore it. Only its receipt");
    assertThat(backup.revocations()).isEqualTo(1);
    assertThat(bucket.keys()).containsExactly(SNAPSHOT);
  }

  @Test
  void unclearCommitIsReported() throws Exception {
    bucket
        .before(
            "POST .*snap \\[uploadId\\]",
            () -> bucket.refusing(99, "(HEAD|GET) .*snap .*", 403, "AccessDenied"))
        .refusing(99, "POST .*snap \\[uploadId\\]", 500, "InternalError");
    BackupException failure = backup.failure(EVENT);
    assertThat(failure)
        .hasMessageContainingAll(
            "It is unclear whether the snapshot was stored",
            "The snapshot may still have reached S3.");
  }

  /** S3 can complete the first commit after the run has failed for another reason. */
  @Test
  void unclearCommitIsReportedAlsoIfTheNextAttemptFails() throws Exception {
    bucket
        .before(
            "POST .*snap \\[uploadId\\]",
            () -> bucket.refusing(1, "HEAD .*snap .*", 403, "AccessDenied"))
        .refusing(99, "POST .*snap \\[uploadId\\]", 500, "InternalError");
    backup.onPause(() -> bucket.refusing(99, "POST .*uploads.*", 403, "AccessDenied"));
    BackupException failure = backup.failure(EVENT);
    assertThat(failure)
        .hasMessageContainingAll(
            "CreateMultipartUpload", "The snapshot may still have reached S3.");
  }

  @Test
  void refusedLoginIsNotRepeated() throws Exception {
    backup.secret().addProperty("secret_id", "a-wrong-one");
    BackupException failure = backup.failure(EVENT);
    assertThat(failure).hasMessageStartingWith("Backup failed in stage 'login'");
    assertThat(backup.logins()).isEqualTo(1);
    assertThat(backup.revocations()).isZero();
    assertNothingIsLeft();
  }

  @Test
  void allProblemsOfTheSecretAreReportedTogether() throws Exception {
    backup.secret().addProperty("tls_server_name", "-");
    backup.secret().addProperty("ca_cert", "none");
    BackupException failure = backup.failure(EVENT);
    assertThat(failure).hasMessageStartingWith("Backup failed in stage 'credentials'");
    assertThat(failure.isExpected()).isTrue();
    assertThat(failure).hasMessageContainingAll("'tls_server_name'", "'ca_cert'");
    assertThat(vault.requests()).isEmpty();
  }

  @Test
  void demandedEncryptionHeaderIsSent() throws Exception {
    String key = "arn:aws:kms:eu-central-1:123456789012:key/mrk-1";
    String defaults =
        "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>%s</KMSMasterKeyID></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>";
    bucket
        .configured("encryption", defaults.formatted(key))
        .demanding("x-amz-server-side-encryption-aws-kms-key-id", key);
    assertThat(backup.run(EVENT).status()).isEqualTo(ReceiptStatus.STORED);
  }

  @Test
  void searchForTheActiveNodeIsRepeated() throws Exception {
    try (RefusingPort port = new RefusingPort()) {
      backup.with("VAULT_ADDR", port.address().toString());
      BackupException failure = backup.failure(EVENT);
      assertThat(failure).hasMessageStartingWith("Backup failed in stage 'active-node'");
      assertThat(backup.pauses()).hasSize(4);
      assertThat(failure.isExpected()).isTrue();
    }
  }

  @Test
  void backupAfterItsDeadlineStoresNothing() throws Exception {
    BackupException failure = backup.within(Duration.ofSeconds(-1)).failure(EVENT);
    assertThat(failure).hasMessageStartingWith("Backup failed in stage 'lookup'");
    assertNothingIsLeft();
  }

  /** S3 also refuses the retry of a PUT whose response was lost. */
  @Test
  void receiptThatAlreadyDescribesTheSnapshotIsAccepted() throws Exception {
    backup.run(EVENT);
    byte[] receipt = bucket.content(RECEIPT);
    bucket.remove(SNAPSHOT);
    bucket.remove(RECEIPT);
    bucket.before("PUT .*json \\[\\]", () -> bucket.put(RECEIPT, receipt, Map.of()));
    assertThat(backup.run(EVENT).status()).isEqualTo(ReceiptStatus.STORED);
    assertThat(bucket.content(RECEIPT)).isEqualTo(receipt);
  }

  @Test
  void receiptOfAFasterRunIsReturned() throws Exception {
    Receipt first = backup.run(EVENT);
    byte[] snapshot = bucket.content(SNAPSHOT);
    byte[] receipt = bucket.content(RECEIPT);
    Map<String, String> metadata = new HashMap<>(bucket.metadata(SNAPSHOT));
    metadata.put("run-id", "the-other-run");
    bucket.remove(SNAPSHOT);
    bucket.remove(RECEIPT);
    bucket.before(
        "POST .*snap \\[uploadId\\]",
        () -> {
          bucket.put(SNAPSHOT, snapshot, metadata);
          bucket.put(RECEIPT, receipt, Map.of());
        });
    Receipt second = backup.run(EVENT);
    assertThat(second.toJson()).isEqualTo(first.withStatus(ReceiptStatus.ALREADY_STORED).toJson());
    assertThat(bucket.keys()).containsExactly(RECEIPT, SNAPSHOT);
    assertThat(bucket.unfinishedUploads()).isZero();
    assertThat(backup.revocations()).isEqualTo(2);
  }

  @Test
  void extraKeyInTheSecretIsLoggedButDoesNotStopTheBackup() throws Exception {
    backup.secret().addProperty("secret_id_accessor", "canary");
    Receipt receipt = backup.run(BackupFixture.scheduled("2026-11-22T02:00:00Z"));
    assertThat(backup.bucket().keys()).contains(receipt.object().key());
    assertThat(backup.log()).containsPattern("WARN.*secret_id_accessor").doesNotContain("canary");
  }

  private void assertNothingIsLeft() throws IOException {
    assertThat(bucket.keys()).isEmpty();
    assertThat(bucket.unfinishedUploads()).isZero();
    assertThat(backup.revocations()).isEqualTo(Math.min(backup.downloads(), 1));
    assertThat(files()).isEmpty();
    assertThat(openFiles()).isEmpty();
  }

  /** Finds staged files, which have no name while they are open. Works only on Linux. */
  private List<Path> openFiles() throws IOException {
    Path descriptors = Path.of("/proc/self/fd");
    List<Path> open = new ArrayList<>();
    if (Files.isDirectory(descriptors)) {
      try (DirectoryStream<Path> links = Files.newDirectoryStream(descriptors)) {
        for (Path link : links) {
          try {
            open.add(Files.readSymbolicLink(link));
          } catch (NoSuchFileException closed) {
            // The file was closed after the listing, such as the listing itself.
          }
        }
      }
    }
    return open.stream().filter(file -> file.startsWith(temporary)).toList();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(temporary)) {
      return files.toList();
    }
  }
}
