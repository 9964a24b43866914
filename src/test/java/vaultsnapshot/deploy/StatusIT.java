package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.catalog.TestReceipts;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.docs.Page;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.servers.LocalAws;

/** What status and check say about stacks whose age, metrics and permissions the tests choose. */
final class StatusIT {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String PASSED =
      "{\"passed\": true, \"checks\": [{\"check\": \"login\", \"result\": \"passed\"}]}";

  private final Instant now = Instant.now();
  @AutoClose private final GuardedCommands cli = commands(Policies.allBut());

  static GuardedCommands commands(Policies policies) {
    GuardedCommands commands = new GuardedCommands(policies);
    commands.answerInvocations(FakeVault.json(200, PASSED));
    return commands;
  }

  static StandInStack healthy(Map<String, String> parameters) {
    Instant now = Instant.now();
    StandInStack stack = new StandInStack(parameters);
    stack.addSnapshot(now.minus(Duration.ofMinutes(23)));
    stack.addMetric("AuditProblems", Map.of(now.minus(Duration.ofHours(9)), 0L));
    return stack;
  }

  static String output(Result result, int exitCode) {
    assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(exitCode);
    return result.out();
  }

  @Test
  void healthyClusterIsOneLineAndWhatCantBeReadIsUnknown() {
    try (StandInStack stack = healthy(Map.of())) {
      assertThat(output(cli.run("status"), 0).lines())
          .hasSize(2)
          .last()
          .asString()
          .matches(
              stack.name
                  + " +2\\d min ago +every hour +passed, 9 h ago +- +never +none +not reported yet");
      assertThat(output(cli.run("check --cluster " + stack.name), 0)).contains("All is well.");
      assertThat(
              Json.object(output(cli.run("check --json --cluster " + stack.name), 0))
                  .orElseThrow()
                  .toString())
          .startsWith("{\"passed\":true,\"checks\":[{\"check\":")
          .contains("\"healthy\":true");
      JsonObject json = Json.object(output(cli.run("status --json"), 0)).orElseThrow();
      assertThat(Json.objects(json, "clusters").getFirst().toString())
          .contains(
              "\"healthy\":true",
              "\"lastAudit\":{\"state\":\"passed\",\"time\":",
              "\"problems\":[]");

      for (String action :
          List.of(
              "s3:ListBucket",
              "events:DescribeRule",
              "cloudwatch:DescribeAlarms",
              "cloudwatch:GetMetricData",
              "cloudformation:DescribeStackResources")) {
        try (GuardedCommands limited =
            commands(Policies.allBut(action, "sns:GetTopicAttributes"))) {
          assertThat(output(limited.run("status"), 1)).contains("  unknown", action);
          assertThat(output(limited.run("check --cluster " + stack.name), 0))
              .containsPattern("note: .*" + action)
              .doesNotContain("All is well");
        }
      }
    }
    assertThat(output(cli.run("status --json"), 1)).as("no stack").contains("\"healthy\": false");
  }

  @Test
  void newStackIsOnlyANoteUntilItsFirstBackupIsOverdue() {
    try (StandInStack stack = new StandInStack(Map.of())) {
      String check = "check --cluster " + stack.name;
      stack.fire("TooOldAlarm");
      stack.fire("FailedEventsAlarm");
      assertThat(output(cli.run("status"), 1)).contains("There is no backup yet");
      assertThat(output(cli.run(check), 0))
          .contains("note: There is no backup yet")
          .doesNotContain("All is well");
      cli.later = Duration.ofHours(4);
      assertThat(output(cli.run(check), 1)).contains("failed: The bucket has no snapshot");
      LocalAws.shared()
          .s3()
          .putObject(
              request ->
                  request
                      .bucket(stack.name)
                      .key(new SnapshotName(stack.name, now, Optional.of("by-hand")).key()),
              RequestBody.fromString("snapshot"));
      assertThat(output(cli.run(check), 1)).contains("failed: No scheduled backup has succeeded");
    }
  }

  @Test
  void checkFailsIfBackupsAreOverdueFailingOrOff() {
    try (StandInStack stack = healthy(Map.of())) {
      String check = "check --cluster " + stack.name;
      cli.later = Duration.ofHours(18);
      assertThat(output(cli.run(check), 1))
          .contains(
              "failed: The last backup is older than MaxAgeHours (3)",
              "note: No audit has finished for 26 hours");
      cli.later = Duration.ZERO;

      stack.addMetric("AuditProblems", Map.of(now.minus(HOUR), 2L));
      stack.cloudWatch.disableAlarmActions(
          request -> request.alarmNames(stack.physicalId("TooOldAlarm")));
      assertThat(output(cli.run(check), 0))
          .contains("2 problems", "note: TooOldAlarm sends no mail");

      stack.fire("FailedEventsAlarm");
      assertThat(output(cli.run(check), 1)).contains("failed: FailedEventsAlarm is on. Do this.");

      stack.cloudWatch.deleteAlarms(
          request -> request.alarmNames(stack.physicalId("FailedEventsAlarm")));
      stack.events.removeTargets(
          request -> request.rule(stack.physicalId("SnapshotFunctionBackup")).ids("function"));
      assertThat(output(cli.run(check), 1)).contains("failed: The schedule starts nothing");
      stack.events.deleteRule(request -> request.name(stack.physicalId("SnapshotFunctionBackup")));
      assertThat(output(cli.run(check), 1))
          .contains("failed: The schedule was deleted", "note: FailedEventsAlarm was deleted");
    }
  }

  @Test
  void changesOutsideCloudFormationAreNamedAtOnce() {
    try (StandInStack stack = healthy(Map.of())) {
      stack.events.disableRule(request -> request.name(stack.physicalId("AuditFunctionAudit")));
      stack.cloudWatch.putMetricAlarm(request ->
          request
              .alarmName(stack.physicalId("TooOldAlarm"))
              .namespace("None")
              .metricName("None")
              .statistic("Maximum")
              .period(86_400)
              .evaluationPeriods(1)
              .comparisonOperator("GreaterThanThreshold")
              .threshold(0.0));
      assertThat(output(cli.run("status"), 1))
          .contains("The audit's schedule is switched off", "TooOldAlarm has no action");

      stack.events.putRule(request ->
          request
              .name(stack.physicalId("SnapshotFunctionBackup"))
              .scheduleExpression("rate(7 days)"));
      assertThat(output(cli.run("check --cluster " + stack.name), 1))
          .contains("failed: The schedule was changed to rate(7 days)");
    }
  }

  @Test
  void emptySnapshotIsNoBackup() {
    try (StandInStack stack = new StandInStack(Map.of())) {
      stack.addSnapshot(now.minus(Duration.ofHours(5)));
      String key = stack.addSnapshot(now);
      LocalAws.shared().s3().putObject(put -> put.bucket(stack.name).key(key), RequestBody.empty());

      assertThat(output(cli.run("status"), 1)).contains("overdue, 5 h ago");
    }
  }

  @Test
  void ownScheduleFailsOnlyWhenItsBackupsStop() {
    try (StandInStack stack = new StandInStack(Map.of("Schedule", "none"))) {
      String check = "check --cluster " + stack.name;
      stack.events.disableRule(request -> request.name(stack.physicalId("SnapshotFunctionBackup")));
      cli.later = Duration.ofHours(4);
      assertThat(output(cli.run(check), 0)).contains("your own", "Schedule is none");
      stack.addSnapshot(now);
      assertThat(output(cli.run(check), 1)).contains("overdue");
    }
  }

  @Test
  void copyIsReadFromS3IfTheAuditKnowsNothingOfIt() {
    try (StandInStack _ =
        healthy(Map.of("ReplicaBucketArn", "arn:aws:s3:::replica", "MaxAgeHours", "26"))) {
      assertThat(output(cli.run("status"), 1)).contains("  waiting  ");
      cli.later = Duration.ofHours(7);
      cli.guard.reportReplication("COMPLETED");
      assertThat(output(cli.run("status"), 0)).contains("  ok  ");
    }
  }

  /** LocalStack needs a query for each hour, so a longer history times out on a busy machine. */
  @Test
  void historyShowsExactlyTheGaps() {
    Instant first = now.truncatedTo(ChronoUnit.DAYS).minus(Duration.ofDays(30));
    Instant lastBackup = first.plus(Duration.ofDays(10).plusHours(12));
    Instant resumed = lastBackup.plus(Duration.ofHours(30));
    Instant silent = first.plus(Duration.ofDays(15));
    Instant reporting = silent.plus(Duration.ofDays(1).plusHours(5));
    Map<Instant, Long> ages = new HashMap<>();
    for (Instant hour = first; hour.isBefore(now); hour = hour.plus(HOUR)) {
      boolean stopped = hour.isAfter(lastBackup) && hour.isBefore(resumed);
      if (hour.isBefore(silent) || !hour.isBefore(reporting)) {
        ages.put(hour, stopped ? Duration.between(lastBackup, hour).toSeconds() : 600);
      }
    }
    try (StandInStack stack = new StandInStack(Map.of())) {
      stack.addMetric("NewestAgeSeconds", ages);
      stack.addMetric("AuditProblems", Map.of(first, 0L, lastBackup, 1L));
      stack.addMetric("RestoreTestFailed", Map.of(first, 1L, first.plus(HOUR), 0L, silent, 0L));

      String text = output(cli.run("status --since 30d"), 1);

      assertThat(text)
          .contains(
              "Audits passed on 1 of 31 days, and failed on 1.",
              "Restore tests passed on 1 of 31 days, and failed on 1.");
      assertThat(row(text, "backups"))
          .isEqualTo("o".repeat(10) + "XX" + "o".repeat(3) + "??" + "o".repeat(14));
      assertThat(row(text, "audits")).isEqualTo("o" + "?".repeat(9) + "X" + "?".repeat(20));
      assertThat(row(text, "restore tests")).isEqualTo("X" + ".".repeat(14) + "o" + ".".repeat(15));
      assertThat(text.lines().dropWhile(line -> !line.startsWith("GAP")).skip(1))
          .containsExactly(
              "no backup  %s  %s  30 h".formatted(minute(lastBackup), minute(resumed)),
              "no data    %s  %s  29 h".formatted(minute(silent), minute(reporting)));
      assertThat(output(cli.run("status --since 10d --json"), 0))
          .contains("\"gaps\": []", "\"backups\": \"good\"");
      assertThat(output(cli.run("status"), 1)).containsPattern("passed, 1[56] days ago");
    }
  }

  private static String row(String calendar, String title) {
    return Pattern.compile("(?m)^.{9}" + title + " +(\\S+)$")
        .matcher(calendar)
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.joining());
  }

  private static String minute(Instant time) {
    return time.toString().substring(0, 16).replace('T', ' ');
  }

  @Test
  void statusNeedsExactlyThePagesPermissions() throws Exception {
    try (StandInStack stack =
        healthy(
            Map.of("ReplicaBucketArn", "arn:aws:s3:::replica", "AlarmEmail", "a@example.com"))) {
      audit(stack);
      Policies policies = policyOfPage("docs/status.md", "Permissions", stack);
      try (GuardedCommands reader = new GuardedCommands(policies)) {
        assertThat(output(reader.run("status"), 1))
            .contains("The audit found: bucket: ", "  ok  ")
            .containsOnlyOnce("Start an audit now")
            .doesNotContain("unknown");
        assertThat(reader.run("status --since 2d").out()).contains("backups");
        assertThat(reader.guard.refused()).isEmpty();
        assertThat(reader.guard.used()).isEqualTo(policies.allowedActions());
      }
    }
  }

  private void audit(StandInStack stack) throws Exception {
    cli.guard.reportReplication("COMPLETED");
    Map<String, String> variables =
        Map.of(
            "SNAPSHOT_BUCKET",
            stack.name,
            "CLUSTER_NAME",
            stack.name,
            "RETENTION_DAYS",
            "2,14,60,400");
    StorageSettings settings = StorageSettings.read(new Environment(variables, new Problems()));
    try (S3Client s3 = LocalAws.shared().s3At(cli.guard.proxy().address())) {
      new Audit(
              new SnapshotCatalog(new Bucket(s3, settings, now.plus(HOUR))),
              Optional.of("arn:aws:s3:::replica"),
              Log.to(new PrintStream(OutputStream.nullOutputStream()), InstantSource.system()),
              InstantSource.system())
          .run();
    }
  }

  static Policies policyOfPage(String page, String section, StandInStack stack) throws IOException {
    String policy = Page.read(page).section(section).blocks("json");
    return Policies.ofDocument(
        policy.replace("my-snapshots", stack.name).replace("production", stack.name));
  }

  @Test
  void restoreTestIsOverdueOnlyWithRestoreTestDays() {
    Map<Instant, Long> old = Map.of(now.minus(Duration.ofDays(3)), 0L);
    try (StandInStack stack = healthy(Map.of())) {
      stack.addMetric("RestoreTestFailed", old);
      assertThat(output(cli.run("status"), 0)).contains("passed, 3 days ago");
    }
    try (StandInStack stack = healthy(Map.of("RestoreTestDays", "2"))) {
      assertThat(output(cli.run("status"), 1)).contains("no restore test was recorded");
      stack.addMetric("RestoreTestFailed", old);
      assertThat(output(cli.run("status"), 1))
          .contains("overdue, 3 days ago", "older than RestoreTestDays (2)");
      stack.addMetric("RestoreTestFailed", Map.of(now.minus(Duration.ofHours(47)), 0L));
      assertThat(output(cli.run("status"), 0)).contains("passed, 47 h ago");
    }
  }

  /** LocalStack's Lambda can't lose an answer. */
  @Test
  void backupIsNeverStartedTwice() {
    try (StandInStack stack = new StandInStack(Map.of())) {
      for (MockResponse answer :
          List.of(
              LoopbackServer.lostAnswer(),
              lambdaError(500, "ServiceException"),
              LoopbackServer.text(502, "Bad Gateway"))) {
        try (GuardedCommands unlucky = new GuardedCommands(Policies.allBut())) {
          unlucky.answerInvocations(answer);
          Result result = unlucky.run("backup --cluster " + stack.name);
          assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
          assertThat(result.err()).contains("may still be running");
          assertThat(unlucky.invocations()).isOne();
        }
      }
      try (GuardedCommands failing = new GuardedCommands(Policies.allBut())) {
        MockResponse error = FakeVault.json(200, "{\"errorMessage\": \"Vault is sealed.\"}");
        failing.answerInvocations(
            error.newBuilder().setHeader("X-Amz-Function-Error", "Unhandled").build());
        Result result = failing.run("backup");
        assertThat(output(result, ExitCode.FAILED)).isEmpty();
        assertThat(result.err()).contains("The backup failed. Vault is sealed.");
      }
    }
  }

  @Test
  void backupSaysThatTheFunctionNeverStarted() {
    try (StandInStack stack = new StandInStack(Map.of());
        GuardedCommands refused = new GuardedCommands(Policies.allBut())) {
      refused.answerInvocations(1, lambdaError(502, "ResourceNotReadyException"));
      refused.answerInvocations(1, lambdaError(409, "ResourceConflictException"));
      refused.answerInvocations(lambdaError(502, "InvalidSubnetIDException"));

      Result result = refused.run("backup --cluster " + stack.name);

      assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(result.err())
          .containsOnlyOnce("Lambda is waking up the function")
          .contains("InvalidSubnetIDException", "The function didn't start")
          .doesNotContain("may still be running");
      assertThat(refused.invocations()).isEqualTo(3);
    }
  }

  private static MockResponse lambdaError(int status, String code) {
    return FakeVault.json(status, "{}").newBuilder().setHeader("X-Amzn-ErrorType", code).build();
  }

  @Test
  void backupNeedsExactlyThePagesPermissions() throws IOException {
    try (StandInStack stack = new StandInStack(Map.of())) {
      Policies policies = policyOfPage("docs/backup.md", "Permissions", stack);
      try (GuardedCommands user = new GuardedCommands(policies)) {
        user.answerInvocations(FakeVault.json(200, TestReceipts.full().toJson()));
        output(user.run("backup --cluster " + stack.name), 0);
        assertThat(user.guard.refused()).isEmpty();
        assertThat(user.guard.used()).isEqualTo(policies.allowedActions());
      }
    }
  }
}
