package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.deploy.StackTimeline.STACK;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.Metric;
import software.amazon.awssdk.services.cloudwatch.model.Statistic;
import vaultsnapshot.core.event.AuditAction;
import vaultsnapshot.deploy.StackTimeline.Recorded;
import vaultsnapshot.support.alarms.AlarmEvaluator;
import vaultsnapshot.support.alarms.AlarmEvaluator.Change;
import vaultsnapshot.support.alarms.AlarmEvaluator.State;
import vaultsnapshot.support.alarms.MetricStore;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * Evaluates the template's alarms with the metrics that the handlers and {@code open --record}
 * produce. Each story must fire exactly its alarms, once, and they must clear afterwards.
 */
final class AlarmsIT {
  private static final List<String> ALARMS = STACK.resources("AWS::CloudWatch::Alarm");

  private static final Map<String, String> INVERSE =
      Map.of(
          "GreaterThanThreshold", "LessThanOrEqualToThreshold",
          "LessThanThreshold", "GreaterThanOrEqualToThreshold");

  private static final Instant STORY_START = StackTimeline.SETTLED.plus(Duration.ofHours(1));

  private static Recorded passed;
  private static Recorded failed;

  @AutoClose private StackTimeline timeline;

  @BeforeAll
  static void runRestoreTests() {
    passed = runRestoreTest("true");
    failed = runRestoreTest("false");
  }

  /** Runs the real command, and reads back from LocalStack what it has recorded. */
  private static Recorded runRestoreTest(String program) {
    String name = "alarms-" + UUID.randomUUID().toString().substring(0, 8);
    LocalAws aws = LocalAws.shared();
    aws.createBucket(name);
    aws.putObject(name, name + "/20260101T000000Z.snap", OpenableSnapshots.read("snapshot.snap"));
    try (GuardedCommands job = new GuardedCommands(Policies.allBut());
        CloudWatchClient cloudWatch = aws.client(CloudWatchClient.builder())) {
      String path = InstalledTools.openBao().getParent() + ":" + System.getenv("PATH");
      job.variables.putAll(Map.of("PATH", path, "SNAPSHOT_BUCKET", name, "CLUSTER_NAME", name));
      job.input = String.join("\n", OpenableSnapshots.shares());
      assertThat(job.run("open --record newest -- " + program).err())
          .contains(program.equals("true") ? "result=passed" : "result=failed");
      return readRecorded(cloudWatch, name);
    }
  }

  /** Returns the cluster's only metric, as if the cluster had the name that the stack uses. */
  private static Recorded readRecorded(CloudWatchClient cloudWatch, String cluster) {
    List<Metric> metrics =
        cloudWatch.listMetricsPaginator().metrics().stream()
            .filter(metric ->
                metric.dimensions().stream().anyMatch(each -> each.value().equals(cluster)))
            .toList();
    assertThat(metrics).hasSize(1);
    Metric metric = metrics.getFirst();
    Instant now = Instant.now();
    double value =
        cloudWatch
            .getMetricStatistics(request ->
                request
                    .namespace(metric.namespace())
                    .metricName(metric.metricName())
                    .dimensions(metric.dimensions())
                    .statistics(Statistic.MAXIMUM)
                    .period(3600)
                    .startTime(now.minusSeconds(1800))
                    .endTime(now.plusSeconds(1800)))
            .datapoints()
            .getFirst()
            .maximum();
    Map<String, String> dimensions =
        metric.dimensions().stream()
            .collect(
                Collectors.toMap(Dimension::name, each -> each.value().replace(cluster, "prod")));
    return new Recorded(
        new MetricStore.Metric(metric.namespace(), metric.metricName(), dimensions), value);
  }

  @BeforeEach
  void deploy(@TempDir Path temporary) throws Exception {
    timeline = new StackTimeline(temporary, passed);
    timeline.passHours(2);
  }

  /** The month includes all that stays just within a threshold. */
  @Test
  void healthyMonthFiresNothing() throws Exception {
    timeline.setSecrets(70);
    timeline.backupDuration = Duration.ofMinutes(12);
    timeline.passHours(3);
    timeline.backupDuration = Duration.ofSeconds(7);
    timeline.logDelay = Duration.ofMinutes(10);
    timeline.hoursBetweenBackups = 3;
    timeline.passHours(31 * 24);

    assertThat(timeline.functions.bucket().keys()).as("snapshots expire").hasSizeLessThan(150);
    assertThat(ALARMS).hasSize(10);
    for (String alarm : ALARMS) {
      assertThat(changes(alarm)).as(alarm).isEmpty();
    }
  }

  @Test
  void stoppedBackups() throws Exception {
    timeline.backups = false;
    timeline.passHours(4);
    timeline.backups = true;
    timeline.passHours(2);
    assertFireOnce("ClusterTooOldAlarm");
  }

  @Test
  void stoppedAgeCheck() throws Exception {
    timeline.ageChecks = false;
    timeline.passHours(2);
    timeline.ageChecks = true;
    timeline.passHours(2);
    assertFireOnce("ClusterTooOldAlarm");
  }

  @Test
  void failedBackup() throws Exception {
    timeline
        .functions
        .vault()
        .answer(FakeVault.SNAPSHOT, FakeVault.error(403, "permission denied"));
    timeline.passHours(1);
    timeline.setSecrets(100);
    timeline.passHours(2);
    timeline.failedEvents = 0;
    timeline.passHours(1);
    assertFireOnce("FailedEventsAlarm");
  }

  @ParameterizedTest
  @ValueSource(ints = {12 * 60 + 1, 15 * 60})
  void slowBackup(int seconds) throws Exception {
    timeline.backupDuration = Duration.ofSeconds(seconds);
    timeline.passHours(1);
    timeline.backupDuration = Duration.ofSeconds(7);
    timeline.passHours(2);
    assertFireOnce("DurationAlarm");
  }

  @Test
  void deletedSecrets() throws Exception {
    timeline.setSecrets(69);
    timeline.passHours(3);
    assertFireOnce("ShrunkAlarm");
  }

  @Test
  void replacedCluster() throws Exception {
    timeline.functions.vault().replaceInSealStatus(FakeVault.CLUSTER_ID, "another-id");
    timeline.passHours(3);
    assertFireOnce("ClusterChangedAlarm");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 12})
  void auditProblemThatIsFixedLater(int minutesOfLogDelay) throws Exception {
    timeline.logDelay = Duration.ofMinutes(minutesOfLogDelay);
    timeline.functions.bucket().configured("versioning", "<VersioningConfiguration/>");
    for (int audit = 0; audit < 2; audit++) {
      timeline.invokeAudit(timeline.atMinute(20), AuditAction.AUDIT);
      timeline.passHours(2);
    }
    Instant fixedAt = timeline.now;
    timeline.functions.bucket().configured("versioning", FakeBucket.VERSIONING);
    timeline.invokeAudit(timeline.atMinute(20), AuditAction.AUDIT);
    timeline.passHours(1);

    assertFireOnce("NewAuditProblemsAlarm", "AuditProblemsAlarm");
    assertThat(changes("NewAuditProblemsAlarm").getLast().time()).isBefore(fixedAt);
    assertThat(changes("AuditProblemsAlarm").getLast().time()).isAfter(fixedAt);
  }

  @Test
  void stoppedAudits() throws Exception {
    timeline.audits = false;
    timeline.passHours(25);
    timeline.invokeAudit(timeline.atMinute(20), AuditAction.AUDIT);
    timeline.passHours(1);
    assertFireOnce("AuditMissingAlarm");
  }

  @Test
  void failedRestoreTest() throws Exception {
    timeline.restoreTest = Optional.of(failed);
    timeline.testRestore();
    timeline.passHours(3);
    Instant fixedAt = timeline.now;
    timeline.restoreTest = Optional.of(passed);
    timeline.testRestore();
    timeline.passHours(1);

    assertFireOnce("RestoreTestFailedAlarm");
    assertThat(changes("RestoreTestFailedAlarm").getLast().time()).isAfter(fixedAt);
  }

  @Test
  void stoppedRestoreTests() throws Exception {
    timeline.restoreTest = Optional.empty();
    timeline.passHours(23);
    timeline.restoreTest = Optional.of(passed);
    timeline.testRestore();
    timeline.passHours(1);
    assertFireOnce("RestoreTestMissingAlarm");
  }

  private void assertFireOnce(String... expected) {
    for (String alarm : ALARMS) {
      List<Change> changes = changes(alarm);
      if (List.of(expected).contains(alarm)) {
        assertThat(changes).as(alarm).matches(AlarmsIT::isOneAlert);
        assertThat(changes(inverted(alarm)))
            .as(alarm + ", inverted")
            .doesNotMatch(AlarmsIT::isOneAlert);
      } else {
        assertThat(changes).as(alarm).isEmpty();
      }
    }
  }

  private static boolean isOneAlert(List<? extends Change> changes) {
    return changes.stream().map(Change::state).toList().equals(List.of(State.ALARM, State.OK))
        && changes.getFirst().time().isAfter(STORY_START);
  }

  /** Returns the alarm with the opposite comparison, which proves that a story can fail. */
  private static JsonObject inverted(String alarm) {
    JsonObject properties = STACK.properties(alarm);
    String comparison = properties.get("ComparisonOperator").getAsString();
    properties.addProperty("ComparisonOperator", INVERSE.get(comparison));
    return properties;
  }

  private List<Change> changes(String alarm) {
    return changes(STACK.properties(alarm));
  }

  private List<Change> changes(JsonObject alarm) {
    return new AlarmEvaluator(alarm).changes(timeline.metrics, StackTimeline.SETTLED, timeline.now);
  }
}
