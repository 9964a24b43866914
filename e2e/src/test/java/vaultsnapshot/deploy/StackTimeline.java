package vaultsnapshot.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.event.AuditAction;
import vaultsnapshot.lambda.SimulatedFunctions;
import vaultsnapshot.support.alarms.MetricStore;
import vaultsnapshot.support.alarms.MetricStore.Metric;
import vaultsnapshot.support.alarms.MetricStore.Sample;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;
import vaultsnapshot.support.template.ExampleStack;
import vaultsnapshot.support.template.Stack;

/**
 * Plays a stack's schedules hour by hour, and collects the metrics. Those of SQS and Lambda are
 * modelled. Stories change the fields between the hours.
 */
final class StackTimeline implements AutoCloseable {
  static final Stack STACK = ExampleStack.with(Map.of("RestoreTestDays", "1"));

  /** It is in the past, because requests compare their deadlines with the machine's clock. */
  private static final Instant DEPLOYED = Instant.parse("2025-03-10T00:00:00Z");

  /** By now, the alarms of a new stack have cleared. */
  static final Instant SETTLED = DEPLOYED.plus(Duration.ofHours(1));

  private static final Metric DURATION =
      new Metric("AWS/Lambda", "Duration", Map.of("FunctionName", STACK.name("SnapshotFunction")));

  private static final Metric QUEUE =
      new Metric(
          "AWS/SQS",
          "ApproximateNumberOfMessagesVisible",
          Map.of("QueueName", STACK.name("FailedEvents")));

  final SimulatedFunctions functions;
  final MetricStore metrics = new MetricStore();
  Instant now = DEPLOYED;

  int hoursBetweenBackups = 1;
  boolean backups = true;
  boolean ageChecks = true;
  boolean audits = true;

  /** What the daily restore test records; empty if it doesn't run. */
  Optional<Recorded> restoreTest;

  Duration backupDuration = Duration.ofSeconds(7);
  Duration logDelay = Duration.ofSeconds(5);

  /** The number of events in the queue. */
  int failedEvents;

  /** What a run of {@code open --record} has sent to CloudWatch. */
  record Recorded(Metric metric, double value) {}

  StackTimeline(Path temporary, Recorded passedTest) throws IOException {
    functions = new SimulatedFunctions(temporary);
    restoreTest = Optional.of(passedTest);
    setSecrets(100);
  }

  /** Changes how many secrets the cluster has. All are equally large. */
  void setSecrets(int count) throws IOException {
    byte[] entry = SyntheticSnapshot.entry("logical/0f1e2d3c/a".getBytes(UTF_8), new byte[100]);
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    SyntheticSnapshot.write(snapshot, Collections.nCopies(count, entry), SimulatedFunctions.INDEX);
    functions.vault().serveSnapshot(snapshot.toByteArray());
  }

  void passHours(int hours) throws IOException, InterruptedException {
    for (int hour = 0; hour < hours; hour++) {
      if (backups && hour % hoursBetweenBackups == 0) {
        backUp(now);
      }
      if (now.equals(now.truncatedTo(ChronoUnit.DAYS))) {
        functions.expire(now);
        if (audits) {
          invokeAudit(atMinute(20), AuditAction.AUDIT);
        }
        testRestore();
      }
      // Just before the next backup, the newest snapshot is at its oldest.
      if (ageChecks) {
        invokeAudit(atMinute(59), AuditAction.AGE);
      }
      for (int minute = 0; minute < 60; minute += 5) {
        metrics.add(QUEUE, new Sample(atMinute(minute), atMinute(minute + 1), failedEvents));
      }
      now = atMinute(60);
    }
  }

  /** Runs the restore test's job in the current hour. */
  void testRestore() {
    restoreTest.ifPresent(
        test -> metrics.add(test.metric(), new Sample(atMinute(30), atMinute(30), test.value())));
  }

  private void backUp(Instant time) throws IOException, InterruptedException {
    try {
      functions.backUp(time);
    } catch (BackupException failure) {
      // Lambda's two retries would fail too.
      failedEvents++;
    }
    // Lambda reports the duration after the run, but for the time of its start.
    Instant reported = time.plus(backupDuration).plusSeconds(60);
    metrics.add(DURATION, new Sample(time, reported, (double) backupDuration.toMillis()));
    collectLog(time);
  }

  void invokeAudit(Instant time, AuditAction action) throws IOException, InterruptedException {
    functions.invokeAudit(time, action);
    collectLog(time);
  }

  private void collectLog(Instant time) {
    for (JsonObject line : functions.takeLog()) {
      metrics.addLogLine(line, time.plus(logDelay));
    }
  }

  Instant atMinute(int minute) {
    return now.plus(Duration.ofMinutes(minute));
  }

  @Override
  public void close() {
    functions.close();
  }
}
