package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.iam.GuardedAws;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.shell.Shell;

/** The deployed stack backs up on schedule, needs all of its permissions, and alerts. */
final class DeployIT {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** Lambda itself uses these permissions of the function's role. */
  private static final Set<String> USED_BY_LAMBDA =
      Set.of(
          "logs:CreateLogStream",
          "logs:PutLogEvents",
          "sqs:SendMessage",
          "ec2:CreateNetworkInterface",
          "ec2:DescribeNetworkInterfaces",
          "ec2:DescribeSubnets",
          "ec2:DeleteNetworkInterface",
          "ec2:AssignPrivateIpAddresses",
          "ec2:UnassignPrivateIpAddresses");

  /** The function needs this one only if the bucket's policy demands an encryption header. */
  private static final String USED_ON_DEMAND = "s3:GetEncryptionConfiguration";

  private static final Map<String, GuardedAws> GUARDS = new HashMap<>();

  private static DeployedStack stack;
  private static FirstRun firstRun;

  /** The screens of the README's last steps, and of status. Only a new stack shows them. */
  private record FirstRun(
      String checkBeforeTheMail,
      String checkAfterTheMail,
      String backup,
      String checkAfterTheBackup,
      String status) {}

  @BeforeAll
  static void deploy() throws Exception {
    List<String> readme = Page.read("README.md").section("Deploy").commands().lines().toList();
    assertThat(readme).hasSize(8);
    stack = new DeployedStack(String.join("\n", readme.subList(0, 6)));
    for (String name : List.of("Snapshot", "Audit")) {
      GuardedAws guard =
          new GuardedAws(
              stack.aws(),
              Policies.of(stack.resolvedTemplate(), name + "Role"),
              stack.resolvedTemplate().arn("Key"));
      guard.backdateListings();
      GUARDS.put(name, guard);
      stack.host().connect(stack.physicalId(name + "Function"), guard::connect);
    }
    firstRun = finishTheReadme(readme.get(6), readme.getLast());
  }

  private static FirstRun finishTheReadme(String check, String backup) throws Exception {
    String beforeTheMail = run(check);
    stack.confirmMail();
    return new FirstRun(
        beforeTheMail, run(check), run(backup), run(check), run("./vault-snapshot status"));
  }

  @AfterAll
  static void stop() {
    GUARDS.values().forEach(GuardedAws::close);
    stack.close();
  }

  /** Returns the screen, which ends with the exit code. */
  private static String run(String command) throws Exception {
    return stack.type(command + " && echo exit 0 || echo exit $?");
  }

  @Test
  void checkFailsUntilTheMailIsConfirmed() {
    assertThat(firstRun.checkBeforeTheMail())
        .containsPattern("minutes.\\s+failed +alerts +you@example.com won't receive alerts")
        .contains("exit 1");
  }

  @Test
  void checkSaysThatTheFirstAuditIsMissing() {
    assertThat(firstRun.checkAfterTheMail())
        .contains(
            "has confirmed its subscription", "note: No backup audit has finished yet", "exit 0")
        .doesNotContain("No problems found.");
  }

  @Test
  void readmeEndsWithAHealthyCluster() {
    assertThat(firstRun.backup()).contains("-by-hand.snap", "The backup audit passed.", "exit 0");
    assertThat(firstRun.checkAfterTheBackup()).contains("No problems found.", "exit 0");
    assertThat(firstRun.checkAfterTheBackup().lines()).hasSizeLessThan(16);
    assertThat(firstRun.status())
        .containsPattern(
            "production +\\d+ min ago +every minute +passed, \\d+ min ago +- +never +none")
        .contains("exit 0");
  }

  @Test
  void auditLogsItsMetrics() {
    // LocalStack ignores the template's log group.
    String log =
        "logs filter-log-events --log-group-name /aws/lambda/" + stack.physicalId("AuditFunction");
    Waiting.until(
        "the audit's metrics",
        Duration.ofSeconds(30),
        () -> Stream.of("NewAuditProblems", "NewestAgeSeconds").allMatch(stack.aws(log)::contains));
  }

  @Test
  void backupWithALabelIsListed() throws Exception {
    String byHand = Page.read("docs/operate/backup.md").command("./vault-snapshot backup");

    assertThat(run(byHand + "\n./vault-snapshot list"))
        .containsPattern("verified .*-before-upgrade.snap");
  }

  @Test
  void variablesThatCheckPrintsWorkInAnotherFolder() throws Exception {
    String export =
        firstRun
            .checkAfterTheBackup()
            .lines()
            .filter(line -> line.startsWith("  export"))
            .findFirst()
            .orElseThrow();

    assertThat(run(export + "\ncd events\n../vault-snapshot list")).contains("-by-hand.snap");
  }

  @Test
  void checkNamesTheRegionOfAMissingStack() throws Exception {
    assertThat(run("./vault-snapshot check --stack-name missing"))
        .contains("doesn't exist in eu-central-1", "exit 2");
  }

  @Test
  void documentedRestoreTestIsRecordedAndPrintsNoSecret() throws Exception {
    String job =
        Page.read("docs/operate/restore-test.md").blocks("crontab").lines().toList().getLast();
    stack.writeSecret("canary", "the-canary-value");
    stack.invoke("SnapshotFunction", "{}");
    String command =
        stack.withUnsealKeys(job.replaceFirst(".* vault-snapshot", "./vault-snapshot"));
    assertThat(run(command))
        .contains("passed. The result was recorded in CloudWatch.", "exit 0")
        .doesNotContain("the-canary-value");
    assertThat(run("./vault-snapshot status"))
        .containsPattern("production .* +- +passed, \\d+ min ago .* " + Version.NUMBER);
    stack.type("vault kv delete secret/canary");
    stack.invoke("SnapshotFunction", "{\"detail\":{\"label\":\"deleted\"}}");
    assertThat(run(command)).contains("failed. The result was recorded in CloudWatch.", "exit 2");
  }

  @Test
  void scheduleStoresSnapshots() {
    Waiting.until(
        "a scheduled snapshot with its receipt",
        LIMIT,
        () -> keys().stream().anyMatch(key -> key.matches("production/[0-9]{8}T[0-9]{6}Z\\.json")));
  }

  @Test
  void functionsNeedExactlyTheTemplatesPermissions() {
    JsonObject check = stack.invoke("SnapshotFunction", "{\"detail\": {\"action\": \"check\"}}");
    assertThat(check.get("passed").getAsBoolean()).as(check.toString()).isTrue();
    assertThat(check.get("toolVersion").getAsString()).isEqualTo(Version.NUMBER);
    checkThatOldSnapshotsAreTagged();
    stack.invoke("AuditFunction", "{\"detail\": {\"action\": \"age\"}}");
    stack.invoke("AuditFunction", "{\"detail\": {\"action\": \"audit\"}}");

    List<String> refused = new ArrayList<>();
    Set<String> used = new TreeSet<>(USED_BY_LAMBDA);
    used.add(USED_ON_DEMAND);
    Set<String> allowed = new TreeSet<>();
    GUARDS.forEach((name, guard) -> {
      refused.addAll(guard.refused());
      used.addAll(guard.used());
      allowed.addAll(Policies.of(stack.resolvedTemplate(), name + "Role").allowedActions());
    });
    assertThat(refused).isEmpty();
    assertThat(used).isEqualTo(allowed);
  }

  @Test
  void functionIsInTheSubnetsOfTheReadme() {
    assertThat(
            stack.aws(
                "lambda get-function-configuration --query VpcConfig --function-name "
                    + stack.physicalId("SnapshotFunction")))
        .contains("subnet-", "sg-");
  }

  @Test
  void variablesForLocalRunsAreAbsent() {
    assertThat(
            stack.aws(
                "lambda get-function-configuration --query Environment --function-name "
                    + stack.physicalId("SnapshotFunction")))
        .contains("VAULT_ADDR")
        .doesNotContain("AWS_ENDPOINT_URL", "S3_PATH_STYLE");
  }

  @Test
  void samFindsTheStackWithoutItsName() throws Exception {
    Page page = Page.read("docs/setup/sam.md");
    assertThat(stack.sam(page.command("sam remote invoke"))).contains("\"checked\"");
    // The command fails if it doesn't find the stack.
    stack.sam(page.command("sam logs"));
  }

  @Test
  void alarmReachesTheMailTopic() {
    String topic = stack.physicalId("AlarmTopic");
    assertThat(stack.aws("sns list-subscriptions-by-topic --topic-arn " + topic))
        .contains("\"Protocol\": \"email\"", "\"Endpoint\": \"you@example.com\"");
    String queue =
        stack.aws("sqs create-queue --queue-name mail --query QueueUrl").replace("\"", "");
    stack.aws(
        "sns subscribe --protocol sqs --topic-arn %s --notification-endpoint %s"
            .formatted(topic, topic.replaceFirst(":sns:(.*):.*", ":sqs:$1:mail")));
    stack.aws(
        "cloudwatch set-alarm-state --state-value ALARM --state-reason test --alarm-name "
            + stack.physicalId("ClusterTooOldAlarm"));
    assertThat(stack.aws("sqs receive-message --wait-time-seconds 20 --queue-url " + queue))
        .contains("The newest scheduled snapshot of production is older than 3 hours");
  }

  /** The second shell installs again what the first one has uninstalled. */
  @Test
  @Tag("vault")
  void documentedCommandsWork(@TempDir Path folder) throws Exception {
    Page manual = Page.read("docs/setup/manual-setup.md");
    String commands =
        String.join(
            "",
            Shell.awsCli(stack.aws()),
            "vault() { '%s' \"$@\"; }\n".formatted(InstalledTools.openBao()),
            // The other tests need the stack's secret.
            "STACK=another\n",
            manual.section("1.").commands(),
            manual.section("2.").commands(),
            Page.read("docs/setup/login.md")
                .section("Store a new secret ID")
                .commands()
                .replace("STACK=vault-snapshot", "STACK=another"),
            Page.read("docs/setup/login.md").section("Retire the old secret ID").commands(),
            // The new secret ID works, and the secret still has its CA.
            "aws secretsmanager get-secret-value --secret-id another --query SecretString --output text | jq 'select(.ca_cert) | {role_id, secret_id}' | vault write auth/approle/login -\n",
            Page.read("docs/operate/uninstall.md").section("3.").commandBlocks().getLast(),
            "vault auth disable approle\n",
            Page.read("docs/operate/backup.md").section("With the AWS CLI").commands(),
            Page.read("docs/operate/alarms.md").section("Start an audit now").commands(),
            "jq . answer.json audit.json\n");
    Files.createSymbolicLink(folder.resolve("events"), Repository.file("events"));
    try (LocalCluster cluster = LocalCluster.start(1)) {
      cluster.ca().writePem(folder.resolve("vault-ca.pem"));
      Map<String, String> environment = new HashMap<>(stack.aws().environment());
      environment.put("VAULT_ADDR", cluster.vaultAddress());
      environment.put("VAULT_CACERT", "vault-ca.pem");
      environment.put("VAULT_TOKEN", cluster.keys().rootToken());
      for (Shell shell : Shell.values()) {
        assertThat(shell.type(commands, folder, environment))
            .contains("-before-upgrade.snap", "\"audited\"")
            .doesNotContain("FunctionError");
      }
    }
  }

  @Test
  void backupsResumeInAnotherRegion() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      LostRegion page = new LostRegion(stack, cluster);
      page.restoreFromReplica();
      new BaoSetup(cluster.admin())
          .kv("after")
          .write("outage", Map.of("value", "only-in-the-new-cluster"));

      assertThat(page.setUp())
          .contains("VaultAddr=" + cluster.vaultAddress())
          .containsPattern("skip .*RetentionDays")
          .doesNotContain("--config-env NEW");
      page.editSamConfig();
      assertThat(page.deployAndBackUp()).contains("stored s3://vault-snapshot-recovery-");

      assertThat(page.functionVariables())
          .contains(LostRegion.RETENTION, ":secretsmanager:eu-west-1:")
          .doesNotContain("eu-central-1");
      assertThat(page.readFromNewestBackup("after/outage")).contains("only-in-the-new-cluster");
    }
  }

  private static List<String> keys() {
    return stack.aws().listObjectKeys(stack.physicalId("Bucket"));
  }

  private static void checkThatOldSnapshotsAreTagged() {
    String bucket = stack.physicalId("Bucket");
    String key = stack.invoke("SnapshotFunction", "{}").get("key").getAsString();
    List<String> old =
        IntStream.range(0, 4).mapToObj("production/20200101T0%d0000Z.snap"::formatted).toList();
    S3Client s3 = stack.aws().s3();
    for (String copy : old) {
      s3.copyObject(request ->
          request
              .sourceBucket(bucket)
              .sourceKey(key)
              .destinationBucket(bucket)
              .destinationKey(copy));
    }

    stack.invoke("SnapshotFunction", "{}");

    assertThat(List.of(old.getFirst(), old.getLast()))
        .as("the last one before the pause stays")
        .map(copy ->
            s3.getObjectTagging(request -> request.bucket(bucket).key(copy)).tagSet().toString())
        .containsExactly("[Tag(Key=retention, Value=hourly)]", "[]");
  }

  /** These tests break the stack. JUnit runs a nested class after the tests around it. */
  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  final class TwoBrokenStacks {
    private Map<String, String> staging;
    private String backupOfStaging;
    private String damaged;

    @BeforeAll
    void deployStagingAndBreakBoth() throws Exception {
      String topic =
          stack.aws(
              "sns create-topic --name encrypted --attributes KmsMasterKeyId=alias/aws/sns --output text");
      staging =
          stack.deploySecondCluster(
              "'Schedule=\"rate(1 day)\"', 'AlarmTopicArn=%s', 'EncryptionKey=sse-s3', 'ReplicaBucketArn=arn:aws:s3:::replica', 'RestoreTestDays=2',"
                  .formatted(topic));
      backupOfStaging = backUpStagingWithAStuckReplica();
      stack.editSamConfig("'Schedule=\"rate(1 minute)\"',", "");
      damaged = breakProduction();
    }

    @Test
    void restoreTestDaysSetTheAlarm() {
      assertThat(
              stack.aws(
                  "cloudwatch describe-alarms --alarm-names "
                      + staging.get("RestoreTestMissingAlarm")))
          .contains("\"EvaluationPeriods\": 48");
    }

    @Test
    void backupOfTheSecondClusterNamesWhatItsAuditFound() {
      assertThat(backupOfStaging)
          .contains(
              "stored s3://" + staging.get("Bucket") + "/staging/",
              "The backup audit found a problem: replica: ");
    }

    @Test
    void statusNamesTheProblemsOfBoth() throws Exception {
      assertThat(run("./vault-snapshot status"))
          .containsPattern("production .* disabled .* problems?, .*FailedEventsAlarm")
          .containsPattern("staging +overdue, 7 h ago +every day .* stuck ")
          .contains(problemsOfProduction())
          .contains(problemsOfStaging())
          .contains(stack.physicalId("AuditFunction") + " audit.json")
          .contains("exit 1");
    }

    @Test
    void checkNamesTheProblemsOfProduction() throws Exception {
      assertThat(run("./vault-snapshot check"))
          .contains(problemsOfProduction())
          .contains(
              "failed: The schedule is disabled", "SAM keeps previously deployed values", "exit 1");
    }

    @Test
    void checkNamesTheProblemsOfStaging() throws Exception {
      assertThat(run("./vault-snapshot check --cluster staging"))
          .contains(problemsOfStaging())
          .contains("up to 24 hours apart", "can't use the topic's key alias/aws/sns", "exit 1");
    }

    @Test
    void listMarksTheDamagedSnapshot() throws Exception {
      // The command must see the same times in the listing as the audit.
      String s3 =
          "AWS_ENDPOINT_URL_S3=" + Objects.requireNonNull(GUARDS.get("Audit")).proxy().address();

      assertThat(run(s3 + " ./vault-snapshot list --cluster production"))
          .containsPattern("damaged, says the audit +" + damaged);
    }

    private List<String> problemsOfProduction() {
      return List.of(
          "The schedule is disabled",
          "FailedEventsAlarm is firing",
          damaged + ": The snapshot is damaged");
    }

    private static List<String> problemsOfStaging() {
      return List.of(
          "older than MaxAgeHours",
          "no restore test was recorded",
          "has waited more than 6 hours to be replicated");
    }

    /** Returns the screen. */
    private String backUpStagingWithAStuckReplica() throws Exception {
      try (GuardedAws guard = new GuardedAws(stack.aws(), Policies.allBut(), "key")) {
        guard.backdateListings();
        guard.reportReplication("PENDING");
        stack.host().connect(staging.getOrDefault("AuditFunction", ""), guard::connect);
        store(
            staging.getOrDefault("Bucket", ""),
            new SnapshotName("staging", Instant.now().minus(Duration.ofHours(7)), Optional.empty())
                .key());
        return run("./vault-snapshot backup --config-env staging");
      }
    }

    /** Returns the key of the damaged snapshot. */
    private static String breakProduction() {
      stack.aws("events disable-rule --name " + stack.physicalId("SnapshotFunctionBackup"));
      // A scheduled backup may still be running, and the audit must read this one as the newest.
      String key =
          new SnapshotName("production", Instant.now().plusSeconds(60), Optional.empty()).key();
      store(stack.physicalId("Bucket"), key);
      stack.invoke("AuditFunction", "{}");
      // LocalStack evaluates this alarm, and would end a state that the test has only set.
      stack.aws(
          "cloudwatch put-metric-data --namespace AWS/SQS --metric-name ApproximateNumberOfMessagesVisible --value 1 --dimensions QueueName="
              + stack.physicalId("FailedEvents").replaceFirst(".*/", ""));
      stack.aws(
          "cloudwatch set-alarm-state --state-value ALARM --state-reason test --alarm-name "
              + stack.physicalId("FailedEventsAlarm"));
      return key;
    }

    private static void store(String bucket, String key) {
      stack.aws().putObject(bucket, key, "damaged");
    }
  }
}
