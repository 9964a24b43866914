package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Meeting;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.manual.Page;

/** What status and check say about a healthy stack, and after one change of its rules or alarms. */
final class HealthyStackIT {
  private static final String SCHEDULE = "SnapshotFunctionBackup";

  @AutoClose private static final StandInStack STACK = StatusIT.healthy(Map.of());

  @AutoClose private final GuardedCommands cli = StatusIT.commands(Policies.allBut());
  private boolean changed;

  @AfterEach
  void repair() {
    if (changed) {
      STACK.repair();
    }
  }

  /** Returns the stack for a test that changes its rules or alarms. */
  private StandInStack toChange() {
    changed = true;
    return STACK;
  }

  private String check(int exitCode) {
    return cli.run("check --cluster " + STACK.name).assertExitCode(exitCode).out();
  }

  @Test
  void statusIsTheReadmesOneLine() throws IOException {
    String example =
        Page.read("README.md")
            .section("Deploy")
            .blocks("text")
            .replaceFirst("(?s).*(?=CLUSTER)", "")
            .replace("production", STACK.name)
            .replace("X.Y.Z", "not reported yet");

    String table = cli.run("status").assertExitCode(0).out();

    assertThat(table).hasLineCount(2);
    assertThat(table.replaceFirst("[23]\\d min ago", "23 min ago"))
        .isEqualToNormalizingWhitespace(example);
  }

  @Test
  void checkDescribesTheResourcesOnceAndReusesConnections() {
    check(0);

    List<RecordedRequest> requests = cli.guard.proxy().requests();
    assertThat(requests)
        .filteredOn(request -> FakeVault.body(request).contains("=DescribeStackResources"))
        .hasSize(1);
    assertThat(requests)
        .filteredOn(request -> request.getExchangeIndex() == 0)
        .as("the first request of each connection")
        .hasSizeLessThan(requests.size() / 2);
  }

  @Test
  void statusReadsTheScheduleAndEachAlarmAtTheSameTime() {
    Meeting meeting = new Meeting(3);
    FaultProxy proxy = cli.guard.proxy();
    LoopbackServer.Handler attend =
        request -> {
          meeting.attend();
          return proxy.forward(request);
        };
    proxy.fault(1, request -> request.getHeaders().toString().contains("DescribeRule"), attend);
    proxy.fault(2, request -> request.getTarget().endsWith("DescribeAlarmHistory"), attend);

    cli.run("status").assertExitCode(0);

    assertThat(meeting.tookPlace()).isTrue();
  }

  @Test
  void statusAsJsonHasNoProblems() {
    JsonObject json =
        Json.parseObject(cli.run("status --json").assertExitCode(0).out()).orElseThrow();

    assertThat(Json.objects(json, "clusters").getFirst().toString())
        .contains(
            "\"healthy\":true", "\"lastAudit\":{\"state\":\"passed\",\"time\":", "\"problems\":[]");
  }

  @Test
  void checkAsJsonHasPassed() {
    String json = cli.run("check --json --cluster " + STACK.name).assertExitCode(0).out();

    assertThat(Json.parseObject(json).orElseThrow().toString())
        .startsWith("{\"passed\":true,\"checks\":[{\"check\":")
        .contains("\"healthy\":true");
  }

  @Test
  void failedRollbackIsANoteWithTheWayOut() {
    cli.showStackState("UPDATE_ROLLBACK_FAILED");
    String command =
        "aws cloudformation continue-update-rollback --region eu-central-1 --stack-name "
            + STACK.name;
    assertThat(check(0)).contains(command).doesNotContain("No problems found");
    Result status = cli.run("status");
    assertThat(status.exitCode()).isZero();
    assertThat(status.err()).contains(command).doesNotContain("clocks differ");
  }

  @Test
  void wrongClockOnlyCausesOneWarning() {
    cli.later = Duration.ofMinutes(-10);
    Result status = cli.run("status --json");
    assertThat(Json.parseObject(status.assertExitCode(0).out())).isPresent();
    assertThat(status.err()).containsOnlyOnce("The clocks differ");
  }

  @Test
  void functionsNoteKeepsTheExitCode() {
    try (GuardedCommands user = new GuardedCommands(Policies.allBut())) {
      user.answerInvocations(
          FakeVault.json(
              200,
              "{\"passed\": true, \"checks\": [{\"check\": \"crypto\", \"result\": \"note\"}]}"));
      assertThat(user.run("check --cluster " + STACK.name).assertExitCode(0).out())
          .containsPattern("note +crypto");
    }
  }

  @Test
  void checkSaysThatAllIsWell() {
    assertThat(check(0)).contains("No problems found.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3:ListBucket", "events:DescribeRule", "events:ListTargetsByRule"})
  void checkFailsIfItCantReadWhatBackupsDependOn(String action) {
    try (GuardedCommands limited = StatusIT.commands(Policies.allBut(action))) {
      assertThat(limited.run("status").assertExitCode(1).out()).contains("  unknown", action);
      assertThat(limited.run("check --cluster " + STACK.name).assertExitCode(1).out())
          .containsPattern("warning +.*" + action);
    }
  }

  @Test
  void unreadableRestoreTestIsOnlyANote() {
    String action = "cloudwatch:GetMetricData";
    try (GuardedCommands limited = StatusIT.commands(Policies.allBut(action))) {
      assertThat(limited.run("status").assertExitCode(1).out()).contains("  unknown", action);
      assertThat(limited.run("check --cluster " + STACK.name).assertExitCode(0).out())
          .containsPattern("note: .*" + action)
          .doesNotContain("No problems found");
    }
  }

  @Test
  void checkFailsIfTheAlarmsCantBeFound() {
    String action = "cloudformation:DescribeStackResources";
    try (GuardedCommands limited = StatusIT.commands(Policies.allBut(action))) {
      assertThat(limited.run("status").assertExitCode(1).out()).contains("  unknown", action);
      assertThat(limited.run("check --cluster " + STACK.name).assertExitCode(1).out())
          .containsPattern("warning +alarms .*" + action);
    }
  }

  @Test
  void checkFailsIfNothingHasRunForHours() {
    cli.later = Duration.ofHours(18);

    assertThat(check(1))
        .contains(
            "failed: The last backup is older than MaxAgeHours (3)",
            "note: No backup audit has finished for 26 hours");
  }

  @Test
  void firingAlarmFailsTheCheck() {
    toChange().fire("FailedEventsAlarm");

    assertThat(check(1)).contains("failed: FailedEventsAlarm is firing. Do this.");
  }

  @Test
  void alarmWithDisabledActionsFailsTheCheck() {
    toChange()
        .cloudWatch
        .disableAlarmActions(request -> request.alarmNames(STACK.physicalId("ClusterTooOldAlarm")));

    assertThat(check(1)).containsPattern("failed +alarms +TooOldAlarm sends no alerts");
  }

  @Test
  void deletedAlarmFailsTheCheck() {
    toChange()
        .cloudWatch
        .deleteAlarms(request -> request.alarmNames(STACK.physicalId("FailedEventsAlarm")));

    assertThat(check(1)).containsOnlyOnce("FailedEventsAlarm was deleted");
  }

  @Test
  void checkFailsIfAllAlarmsAreDeleted() {
    toChange()
        .cloudWatch
        .deleteAlarms(request ->
            request.alarmNames(
                STACK.physicalId("ClusterTooOldAlarm"), STACK.physicalId("FailedEventsAlarm")));

    assertThat(check(1)).contains("TooOldAlarm was deleted", "FailedEventsAlarm was deleted");
  }

  @Test
  void checkFailsIfTheTemplateHasNoAlarms() {
    try (GuardedCommands user = new GuardedCommands(Policies.allBut())) {
      user.answerInvocations(FakeVault.json(200, StatusIT.PASSED));
      user.hideAlarms();

      assertThat(user.run("check --cluster " + STACK.name).assertExitCode(1).out())
          .contains("The stack has no alarms");
    }
  }

  @Test
  void alarmWithoutAnActionIsUnhealthyAndFailsTheCheck() {
    toChange().putAlarm("ClusterTooOldAlarm", List.of());

    assertThat(cli.run("status").assertExitCode(1).out()).contains("TooOldAlarm has no action");
    assertThat(check(1)).contains("TooOldAlarm has no action");
  }

  @Test
  void auditThatIsSwitchedOffIsUnhealthy() {
    toChange().events.disableRule(request -> request.name(STACK.physicalId("AuditFunctionAudit")));

    assertThat(cli.run("status").assertExitCode(1).out())
        .contains("The audit's schedule is disabled");
  }

  @Test
  void changedScheduleFailsTheCheck() {
    toChange().putRule(SCHEDULE, "rate(7 days)");

    assertThat(check(1)).contains("failed: The schedule was changed to rate(7 days)");
  }

  @Test
  void changedScheduleWithoutAKnownIntervalIsANote() {
    assertThat(cli.run("status").err()).doesNotContain("schedule");
    toChange().putRule(SCHEDULE, "cron(0 4 1 1 ? 2099)");

    Result status = cli.run("status");

    assertThat(status.exitCode()).isZero();
    assertThat(status.err())
        .contains("cron(0 4 1 1 ? 2099), which differs from the stack's Schedule, rate(1 hour)");
  }

  @Test
  void scheduleWithoutATargetFailsTheCheck() {
    removeTarget();

    assertThat(check(1)).contains("failed: The schedule has no target");
  }

  @Test
  void deletedScheduleFailsTheCheck() {
    removeTarget();
    STACK.events.deleteRule(request -> request.name(STACK.physicalId(SCHEDULE)));

    assertThat(check(1)).contains("failed: The schedule was deleted");
  }

  private void removeTarget() {
    toChange()
        .events
        .removeTargets(request -> request.rule(STACK.physicalId(SCHEDULE)).ids("function"));
  }
}
