package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.LoggedInvocation;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.iam.GuardedAws;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.template.ExampleStack;
import vaultsnapshot.support.template.Stack;

/** The packaged functions report losses and risks, with only the template's permissions. */
@Tag("vault")
final class ProtectionIT {
  @AutoClose private static PreparedCluster cluster;
  @AutoClose private static GuardedAws backupRole;
  @AutoClose private static GuardedAws auditRole;
  @AutoClose private static RunningFunction function;
  @AutoClose private static RunningFunction auditor;
  private static FunctionSetup deployment;

  private final S3Client s3 = LocalAws.shared().s3();
  private final Instant now = Instant.now().truncatedTo(ChronoUnit.MINUTES);

  @BeforeAll
  static void start() {
    LocalAws aws = LocalAws.shared();
    cluster = PreparedCluster.startWithKms("protection");
    FunctionSetup setup = FunctionSetup.create(cluster.secret());
    String name = setup.environment().getOrDefault("CREDENTIALS_SECRET", "");
    String secret = aws.secretsManager().describeSecret(request -> request.secretId(name)).arn();
    deployment = setup.with("CREDENTIALS_SECRET", secret);
    Stack stack =
        ExampleStack.withBucket(deployment.bucket(), Map.of("CredentialsSecretArn", secret));
    backupRole = new GuardedAws(aws, Policies.of(stack, "SnapshotRole"), "key");
    auditRole = new GuardedAws(aws, Policies.of(stack, "AuditRole"), "key");
    function = startFunction(SnapshotHandler.class, backupRole);
    auditor = startFunction(AuditHandler.class, auditRole);
  }

  private static RunningFunction startFunction(Class<?> handler, GuardedAws role) {
    role.backdateListings();
    Map<String, String> variables = deployment.environment();
    FunctionOptions packaged = FunctionOptions.packaged(variables);
    return RunningFunction.start(
        role.connect(FunctionOptions.of(packaged.taskRoot(), handler.getName(), variables)));
  }

  @BeforeEach
  void replaceBucket() {
    deployment.deleteBucket();
    deployment.createBucket();
  }

  @AfterEach
  void nothingWasDenied() {
    assertThat(backupRole.refused()).isEmpty();
    assertThat(auditRole.refused()).isEmpty();
  }

  @Test
  void snapshotThatIsDeletedWithItsReceiptBetweenAuditsAlertsOnce() {
    backUp(now.minusSeconds(120));
    auditor.answer("{}");
    String snapshot = backUp(now.minusSeconds(60));
    for (String key : List.of(snapshot, snapshot.replace(".snap", ".json"))) {
      s3.deleteObject(request -> request.bucket(deployment.bucket()).key(key));
    }

    for (int newProblems : List.of(1, 0)) {
      JsonObject report = auditor.answer("{}");
      assertThat(report.toString()).contains("period expired: " + snapshot);
      assertThat(report.get("newProblems").getAsInt()).isEqualTo(newProblems);
    }
  }

  @Test
  void deletionThatIncludesTheAuditsRecordsAlertsOnce() {
    String snapshot = backUp(now.minusSeconds(60));
    // Without a record, the problems of the test's bucket are new again.
    int known = auditor.answer("{}").get("newProblems").getAsInt();
    for (String key : deployment.keys()) {
      if (!key.contains("/audit/1970")) {
        s3.deleteObject(request -> request.bucket(deployment.bucket()).key(key));
      }
    }
    backUp(now);

    for (int newProblems : List.of(known + 1, 0)) {
      JsonObject report = auditor.answer("{}");
      assertThat(report.toString()).contains("period expired: " + snapshot);
      assertThat(report.get("newProblems").getAsInt()).isEqualTo(newProblems);
    }
  }

  @Test
  void missingSpareKeyIsOnlyANote() {
    backUp(now);
    assertThat(note("spare key")).contains("vault-snapshot spare-key");
    assertThat(auditor.answer("{}").toString()).doesNotContain("spare");

    put("spare-keys/" + Events.stamp(now) + "-00000000.json", Map.of());
    assertThat(CheckAnswer.of(function).names()).doesNotContain("spare key", "retention");
  }

  @Test
  void reusedBucketKeepsItsOldSnapshotsWhileBothFunctionsWarn() {
    for (int age : List.of(900, 899, 30, 29, 28)) {
      putSnapshot(age, "2,14,60,2555");
    }
    String oldest = deployment.keys().getFirst();
    assertThat(note("retention")).contains("3 days after the next backup");

    putSnapshot(2, "2,14,60,400");
    backUp(now);

    assertThat(deployment.tags(oldest)).isEmpty();
    String note = note("retention");
    assertThat(note)
        .contains("from 2,14,60,2555 to 2,14,60,400", now.plus(Duration.ofDays(1)).toString());
    assertThat(auditor.answer("{}").toString())
        .contains(note)
        .doesNotContain("should have expired");
  }

  @Test
  void dropBeforeAManualBackupIsReportedOnce() {
    cluster.openBao().admin().post("sys/mounts/large", Json.of("type", "kv"));
    cluster.openBao().admin().post("large/a", Json.of("value", "x".repeat(500_000)));
    backUp(now.minusSeconds(60));
    cluster.openBao().admin().delete("large/a");
    LoggedInvocation.by(function, Events.labelled("between"));
    assertThat(function.newestMetrics().get("SizeDropPercent").getAsInt()).isGreaterThan(80);

    LoggedInvocation.by(function, Events.scheduledAt(Instant.now().plusSeconds(1)));

    assertThat(function.newestMetrics().get("SizeDropPercent").getAsInt()).isLessThan(5);
  }

  @Test
  void policyThatAllowsUploadsWithoutTlsIsReported() {
    String policy = ExampleStack.bucketPolicy(deployment.bucket()).replace("s3:*", "s3:GetObject");
    s3.putBucketPolicy(request -> request.bucket(deployment.bucket()).policy(policy));

    assertThat(CheckAnswer.of(function).finding("bucket: policy")).contains("non-TLS");
  }

  private static String backUp(Instant time) {
    return function.answer(Events.scheduledAt(time)).get("key").getAsString();
  }

  private static String note(String name) {
    CheckAnswer checks = CheckAnswer.of(function);
    assertThat(checks.passed()).as(checks.toString()).isTrue();
    assertThat(Json.text(checks.byName().getOrDefault(name, new JsonObject()), "result"))
        .hasValue("note");
    return checks.finding(name);
  }

  private void putSnapshot(int daysAgo, String retentionDays) {
    put(
        Events.stamp(now.minus(Duration.ofDays(daysAgo))) + ".snap",
        Map.of("retention-days", retentionDays));
  }

  private void put(String name, Map<String, String> metadata) {
    s3.putObject(
        request ->
            request.bucket(deployment.bucket()).key(FunctionSetup.key(name)).metadata(metadata),
        RequestBody.fromString("{}"));
  }
}
