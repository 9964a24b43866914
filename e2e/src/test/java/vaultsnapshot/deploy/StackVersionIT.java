package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.aws.LocalAws;

/** What status and check say about a stack's version. {@link DeployIT} has real functions. */
final class StackVersionIT {
  private static final String UPGRADE = "To upgrade the stack";

  @AutoClose private static final StandInStack FIRST_VERSION = healthyFirstVersion();

  @AutoClose private final GuardedCommands cli = StatusIT.commands(Policies.allBut());

  @Test
  void firstVersionGetsANoteAndStaysHealthy() {
    Result status = cli.run("status --cluster " + FIRST_VERSION.name);

    assertThat(status.assertExitCode(0).out()).containsPattern("VERSION\n.* 0\\.1\\.0\n");
    assertThat(status.err()).contains("the CLI has version " + Version.NUMBER, UPGRADE);
    assertThat(cli.run("status --json --cluster " + FIRST_VERSION.name).assertExitCode(0).out())
        .contains("\"version\": \"0.1.0\"");
    assertThat(cli.run("check --cluster " + FIRST_VERSION.name).assertExitCode(0).out())
        .contains(UPGRADE)
        .doesNotContain("early");
  }

  @Test
  void checkNamesTheSectionForEarlyLifecycleRules() throws IOException {
    LifecycleRule monthly =
        LifecycleRule.builder()
            .id("monthly")
            .status(ExpirationStatus.ENABLED)
            .filter(filter -> filter.tag(tag -> tag.key("retention").value("monthly")))
            .expiration(expiration -> expiration.days(400))
            .build();
    LocalAws.shared()
        .s3()
        .putBucketLifecycleConfiguration(request ->
            request
                .bucket(FIRST_VERSION.name)
                .lifecycleConfiguration(rules -> rules.rules(monthly)));

    try {
      assertThat(cli.run("check --cluster " + FIRST_VERSION.name).assertExitCode(0).out())
          .contains(
              "how snapshots expire, so read \"Early lifecycle rules\" in docs/operate/upgrade-steps.md");
    } finally {
      LocalAws.shared().s3().deleteBucketLifecycle(request -> request.bucket(FIRST_VERSION.name));
    }
    assertThat(Page.read("docs/operate/upgrade-steps.md").text())
        .contains("## Early lifecycle rules\n");
  }

  @Test
  void unreadableLifecycleRulesAreOnlyANote() {
    try (GuardedCommands limited =
        StatusIT.commands(Policies.allBut("s3:GetLifecycleConfiguration"))) {
      assertThat(limited.run("check --cluster " + FIRST_VERSION.name).assertExitCode(0).out())
          .containsPattern("note .*Couldn't check for legacy lifecycle rules");
    }
  }

  @Test
  void statusBelievesOnlyAnAuditAfterTheLastDeployment() {
    try (StandInStack stack = StatusIT.healthy(Map.of())) {
      String status = "status --cluster " + stack.name;
      addAudit(stack, Instant.now().minus(Duration.ofHours(1)), "0.1.5");
      assertThat(cli.run(status).assertExitCode(0).out()).contains("not reported yet");

      addAudit(stack, Instant.now(), "0.1.7");
      assertThat(cli.run(status).assertExitCode(0).out()).contains("0.1.7");
    }
  }

  @Test
  void checkAsksTheFunction() {
    try (StandInStack stack = StatusIT.healthy(Map.of());
        GuardedCommands commands = new GuardedCommands(Policies.allBut())) {
      JsonObject passed = Json.of("check", "login", "result", "passed");
      JsonObject answer =
          Json.of("passed", true, "toolVersion", Version.NUMBER, "checks", List.of(passed));
      commands.answerInvocations(FakeVault.json(200, answer.toString()));

      assertThat(commands.run("check --cluster " + stack.name).assertExitCode(0).out())
          .contains(Version.NUMBER, "No problems found.");
      assertThat(commands.run("check --json --cluster " + stack.name).assertExitCode(0).out())
          .contains("\"version\": \"" + Version.NUMBER);
    }
  }

  private static StandInStack healthyFirstVersion() {
    StandInStack stack = StandInStack.ofFirstVersion();
    stack.addSnapshot(Instant.now().minus(Duration.ofMinutes(5)));
    stack.addMetric("AuditProblems", Map.of(Instant.now().minus(Duration.ofHours(1)), 0L));
    return stack;
  }

  private static void addAudit(StandInStack stack, Instant time, String version) {
    String key = "%s/audit/%s-000.json".formatted(stack.name, SnapshotName.formatTime(time));
    String record = Json.of("finishedAt", time.toString(), "toolVersion", version).toString();
    LocalAws.shared().putObject(stack.name, key, record);
  }
}
