package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sns.SnsClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.servers.aws.LocalAws;

/** What status and check say if a healthy cluster's alarms wouldn't reach anybody. */
final class AlarmDeliveryIT {
  private static final String EMAIL = "ops@example.com";
  private static final String MUTE_RULE =
      "arn:aws:cloudwatch:eu-central-1:123456789012:alarm-mute-rule:quiet";

  @AutoClose
  private static final StandInStack STACK = StatusIT.healthy(Map.of("AlarmEmail", EMAIL));

  @AutoClose private static final SnsClient SNS = LocalAws.shared().client(SnsClient.builder());

  @AutoClose private final GuardedCommands cli = StatusIT.commands(Policies.allBut());
  private String subscription = "";

  @BeforeEach
  void subscribe() {
    subscription =
        SNS.subscribe(request ->
                request
                    .topicArn(STACK.topic)
                    .protocol("email")
                    .endpoint(EMAIL)
                    .returnSubscriptionArn(true))
            .subscriptionArn();
  }

  /** LocalStack calls each confirmation authenticated. */
  private static void confirm(GuardedCommands commands, boolean authenticated) {
    String attributes =
        """
        <GetSubscriptionAttributesResponse><GetSubscriptionAttributesResult><Attributes>
        <entry><key>PendingConfirmation</key><value>false</value></entry>
        <entry><key>ConfirmationWasAuthenticated</key><value>%s</value></entry>
        </Attributes></GetSubscriptionAttributesResult></GetSubscriptionAttributesResponse>
        """
            .formatted(authenticated);
    commands
        .guard
        .proxy()
        .fault(
            Integer.MAX_VALUE,
            request -> FakeVault.body(request).contains("Action=GetSubscriptionAttributes"),
            _ -> LoopbackServer.text(200, attributes));
  }

  private void answerForTooOldAlarm(String operation, MockResponse answer) {
    answerForAlarm(STACK.physicalId("ClusterTooOldAlarm"), operation, answer);
  }

  private void answerForAlarm(String alarm, String operation, MockResponse answer) {
    cli.guard
        .proxy()
        .fault(
            Integer.MAX_VALUE,
            request ->
                request.getTarget().endsWith(operation) && FakeVault.body(request).contains(alarm),
            _ -> answer);
  }

  private static MockResponse muteRules() {
    return CloudWatchAnswer.of(
        Map.of("AlarmMuteRuleSummaries", List.of(Map.of("AlarmMuteRuleArn", MUTE_RULE))));
  }

  private String run(String command, int exitCode) {
    return cli.run(command + " --cluster " + STACK.name).assertExitCode(exitCode).out();
  }

  @Test
  void subscriptionThatAClickCanEndIsANote() {
    confirm(cli, false);
    assertThat(run("check", 0))
        .containsPattern("note +unsubscribe link .*Protect the subscription")
        .doesNotContain("No problems found");
    run("status", 0);
  }

  @Test
  void endedSubscriptionIsUnhealthy() {
    SNS.unsubscribe(request -> request.subscriptionArn(subscription));
    assertThat(run("status", 1))
        .contains("  alerts undeliverable", EMAIL + " doesn't receive alerts", "sns subscribe");
    assertThat(run("check", 1)).containsOnlyOnce(EMAIL + " doesn't receive alerts");
  }

  @Test
  void topicWithoutAnySubscriberIsUnhealthy() {
    try (StandInStack withoutEmail = StatusIT.healthy(Map.of())) {
      SNS.listSubscriptionsByTopic(request -> request.topicArn(withoutEmail.topic))
          .subscriptions()
          .forEach(each -> SNS.unsubscribe(it -> it.subscriptionArn(each.subscriptionArn())));
      for (String command : List.of("status", "check")) {
        assertThat(cli.run(command + " --cluster " + withoutEmail.name).assertExitCode(1).out())
            .containsOnlyOnce("No one receives alerts");
      }
    }
  }

  /** LocalStack's history has no actions. */
  @Test
  void alarmThatTheTopicRefusedFailsTheCheck() {
    confirm(cli, true);
    Map<String, Object> refused =
        Map.of(
            "AlarmName",
            "TooOld",
            "Timestamp",
            Instant.parse("2026-12-01T10:00:00Z"),
            "HistorySummary",
            "Failed to execute action " + STACK.topic,
            "HistoryData",
            "{\"actionState\": \"Failed\", \"error\": \"not authorized\"}");
    answerForTooOldAlarm(
        "DescribeAlarmHistory", CloudWatchAnswer.of(Map.of("AlarmHistoryItems", List.of(refused))));
    String message =
        "couldn't send the notification for the alarm TooOld at 2026-12-01T10:00:00Z: 'not authorized'";
    assertThat(run("check", 1)).containsOnlyOnce(message);
    assertThat(run("status", 1)).contains(message);
  }

  /** LocalStack has no mute rules. */
  @Test
  void muteRuleIsUnhealthyAndFailsTheCheck() {
    confirm(cli, true);
    answerForTooOldAlarm("ListAlarmMuteRules", muteRules());
    String message = MUTE_RULE + " suppresses alerts from TooOldAlarm.";
    assertThat(run("status", 1)).contains(message);
    assertThat(run("check", 1)).containsOnlyOnce(message);
  }

  @Test
  void silencingAuditProblemsAlarmMattersOnlyIfItWasGivenAnAction() {
    try (StandInStack stack = StandInStack.withAlarm("AuditProblemsAlarm")) {
      String alarm = stack.physicalId("AuditProblemsAlarm");
      String check = "check --cluster " + stack.name;
      answerForAlarm(alarm, "ListAlarmMuteRules", muteRules());
      stack.cloudWatch.disableAlarmActions(request -> request.alarmNames(alarm));
      assertThat(cli.run(check).assertExitCode(1).out())
          .contains("AuditProblemsAlarm sends no alerts", "suppresses alerts from AuditProblems");

      stack.putAlarm("AuditProblemsAlarm", List.of());
      stack.cloudWatch.disableAlarmActions(request -> request.alarmNames(alarm));
      assertThat(cli.run(check).assertExitCode(0).out()).doesNotContain("AuditProblemsAlarm");
    }
  }

  @Test
  void muteRulesThatAreNotFoundAreNone() {
    answerForTooOldAlarm(
        "ListAlarmMuteRules", CloudWatchAnswer.error(404, "ResourceNotFoundException"));
    assertThat(run("status", 0)).doesNotContain("ListAlarmMuteRules", "  unknown");
  }

  @Test
  void outageIsUnknown() {
    answerForTooOldAlarm("DescribeAlarmHistory", new MockResponse.Builder().code(503).build());
    assertThat(run("status", 1)).contains("  unknown", "cloudwatch:DescribeAlarmHistory");
  }

  @Test
  void endpointWithoutMuteRulesIsHealthy() {
    answerForTooOldAlarm(
        "ListAlarmMuteRules", CloudWatchAnswer.error(400, "UnknownOperationException"));
    assertThat(run("status", 0)).doesNotContain("ListAlarmMuteRules", "  unknown");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cloudwatch:DescribeAlarms",
        "cloudwatch:ListAlarmMuteRules",
        "cloudwatch:DescribeAlarmHistory",
        "sns:ListSubscriptionsByTopic"
      })
  void deniedLookupIsUnknownAndFailsTheCheck(String action) {
    try (GuardedCommands limited = StatusIT.commands(Policies.allBut(action))) {
      confirm(limited, true);
      assertThat(limited.run("status --cluster " + STACK.name).assertExitCode(1).out())
          .contains("  unknown", action);
      assertThat(limited.run("check --cluster " + STACK.name).assertExitCode(1).out())
          .containsOnlyOnce(action)
          .containsPattern("warning +.*" + action);
    }
  }

  @Test
  void unreadableTopicFailsOnlyTheCheck() {
    try (GuardedCommands limited = StatusIT.commands(Policies.allBut("sns:GetTopicAttributes"))) {
      confirm(limited, true);
      assertThat(limited.run("check --cluster " + STACK.name).assertExitCode(1).out())
          .containsPattern("warning +alarm topic .*sns:GetTopicAttributes");
      limited.run("status --cluster " + STACK.name).assertExitCode(0);
    }
  }

  @Test
  void checkNeedsOnlyThePagesPermissions() throws IOException {
    Policies added = StatusIT.policyOfPage("docs/reference/iam.md", "`check`", STACK);
    List<JsonObject> statements = new ArrayList<>(added.identity());
    statements.addAll(StatusIT.policyOfPage("docs/reference/iam.md", "`status`", STACK).identity());
    try (GuardedCommands user = StatusIT.commands(new Policies(statements, List.of()))) {
      confirm(user, true);
      assertThat(user.run("check --cluster " + STACK.name).assertExitCode(0).out())
          .contains("No problems found.");
      assertThat(user.guard.refused()).isEmpty();
      assertThat(user.guard.used()).containsAll(added.allowedActions());
    }
  }
}
