package vaultsnapshot.lambda.check;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.lambda.check.SetupReport.Result.FAILED;
import static vaultsnapshot.lambda.check.SetupReport.Result.NOT_TRIED;
import static vaultsnapshot.support.fakes.FakeVault.CAPABILITIES;
import static vaultsnapshot.support.fakes.FakeVault.REVOKE;
import static vaultsnapshot.support.fakes.FakeVault.error;
import static vaultsnapshot.support.fakes.FakeVault.json;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

final class SetupCheckTest {
  private static final BackupRequest EVENT = BackupFixture.scheduled("2026-11-22T02:00:00Z");

  @TempDir private Path temporary;
  @AutoClose private BackupFixture backup;
  private FakeBucket bucket;
  private FakeVault vault;

  @BeforeEach
  void start() {
    backup = new BackupFixture(100, temporary);
    bucket = backup.bucket();
    vault = backup.vault();
    grantForSnapshots("read");
  }

  @Test
  void correctSetupPassesAllChecksAndLeavesNothing() throws Exception {
    SetupReport checks = check();
    assertThat(checks.passed()).isTrue();
    assertThat(checks.cluster()).isEqualTo("prod");
    assertThat(checks.checks())
        .extracting(SetupReport.Check::name)
        .filteredOn(name -> Machine.isLinuxOnX86() || !name.equals("crypto"))
        .containsExactly(
            "settings",
            "secret",
            "active node",
            "login",
            "snapshot capability",
            "revocation",
            "bucket: list",
            "bucket: look up",
            "bucket: folder",
            "bucket: write",
            "bucket: overwriting",
            "bucket: tags",
            "bucket: versions",
            "bucket: public access",
            "bucket: lifecycle",
            "bucket: policy");
    assertThat(finding(checks, "secret"))
        .isEqualTo("The Secrets Manager secret is valid. Its auth method is approle.");
    assertThat(finding(checks, "active node"))
        .isEqualTo(vault.address() + ", version 1.21.4, storage raft, seal shamir");
    assertThat(finding(checks, "login")).contains("accepted");
    assertThat(finding(checks, "snapshot capability"))
        .isEqualTo("The token has the capabilities [read] for sys/storage/raft/snapshot.");
    assertThat(checks.checks())
        .filteredOn(check -> check.finding().startsWith("This check needs a stored snapshot"))
        .extracting(SetupReport.Check::result)
        .containsExactly(NOT_TRIED, NOT_TRIED);
    assertThat(bucket.keys()).isEmpty();
    assertThat(bucket.unfinishedUploads()).isZero();
    assertThat(bucket.requests("POST .*uploads.*")).hasSize(1);
    assertThat(bucket.requests("HEAD .*")).hasSize(1);
    assertThat(backup.revocations()).isEqualTo(1);
    assertThat(backup.downloads()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"DEBUG, false", "INFO, false", "WARN, true", "ERROR, true", "FATAL, true"})
  void logLevelThatDropsTheMetricsIsAWarning(String level, boolean warns) throws Exception {
    backup.with("AWS_LAMBDA_LOG_LEVEL", level);
    SetupReport checks = check();
    assertThat(checks.passed()).isTrue();
    assertThat(names(checks, SetupReport.Result.WARNING).contains("log level")).isEqualTo(warns);
  }

  @Test
  void eachSkippedCaIsNamedByTheCheckAndByBackups() throws Exception {
    String ca = SharedCertificates.CA.pem();
    String lostALine = ca.replaceFirst("(?m)^[\\w+/]{64}\\R", "");
    backup
        .secret()
        .addProperty(
            "ca_cert", ca + lostALine.repeat(2) + ca.replace("-----BEGIN CERTIFICATE-----", ""));
    String[] names = {
      "certificate 2 of 3", "certificate 3 of 3", "without its BEGIN line", "ca_cert"
    };

    SetupReport checks = check();
    vault.serveSnapshot(SyntheticSnapshot.small(100));
    backup.run(EVENT);

    assertThat(checks.passed()).isTrue();
    assertThat(
            checks.checks().stream()
                .filter(check -> check.result() == SetupReport.Result.NOTE)
                .toList()
                .toString())
        .contains(names);
    assertThat(backup.log()).contains(names);
  }

  @Test
  void rootTokenFromTheSecretPassesAndIsNotRevoked() throws Exception {
    backup.secret().remove("role_id");
    backup.secret().remove("secret_id");
    backup.secret().addProperty("token", FakeVault.TOKEN);
    vault.answer("/v1/auth/token/lookup-self", json(200, "{\"data\":{\"ttl\":0}}"));
    grantForSnapshots("root");
    SetupReport checks = check();
    assertThat(checks.passed()).isTrue();
    assertThat(finding(checks, "revocation")).contains("comes from the Secrets Manager secret");
    assertThat(backup.revocations()).isZero();
  }

  @Test
  void missingSnapshotCapabilityNamesTheRequiredPolicy() throws Exception {
    grantForSnapshots("deny");
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("snapshot capability");
    assertThat(finding(checks, "snapshot capability"))
        .contains("[deny]", "path \"sys/storage/raft/snapshot\" { capabilities = [\"read\"] }");
    assertThat(backup.revocations()).isEqualTo(1);
  }

  @Test
  void allMissingPermissionsAreReportedTogether() throws Exception {
    vault.answer(CAPABILITIES, error(403, "permission denied"));

    assertThat(finding(check(), "snapshot capability"))
        .contains(
            "path \"sys/capabilities-self\" { capabilities = [\"update\"] }",
            "path \"sys/storage/raft/snapshot\" { capabilities = [\"read\"] }");
  }

  @Test
  void failedRevocationNamesTheRequiredPolicy() throws Exception {
    vault.answer(REVOKE, error(403, "permission denied"));
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("revocation");
    assertThat(finding(checks, "revocation"))
        .contains("path \"auth/token/revoke-self\" { capabilities = [\"update\"] }");
  }

  @Test
  void bucketIsCheckedAfterARefusedLogin() throws Exception {
    backup.secret().addProperty("secret_id", "a-wrong-one");
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("login");
    assertThat(names(checks, NOT_TRIED)).containsExactly("snapshot capability", "revocation");
    assertThat(finding(checks, "revocation"))
        .isEqualTo("Not checked, because of an earlier problem.");
    assertBucketIsChecked(checks);
  }

  @Test
  void storageOtherThanRaftFails() throws Exception {
    vault.replaceInSealStatus("\"raft\"", "\"consul\"");
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("active node");
    assertThat(finding(checks, "active node")).contains("consul");
    assertThat(names(checks, NOT_TRIED))
        .containsExactly("login", "snapshot capability", "revocation");
    assertThat(backup.logins()).isZero();
    assertBucketIsChecked(checks);
  }

  /** The function would lose the cluster as soon as that node becomes the active one. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ipv6AddressIsReported(boolean otherNodeAnswers) throws Exception {
    try (RefusingPort port = new RefusingPort()) {
      // This form of the port's address also works on machines without IPv6.
      String ipv6 = port.address().toString().replace("127.0.0.1", "[::ffff:127.0.0.1]");
      backup.with("VAULT_ADDR", otherNodeAnswers ? vault.address() + "," + ipv6 : ipv6);
      SetupReport checks = check();
      assertThat(checks.passed()).isEqualTo(otherNodeAnswers);
      assertThat(names(checks, SetupReport.Result.WARNING)).contains("IPv6");
      assertThat(finding(checks, "IPv6")).contains("only supports IPv4", "VaultAddr");
    }
  }

  @Test
  void eachUnusableAddressIsANoteWithItsCause() throws Exception {
    LocalCa ca = SharedCertificates.CA;
    HeldCertificate ofOtherHost =
        ca.issue(new HeldCertificate.Builder().addSubjectAlternativeName("other.example.com"));
    try (FakeVault standby = backup.standby();
        FakeVault misnamed = FakeVault.start(ca.sslContext(ofOtherHost));
        FakeVault sealed = FakeVault.start().asSealed();
        RefusingPort stopped = new RefusingPort()) {
      assertThat(names(check(), SetupReport.Result.NOTE)).doesNotContain("address");
      misnamed.asStandbyOf(vault.address());
      backup.with(
          "VAULT_ADDR",
          "%s,%s,%s,%s,%s"
              .formatted(
                  misnamed.address(),
                  vault.address(),
                  standby.address(),
                  sealed.address(),
                  stopped.address()));

      SetupReport checks = check();

      assertThat(checks.passed()).isTrue();
      assertThat(checks.checks())
          .filteredOn(check -> check.name().equals("address"))
          .allMatch(check -> check.result() == SetupReport.Result.NOTE)
          .extracting(SetupReport.Check::finding)
          .satisfiesExactly(
              note -> assertThat(note).startsWith(misnamed.address() + " ").contains("certificate"),
              note -> assertThat(note).startsWith(sealed.address() + " ").contains("is sealed"),
              note -> assertThat(note).startsWith(stopped.address() + " ").contains("refused"));
    }
  }

  @Test
  void autoUnsealThatAnOldServerCallsShamirNeedsASpareKey() throws Exception {
    assertThat(names(check(), SetupReport.Result.NOTE)).doesNotContain("spare key");
    vault.replaceInSealStatus("\"recovery_seal\":false", "\"recovery_seal\":true");

    SetupReport checks = check();

    assertThat(checks.passed()).isTrue();
    assertThat(finding(checks, "active node")).endsWith("seal auto-unseal");
    assertThat(finding(checks, "spare key")).contains("no spare key", "If it isn't AWS KMS");
    bucket.put("prod/spare-keys/20261122T020000Z-00000000.json", new byte[] {1}, Map.of());
    assertThat(names(check(), SetupReport.Result.NOTE)).doesNotContain("spare key");
  }

  @Test
  void warningIsNotCalledAFailure() throws Exception {
    backup.secret().remove("role_id");
    backup.secret().remove("secret_id");
    backup.secret().addProperty("token", FakeVault.TOKEN);
    vault.answer("/v1/auth/token/lookup-self", json(200, "{\"data\":{\"num_uses\":2}}"));
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).isEmpty();
    assertThat(finding(checks, "snapshot capability"))
        .startsWith("Not checked")
        .doesNotContain("failed");
  }

  @Test
  void testUploadSaysNothingAboutKeyAndPolicy() throws Exception {
    assertThat(finding(check(), "bucket: write")).doesNotContain("KMS", "policy");
  }

  @Test
  void hiddenVaultVersionIsOmitted() throws Exception {
    vault.replaceInSealStatus("1.21.4", "");
    assertThat(finding(check(), "active node"))
        .isEqualTo(vault.address() + ", storage raft, seal shamir");
  }

  @Test
  void clientKeyInAnotherFormatFails() throws Exception {
    LocalCa ca = new LocalCa();
    backup.secret().remove("role_id");
    backup.secret().remove("secret_id");
    backup.secret().addProperty("client_cert", ca.clientCertificate("one").certificatePem());
    backup
        .secret()
        .addProperty(
            "client_key", "-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----");
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("secret");
    assertThat(names(checks, NOT_TRIED))
        .containsExactly("active node", "login", "snapshot capability", "revocation");
    assertBucketIsChecked(checks);
  }

  @Test
  void invalidSecretFails() throws Exception {
    backup.secret().addProperty("ca_cert", "none");
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("secret");
    assertThat(finding(checks, "secret")).contains("ca_cert");
    assertThat(names(checks, NOT_TRIED))
        .containsExactly("active node", "login", "snapshot capability", "revocation");
    assertBucketIsChecked(checks);
  }

  @Test
  void folderOfSeveralClustersFails() throws Exception {
    for (int hour = 0; hour < 4; hour++) {
      Map<String, String> cluster = Map.of("cluster-id", hour % 2 == 1 ? "other" : "own");
      bucket.put("prod/20261121T0" + hour + "0000Z.snap", new byte[] {1}, cluster);
    }
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("bucket: folder");
    assertThat(finding(checks, "bucket: folder")).contains("its own CLUSTER_NAME");
  }

  /** CloudFormation can't change the encryption of an existing bucket. */
  @Test
  void bucketWithoutTheKeyOfTheStackIsReported() throws Exception {
    String key = "arn:aws:kms:eu-central-1:123456789012:key/1";
    SetupReport checks = backup.with("ENCRYPTION_KEY", key).check(EVENT);
    assertThat(finding(checks, "bucket: encryption"))
        .endsWith("default encryption to " + key + ".");
  }

  @Test
  void missingBucketSkipsTheOtherBucketChecks() throws Exception {
    bucket.refusing(9, "GET .*list-type.*", 404, "NoSuchBucket");
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("bucket: list");
    assertThat(names(checks, NOT_TRIED))
        .containsExactly("bucket: look up", "bucket: folder", "bucket: write", "bucket: tags");
  }

  @ParameterizedTest
  @ValueSource(strings = {"HEAD .*", "POST .*uploads.*", "GET .*tagging.*"})
  void eachMissingBucketPermissionFails(String request) throws Exception {
    bucket.put("prod/20261121T020000Z.snap", new byte[] {1}, Map.of());
    bucket.refusing(9, request, 403, "AccessDenied");
    assertThat(names(check(), FAILED)).hasSize(1);
  }

  @Test
  void stagingChecksTheFreeSpace() throws Exception {
    bucket.put("prod/20261121T020000Z.snap", new byte[] {1}, Map.of());
    SetupReport checks = backup.with("STAGING", "tmp").check(EVENT);
    assertThat(checks.passed()).isTrue();
    assertThat(finding(checks, "/tmp")).matches("[1-9]\\d* bytes are free\\.");
    assertThat(finding(checks, "bucket: tags")).isEqualTo("s3:GetObjectTagging is granted.");
  }

  @Test
  void anyFreeSpaceIsEnoughForTheFirstSnapshot() throws Exception {
    assertThat(backup.with("STAGING", "tmp").check(EVENT).passed()).isTrue();
  }

  @Test
  void exceededDeadlineIsNotLoggedAsABug() throws Exception {
    SetupReport checks = backup.within(Duration.ofSeconds(-1)).check(EVENT);
    assertThat(names(checks, FAILED)).containsExactly("secret", "bucket: list");
    assertThat(backup.log()).doesNotContain("unexpectedly");
  }

  @Test
  void storeThatRefusesConditionalWritesFailsAfterOneDownload() throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.small(100));
    bucket.refusing(99, FakeBucket.COMPLETE_UPLOAD, 501, "NotImplemented");

    BackupException failure = backup.failure(EVENT);
    assertThat(backup.downloads()).isEqualTo(1);
    assertThat(failure).hasMessageContaining("If-None-Match");
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("bucket: write");
    assertThat(finding(checks, "bucket: write")).contains("If-None-Match");
  }

  @Test
  void deniedCommitFails() throws Exception {
    bucket.refusing(1, FakeBucket.COMPLETE_UPLOAD, 403, "AccessDenied");
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("bucket: write");
    assertThat(finding(checks, "bucket: write"))
        .contains("CompleteMultipartUpload", "s3:PutObject");
    assertThat(bucket.unfinishedUploads()).isZero();
  }

  @Test
  void commitThatAProxyAnswersFails() throws Exception {
    bucket.answering(FakeBucket.COMPLETE_UPLOAD, LoopbackServer.text(200, ""));
    SetupReport checks = check();
    assertThat(names(checks, FAILED)).containsExactly("bucket: write");
    assertThat(finding(checks, "bucket: write")).contains("status 200, but no ETag", "proxies");
  }

  @Test
  void storeThatIgnoresConditionalWritesIsReported() throws Exception {
    vault.serveSnapshot(SyntheticSnapshot.small(100));
    backup.run(EVENT);
    assertThat(finding(check(), "bucket: overwriting")).contains("refuses");
    assertThat(names(check(), SetupReport.Result.PASSED)).contains("bucket: tags");

    bucket.answering("PUT .*json \\[]", json(200, "").newBuilder().addHeader("ETag", "1").build());
    SetupReport checks = check();
    assertThat(names(checks, SetupReport.Result.WARNING)).contains("bucket: overwriting");
    assertThat(finding(checks, "bucket: overwriting")).contains("ignores If-None-Match");
  }

  @Test
  void extraKeyInTheSecretIsAWarning() throws Exception {
    backup.secret().addProperty("rotated_at", "canary");
    backup.secret().addProperty("canary", "x");
    SetupReport checks = check();
    assertThat(checks.passed()).isTrue();
    assertThat(checks.checks())
        .filteredOn(check -> check.name().equals("secret: keys"))
        .extracting(SetupReport.Check::result)
        .containsExactly(SetupReport.Result.WARNING);
    assertThat(finding(checks, "secret: keys"))
        .contains("rotated_at", "(hidden)")
        .doesNotContain("canary");
  }

  private void grantForSnapshots(String capability) {
    String answer = "{\"sys/storage/raft/snapshot\":[\"%s\"],\"capabilities\":[\"%s\"]}";
    vault.answer(CAPABILITIES, json(200, answer.formatted(capability, capability)));
  }

  private SetupReport check() throws IOException, InterruptedException {
    return backup.check(EVENT);
  }

  private static void assertBucketIsChecked(SetupReport checks) {
    assertThat(names(checks, SetupReport.Result.PASSED))
        .contains("bucket: list", "bucket: look up", "bucket: write");
  }

  private static List<String> names(SetupReport checks, SetupReport.Result result) {
    return checks.checks().stream()
        .filter(check -> check.result() == result)
        .filter(check ->
            result != NOT_TRIED || !check.finding().equals(SetupReport.NEEDS_BACKUP_MESSAGE))
        .map(SetupReport.Check::name)
        .toList();
  }

  private static String finding(SetupReport checks, String name) {
    return checks.checks().stream()
        .filter(check -> check.name().equals(name))
        .findFirst()
        .orElseThrow()
        .finding();
  }
}
