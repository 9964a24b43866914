package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.servers.function.FunctionProcess;
import vaultsnapshot.support.servers.function.InvocationResult;
import vaultsnapshot.support.servers.function.OutputLine;
import vaultsnapshot.support.shell.AwsCli;

/** What status and check say about stacks whose age, metrics and permissions the tests choose. */
final class StatusIT {
  private static final Duration HOUR = Duration.ofHours(1);
  static final String PASSED =
      "{\"passed\": true, \"checks\": [{\"check\": \"login\", \"result\": \"passed\"}]}";

  private final Instant now = Instant.now();
  @AutoClose private final GuardedCommands cli = commands(Policies.allBut());

  static GuardedCommands commands(Policies policies) {
    GuardedCommands commands = new GuardedCommands(policies);
    commands.answerInvocations(FakeVault.json(200, PASSED));
    commands.showAuditFunction();
    return commands;
  }

  static StandInStack healthy(Map<String, String> parameters) {
    Instant now = Instant.now();
    StandInStack stack = new StandInStack(parameters);
    stack.addSnapshot(now.minus(Duration.ofMinutes(23)));
    stack.addAudit(now.minus(Duration.ofHours(9)));
    return stack;
  }

  @Test
  void regionWithoutAStackIsUnhealthy() {
    assertThat(cli.run("status --json").assertExitCode(1).out()).contains("\"healthy\": false");
  }

  @Test
  void newStackIsOnlyANoteUntilItsFirstBackupIsOverdue() {
    try (StandInStack stack = new StandInStack(Map.of())) {
      String check = "check --cluster " + stack.name;
      stack.fire("ClusterTooOldAlarm");
      stack.fire("FailedEventsAlarm");
      assertThat(cli.run("status").assertExitCode(1).out())
          .contains("There is no backup yet. Run: vault-snapshot backup --cluster " + stack.name);
      assertThat(cli.run(check).assertExitCode(0).out())
          .contains("note: There is no backup yet")
          .doesNotContain("No problems found");
      cli.later = Duration.ofHours(4);
      assertThat(cli.run(check).assertExitCode(1).out())
          .contains("failed: The bucket has no usable snapshot");
      LocalAws.shared()
          .putObject(
              stack.name,
              new SnapshotName(stack.name, now, Optional.of("by-hand")).key(),
              "snapshot");
      assertThat(cli.run(check).assertExitCode(1).out())
          .contains("failed: No scheduled backup has succeeded");
    }
  }

  @Test
  void errorOfAFailedInvocationIsShown() {
    try (StandInStack stack = new StandInStack(Map.of())) {
      stack.fire("ClusterTooOldAlarm");
      assertThat(cli.run("status").assertExitCode(1).out()).contains("because the stack is new");

      String error = failBackup(stack);

      assertThat(cli.run("status").assertExitCode(1).out())
          .contains("The backup function's newest error, at ", "Z: " + error)
          .doesNotContain("because the stack is new", "audit function's");
      assertThat(cli.run("check --cluster " + stack.name).assertExitCode(0).out()).contains(error);
      cli.later = Duration.ofHours(4);
      assertThat(cli.run("status").assertExitCode(1).out())
          .contains(error)
          .doesNotContain("Check the schedule");
      JsonObject json = loggedError("lastBackup");
      assertThat(json.keySet()).containsExactly("time", "message", "newest");
      assertThat(json.get("message").getAsString()).startsWith(error);
    }
  }

  /** Runs the packaged function without its secret, stores its log, and returns its error. */
  private static String failBackup(StandInStack stack) {
    Map<String, String> variables =
        Map.of(
            "VAULT_ADDR", "https://vault.invalid",
            "CREDENTIALS_SECRET", "deleted",
            "SNAPSHOT_BUCKET", stack.name,
            "CLUSTER_NAME", stack.name,
            "RETENTION_DAYS", "2,14,60,400");
    Duration limit = Duration.ofMinutes(5);
    try (FunctionProcess function =
        FunctionProcess.start(FunctionOptions.packaged(variables).using(LocalAws.shared()))) {
      InvocationResult.Failure failure = (InvocationResult.Failure) function.invoke("{}", limit);
      Waiting.until(
          "the error's log line", limit, () -> function.outputText().contains("\"ERROR\""));
      stack.addLog(
          StandInStack.FUNCTION,
          Instant.now(),
          function.output().stream()
              .map(OutputLine::text)
              .filter(line -> !line.isEmpty())
              .toList());
      return failure.message();
    }
  }

  @Test
  void eachFunctionShowsItsOwnErrorSinceItsLastSuccess() {
    try (StandInStack stack = new StandInStack(Map.of())) {
      String audit = stack.physicalId("AuditFunction");
      stack.addLog(StandInStack.FUNCTION, Instant.now(), List.of(errorLine("solved")));
      // S3's times are whole seconds.
      Instant nextSecond = Instant.now().plusSeconds(1);
      Waiting.until("the next second", HOUR, () -> Instant.now().isAfter(nextSecond));
      stack.addSnapshot(now);
      stack.addAudit(now.minus(HOUR));
      stack.addLog(audit, now.plus(HOUR), List.of(errorLine("second")));
      stack.addLog(audit, Instant.now(), List.of(errorLine("first")));

      assertThat(cli.run("status").assertExitCode(0).err()).isEmpty();

      cli.later = Duration.ofDays(2);
      assertThat(cli.run("status").assertExitCode(1).out())
          .containsPattern("The audit function's newest error, at \\S+: second")
          .doesNotContain("backup function's");

      cli.later = Duration.ZERO;
      stack.fire("FailedEventsAlarm");
      stack.addLog(StandInStack.FUNCTION, Instant.now(), List.of(errorLine("sealed")));
      assertThat(Json.text(loggedError("lastBackup"), "message")).contains("sealed");
      assertThat(Json.text(loggedError("lastAudit"), "message")).contains("second");
    }
  }

  @Test
  void backupThatHasJustFailedIsANote() {
    try (StandInStack stack = healthy(Map.of());
        GuardedCommands denied = commands(Policies.allBut("logs:FilterLogEvents"))) {
      stack.addLog(StandInStack.FUNCTION, Instant.now(), List.of(errorLine("Vault is sealed.")));

      assertThat(cli.run("status").assertExitCode(0).err())
          .contains("Note for " + stack.name, "Lambda may still retry", "Vault is sealed.");
      assertThat(cli.run("check --cluster " + stack.name).assertExitCode(0).out())
          .containsOnlyOnce("Vault is sealed.");
      assertThat(denied.run("status").assertExitCode(0).err()).isEmpty();

      stack.fire("FailedEventsAlarm");
      assertThat(cli.run("status").assertExitCode(1).output()).containsOnlyOnce("Vault is sealed.");
    }
  }

  @Test
  void searchContinuesAfterManyEmptyPages() {
    try (StandInStack _ = new StandInStack(Map.of())) {
      AtomicInteger pages = new AtomicInteger();
      answerLogSearches(() ->
          pages.incrementAndGet() <= 40
              ? Json.of("events", List.of(), "nextToken", "more")
              : Json.of("events", List.of(errorEvent("sealed"))));

      Result status = cli.run("status");

      assertThat(status.assertExitCode(1).out()).contains("newest", "sealed");
      assertThat(status.err()).doesNotContain("Only part of the log group");
    }
  }

  @Test
  void endlessSearchStopsAtItsDeadline() {
    try (StandInStack _ = new StandInStack(Map.of())) {
      answerLogSearches(
          () -> Json.of("events", List.of(errorEvent("sealed")), "nextToken", "more"));

      Result status = cli.run("status");

      assertThat(status.assertExitCode(1).out())
          .contains("One of the backup function's errors", "sealed")
          .doesNotContain("newest");
      assertThat(status.err()).containsOnlyOnce("Only part of the log group");
    }
  }

  private JsonObject errorEvent(String error) {
    return Json.of(
        "timestamp",
        now.toEpochMilli(),
        "logStreamName",
        "2026/12/17/" + StandInStack.FUNCTION + "[$LATEST]0",
        "message",
        errorLine(error));
  }

  /** Sends these pages for the first search, ten a second. Later searches find nothing. */
  private void answerLogSearches(Supplier<JsonObject> pages) {
    AtomicInteger searches = new AtomicInteger();
    cli.guard
        .proxy()
        .fault(
            Integer.MAX_VALUE,
            StatusIT::isLogSearch,
            request -> {
              if (!FakeVault.body(request).contains("nextToken")) {
                searches.incrementAndGet();
              }
              JsonObject page = searches.get() == 1 ? pages.get() : Json.of("events", List.of());
              return FakeVault.json(200, page.toString())
                  .newBuilder()
                  .headersDelay(100, TimeUnit.MILLISECONDS)
                  .build();
            });
  }

  @Test
  void unreadableLogIsOnlyANote() {
    try (StandInStack stack = new StandInStack(Map.of());
        GuardedCommands denied = commands(Policies.allBut("logs:FilterLogEvents"))) {
      stack.fire("ClusterTooOldAlarm");
      stack.fire("FailedEventsAlarm");

      assertThat(denied.run("check --cluster " + stack.name).assertExitCode(0).out())
          .contains("FailedEventsAlarm is firing. Do this.", "have this permission")
          .containsOnlyOnce("logs:FilterLogEvents")
          .doesNotContain("because the stack is new");
    }
  }

  @Test
  void printedCommandsRecreateADeletedLogGroup() throws Exception {
    try (StandInStack stack = new StandInStack(Map.of())) {
      stack.fire("ClusterTooOldAlarm");
      stack.deleteLogGroup();

      Matcher commands =
          Pattern.compile("run: (aws logs create.*)").matcher(cli.run("status").err());

      assertThat(commands.find()).isTrue();
      String group = stack.physicalId("Logs");
      assertThat(
              AwsCli.run(
                  commands.group(1)
                      + " && aws logs describe-log-groups --log-group-name-prefix "
                      + group))
          .contains("\"retentionInDays\": 90");
      assertThat(cli.run("status").err()).doesNotContain("log group was deleted");
    }
  }

  @Test
  void stacksWithOneClusterNameGetANoteButStayHealthy() {
    try (StandInStack first = healthy(Map.of());
        StandInStack other = healthy(Map.of());
        StandInStack second =
            new StandInStack(Map.of("ClusterName", first.name, "ExistingBucketName", first.name))) {
      Result status = cli.run("status");

      status.assertExitCode(0);
      assertThat(
              status.err().lines().filter(line -> line.contains("shares its CloudWatch metrics")))
          .hasSize(2)
          .allMatch(line -> line.contains(first.name) && line.contains(second.name))
          .noneMatch(line -> line.contains(other.name));
    }
  }

  private static boolean isLogSearch(RecordedRequest request) {
    return "Logs_20140328.FilterLogEvents".equals(request.getHeaders().get("X-Amz-Target"));
  }

  private static String errorLine(String error) {
    return Json.of("level", "ERROR", "error", error).toString();
  }

  private JsonObject loggedError(String column) {
    JsonObject status =
        Json.parseObject(cli.run("status --json").assertExitCode(1).out()).orElseThrow();
    return Json.objects(status, "clusters")
        .getFirst()
        .getAsJsonObject(column)
        .getAsJsonObject("error");
  }

  @Test
  void problemsOfTheAuditDontFailTheCheck() {
    try (StandInStack stack = healthy(Map.of())) {
      stack.addAudit(now.minus(HOUR), "first", "second");

      assertThat(cli.run("check --cluster " + stack.name).assertExitCode(0).out())
          .contains("2 problems");
    }
  }

  @Test
  void metricDoesNotReplaceTheAuditsRecord() {
    try (StandInStack stack = new StandInStack(Map.of())) {
      stack.addSnapshot(now);
      stack.addMetric("AuditProblems", Map.of(now.minus(HOUR), 0L));

      assertThat(cli.run("status").assertExitCode(1).out())
          .contains("No backup audit has finished yet");
    }
  }

  @Test
  void emptySnapshotIsNoBackup() {
    try (StandInStack stack = new StandInStack(Map.of())) {
      stack.addSnapshot(now.minus(Duration.ofHours(5)));
      String key = stack.addSnapshot(now);
      LocalAws.shared().putObject(stack.name, key, "");

      assertThat(cli.run("status").assertExitCode(1).out()).contains("overdue, 5 h ago");
    }
  }

  @Test
  void ownScheduleFailsOnlyWhenItsBackupsStop() {
    try (StandInStack stack = new StandInStack(Map.of("Schedule", "none"))) {
      String check = "check --cluster " + stack.name;
      stack.events.disableRule(request -> request.name(stack.physicalId("SnapshotFunctionBackup")));
      cli.later = Duration.ofHours(4);
      assertThat(cli.run(check).assertExitCode(0).out()).contains("your own", "Schedule is none");
      stack.addSnapshot(now);
      assertThat(cli.run(check).assertExitCode(1).out()).contains("overdue");
    }
  }

  @Test
  void lostPermissionIsNamedIfItIsTheNewestFailure() {
    try (StandInStack stack = new StandInStack(Map.of());
        GuardedCommands denied = commands(Policies.allBut("cloudwatch:GetMetricData"))) {
      stack.addFailedInvocation("SnapshotFunctionBackup", now.minus(Duration.ofHours(6)));
      stack.addSnapshot(now.minus(Duration.ofHours(5)));
      stack.addFailedInvocation("AuditFunctionAudit", now.minus(HOUR));
      assertThat(cli.run("status").assertExitCode(1).out())
          .contains("Check the schedule")
          .doesNotContain("manual");

      stack.addFailedInvocation("SnapshotFunctionBackup", now.minus(HOUR));
      stack.addSnapshot(now, Optional.of("manual"));
      String rule =
          stack
              .events
              .describeRule(request -> request.name(stack.physicalId("SnapshotFunctionBackup")))
              .arn();
      assertThat(cli.run("status").assertExitCode(1).out())
          .contains(
              "The newer snapshots are manual",
              "aws lambda add-permission --region eu-central-1 --function-name "
                  + StandInStack.FUNCTION,
              "--principal events.amazonaws.com --source-arn " + rule + "\n")
          .doesNotContain("Check the schedule", "need a 'time'");
      assertThat(denied.run("status").assertExitCode(1).out())
          .contains("overdue, 5 h ago", "Check the schedule");

      stack.addLog(StandInStack.FUNCTION, Instant.now(), List.of(errorLine("sealed")));
      assertThat(cli.run("status").assertExitCode(1).out())
          .contains("sealed")
          .doesNotContain("add-permission");
    }
  }

  @Test
  void ownScheduleWithoutATimeIsExplained() {
    try (StandInStack stack = new StandInStack(Map.of("Schedule", "none"))) {
      stack.addSnapshot(now.minus(Duration.ofHours(5)));
      stack.addFailedInvocation("SnapshotFunctionBackup", now.minus(HOUR));
      stack.addSnapshot(now, Optional.of("manual"));
      assertThat(cli.run("status").assertExitCode(1).out())
          .contains("overdue, 5 h ago", "The newer snapshots are manual", "need a 'time'")
          .doesNotContain("add-permission");
    }
  }

  @Test
  void copyIsReadFromS3IfTheAuditKnowsNothingOfIt() {
    try (StandInStack _ =
        healthy(Map.of("ReplicaBucketArn", "arn:aws:s3:::replica", "MaxAgeHours", "26"))) {
      assertThat(cli.run("status").assertExitCode(1).out()).contains("  waiting  ");
      cli.later = Duration.ofHours(7);
      cli.guard.reportReplication("COMPLETED");
      assertThat(cli.run("status").assertExitCode(0).out()).contains("  ok  ");
    }
  }

  @Test
  void statusNeedsExactlyThePagesPermissions() throws Exception {
    try (StandInStack stack =
        new StandInStack(
            Map.of("ReplicaBucketArn", "arn:aws:s3:::replica", "AlarmEmail", "a@example.com"))) {
      stack.addSnapshot(now.minus(Duration.ofMinutes(23)));
      stack.fire("FailedEventsAlarm");
      audit(stack);
      Policies policies = policyOfPage("docs/reference/iam.md", "`status`", stack);
      try (GuardedCommands reader = new GuardedCommands(policies)) {
        Result status = reader.run("status");
        assertThat(status.assertExitCode(1).out())
            .contains("The backup audit found a problem: bucket: ", "  ok  ")
            .doesNotContain("unknown");
        assertThat(status.err()).containsOnlyOnce("stay listed until");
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
    StorageSettings settings =
        StorageSettings.read(new Environment(variables, new InputProblems()));
    try (S3Client s3 = LocalAws.shared().s3At(cli.guard.proxy().address())) {
      new Audit(
              new SnapshotCatalog(new Bucket(s3, settings, now.plus(HOUR))),
              Optional.of("arn:aws:s3:::replica"),
              Log.to(new PrintStream(OutputStream.nullOutputStream()), InstantSource.system()),
              InstantSource.system())
          .run(/* storesRecord= */ true);
    }
  }

  static Policies policyOfPage(String page, String section, StandInStack stack) throws IOException {
    String policy = Page.read(page).section(section).blocks("json");
    return Policies.ofDocument(
        policy.replace("my-snapshots", stack.name).replace("production", stack.name));
  }

  @Test
  void oldRestoreTestIsHealthyWithoutRestoreTestDays() {
    try (StandInStack stack = healthy(Map.of())) {
      stack.addMetric("RestoreTestFailed", Map.of(now.minus(Duration.ofDays(3)), 0L));

      assertThat(cli.run("status").assertExitCode(0).out()).contains("passed, 3 days ago");
    }
  }

  @Test
  void restoreTestDaysDemandARecentTest() {
    try (StandInStack stack = healthy(Map.of("RestoreTestDays", "2"))) {
      assertThat(cli.run("status").assertExitCode(1).out())
          .contains("no restore test was recorded");

      stack.addMetric("RestoreTestFailed", Map.of(now.minus(Duration.ofDays(3)), 0L));
      assertThat(cli.run("status").assertExitCode(1).out())
          .contains("overdue, 3 days ago", "older than RestoreTestDays (2)");

      stack.addMetric("RestoreTestFailed", Map.of(now.minus(Duration.ofHours(47)), 0L));
      assertThat(cli.run("status").assertExitCode(0).out()).contains("passed, 47 h ago");
    }
  }
}
