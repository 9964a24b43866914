package vaultsnapshot.template;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.telemetry.Metrics;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.template.ExampleStack;
import vaultsnapshot.support.template.Place;
import vaultsnapshot.support.template.Stack;
import vaultsnapshot.support.template.Template;

/** Compares the template with the code. */
final class TemplateTest {
  private static final Pattern METRIC = Pattern.compile("\"Name\":\"(\\w+)\"");

  private final InputProblems problems = new InputProblems();

  @ParameterizedTest
  @CsvSource({
    "eu-west-1, aws.amazon.com",
    "cn-north-1, amazonaws.cn",
    "us-gov-west-1, amazonaws-us-gov.com",
    "eusc-de-east-1, amazonaws-eusc.eu"
  })
  void graphOpensTheConsoleOfThePartition(String region, String domain) {
    assertThat(ExampleStack.inRegion(region, Map.of()).output("Graph").orElseThrow())
        .startsWith("https://" + region + ".console." + domain + "/cloudwatch/");
  }

  @Test
  void functionsGetTheirVariables() {
    Map<String, String> snapshot = ExampleStack.environment("SnapshotFunction");
    assertThat(snapshot)
        .containsOnlyKeys(
            "VAULT_ADDR",
            "CREDENTIALS_SECRET",
            "SNAPSHOT_BUCKET",
            "CLUSTER_NAME",
            "RETENTION_DAYS",
            "STAGING",
            "ENCRYPTION_KEY",
            "ONLY_ADMINISTRATORS_DELETE");
    Settings.read(new Environment(snapshot, problems));
    Map<String, String> audit = ExampleStack.environment("AuditFunction");
    assertThat(audit)
        .containsOnlyKeys(
            "SNAPSHOT_BUCKET",
            "CLUSTER_NAME",
            "RETENTION_DAYS",
            "ENCRYPTION_KEY",
            "ONLY_ADMINISTRATORS_DELETE");
    assertThat(StorageSettings.read(new Environment(audit, problems)).retentionDays())
        .contains(new RetentionDays(7, 30, 90, 400));
    assertThat(problems.messages()).isEmpty();
  }

  @Test
  void auditKnowsTheReplica() {
    Stack stack = ExampleStack.with(Map.of("ReplicaBucketArn", "arn:aws:s3:::replica"));
    assertThat(stack.properties("AuditFunction").get("Environment").toString())
        .contains("\"REPLICA_BUCKET_ARN\":\"arn:aws:s3:::replica\"");
  }

  @Test
  void lifecycleRulesDeleteTaggedSnapshots() {
    Map<String, String> parameters = Map.of("RetentionDays", "5,14,60,400");
    Map<String, Integer> expected = Map.of("hourly", 5, "manual", 90);
    assertThat(ExampleStack.with(parameters).expirations()).isEqualTo(expected);
    Map<String, String> existing = new HashMap<>(parameters);
    existing.put("ExistingBucketName", "our-bucket");
    String rules = ExampleStack.with(existing).output("LifecycleRules").orElseThrow();
    assertThat(new Gson().fromJson(rules, JsonObject.class).getAsJsonArray("Rules"))
        .hasSize(3)
        .last()
        .asString()
        .contains("\"DaysAfterInitiation\":1", "\"ExpiredObjectDeleteMarker\":true");
    expected.forEach((tag, days) ->
        assertThat(rules)
            .contains("\"Value\": \"" + tag + "\"}]}}, \"Expiration\": {\"Days\": " + days + "}"));
  }

  @Test
  void deleteMarkersExpireInARuleWithAnotherAction() {
    for (JsonElement rule :
        ExampleStack.with(Map.of())
            .properties("Bucket")
            .getAsJsonObject("LifecycleConfiguration")
            .getAsJsonArray("Rules")) {
      JsonObject actions = rule.getAsJsonObject();
      assertThat(actions.has("ExpiredObjectDeleteMarker"))
          .isEqualTo(actions.has("AbortIncompleteMultipartUpload"));
    }
  }

  /** The outputs repeat the policies of a new bucket and its key as JSON. */
  @Test
  void existingBucketGetsTheSamePolicies() {
    for (String administrators :
        List.of("", "arn:aws:iam::123456789012:role/a,arn:aws:iam::123456789012:role/b")) {
      Stack created = ExampleStack.with(Map.of("AdministratorArns", administrators));
      Stack existing =
          ExampleStack.with(
              Map.of("AdministratorArns", administrators, "ExistingBucketName", "snapshots"));
      assertThat(statements(existing.output("BucketPolicy").orElseThrow()))
          .isEqualTo(
              statements(
                  created.properties("BucketPolicy").getAsJsonObject("PolicyDocument").toString()));
      String allowRoles =
          "{\"Effect\":\"Allow\",\"Principal\":{\"AWS\":[\"%s\",\"%s\"]},\"Action\":[\"kms:GenerateDataKey\",\"kms:Decrypt\"],\"Resource\":\"*\"}"
              .formatted(existing.arn("SnapshotRole"), existing.arn("AuditRole"));
      List<String> keyStatements = statements(existing.output("KeyPolicy").orElseThrow());
      assertThat(keyStatements.remove(allowRoles)).isTrue();
      // The stack's own key lets IAM policies decide, which would open a key that names its users.
      List<String> ownKey =
          statements(created.properties("Key").getAsJsonObject("KeyPolicy").toString());
      assertThat(ownKey.removeIf(statement -> statement.contains("\"kms:*\""))).isTrue();
      assertThat(keyStatements).isEqualTo(ownKey);
    }
  }

  /** Returns the statements without the differences that a shared bucket needs. */
  private static List<String> statements(String policy) {
    List<String> statements = new ArrayList<>();
    for (JsonElement statement :
        new Gson().fromJson(policy, JsonObject.class).getAsJsonArray("Statement")) {
      statement.getAsJsonObject().remove("Sid");
      statements.add(statement.toString().replace("snapshots/prod/*", "snapshots/*"));
    }
    return statements;
  }

  @Test
  void copiesInAnotherRegionAreProtectedInTheSameWay() {
    Map<String, String> parameters =
        Map.of("AdministratorArns", "arn:aws:iam::123456789012:role/administrator");
    Stack main = ExampleStack.with(parameters);
    Stack replica =
        Template.read("replica.yaml")
            .deployed(new Place("eu-west-1", "123456789012"), parameters, Map.of());
    Set<String> denied = deniedActions(main.properties("BucketPolicy").get("PolicyDocument"));
    // The replica receives its copies through these actions.
    denied.removeAll(Set.of("s3:ReplicateObject", "s3:ReplicateTags"));
    assertThat(deniedActions(replica.properties("BucketPolicy").get("PolicyDocument")))
        .containsAll(denied);
    assertThat(deniedActions(replica.properties("Key").get("KeyPolicy")))
        .isEqualTo(deniedActions(main.properties("Key").get("KeyPolicy")));
    assertThat(replica.properties("Bucket").get("LifecycleConfiguration"))
        .isEqualTo(main.properties("Bucket").get("LifecycleConfiguration"));
    for (String setting :
        List.of("VersioningConfiguration", "PublicAccessBlockConfiguration", "OwnershipControls")) {
      assertThat(replica.properties("Bucket").get(setting))
          .isEqualTo(main.properties("Bucket").get(setting));
    }
  }

  private static Set<String> deniedActions(JsonElement policy) {
    Set<String> actions = new TreeSet<>();
    for (JsonElement element : policy.getAsJsonObject().getAsJsonArray("Statement")) {
      JsonObject statement = element.getAsJsonObject();
      JsonElement action = statement.get("Action");
      if (statement.get("Effect").getAsString().equals("Deny")) {
        (action.isJsonArray() ? action.getAsJsonArray().asList() : List.of(action))
            .forEach(name -> actions.add(name.getAsString()));
      }
    }
    return actions;
  }

  /**
   * The old alarm reports that the first cluster has no more backups. The stack can't create it
   * again, so the docs say how to delete it.
   */
  @Test
  void changedClusterNameLeavesTheOldAlarm() throws IOException {
    Stack stack = ExampleStack.with(Map.of());
    Stack changed = ExampleStack.with(Map.of("ClusterName", "staging"));
    assertThat(stack.properties("ClusterTooOldAlarm").get("AlarmName").getAsString())
        .isEqualTo("vault-snapshot-prod-TooOldAlarm");
    assertThat(changed.properties("ClusterTooOldAlarm").get("AlarmName").getAsString())
        .isEqualTo("vault-snapshot-staging-TooOldAlarm");
    assertThat(stack.properties("ClusterTooOldAlarm").get("TreatMissingData").getAsString())
        .isEqualTo("breaching");
    assertThat(
            Template.ofThisProject()
                .section("Resources")
                .getAsJsonObject("ClusterTooOldAlarm")
                .get("UpdateReplacePolicy")
                .getAsString())
        .isEqualTo("Retain");
    assertThat(Files.readString(Repository.file("docs/reference/configuration.md")))
        .contains("aws cloudwatch delete-alarms --alarm-names STACK-OLD_NAME-TooOldAlarm");
  }

  /** Without a description, CloudFormation and the Terraform module print the raw pattern. */
  @Test
  void everyPatternSaysWhatItAccepts() {
    assertThat(Template.ofThisProject().section("Parameters").entrySet())
        .filteredOn(parameter -> parameter.getValue().getAsJsonObject().has("AllowedPattern"))
        .isNotEmpty()
        .allSatisfy(parameter ->
            assertThat(parameter.getValue().getAsJsonObject().keySet())
                .as(parameter.getKey())
                .contains("ConstraintDescription"));
  }

  /** Lambda deletes the network interfaces after the stack's update. */
  @Test
  void permissionsForSubnetsStayWithoutSubnets() {
    Stack inSubnets =
        ExampleStack.with(
            Map.of("SubnetIds", "subnet-0123456789abcdef0", "SecurityGroupIds", "sg-0123"));
    assertThat(ExampleStack.with(Map.of()).properties("FunctionPolicy"))
        .isEqualTo(inSubnets.properties("FunctionPolicy"));
  }

  @Test
  void ownScheduleTurnsTheBuiltInOneOff() {
    assertThat(schedule("none").get("State").getAsString()).isEqualTo("DISABLED");
    JsonObject hourly = schedule("rate(1 hour)");
    assertThat(hourly.get("State").getAsString()).isEqualTo("ENABLED");
    assertThat(hourly.get("Schedule").getAsString()).isEqualTo("rate(1 hour)");
  }

  private static JsonObject schedule(String parameter) {
    return ExampleStack.with(Map.of("Schedule", parameter))
        .properties("SnapshotFunction")
        .getAsJsonObject("Events")
        .getAsJsonObject("Backup")
        .getAsJsonObject("Properties");
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 30})
  void functionsAndDurationAlarmFollowTheTimeout(int minutes) {
    Stack stack = ExampleStack.with(Map.of("TimeoutMinutes", Integer.toString(minutes)));
    for (String function : List.of("SnapshotFunction", "AuditFunction")) {
      assertThat(stack.properties(function).get("Timeout").getAsInt()).isEqualTo(minutes * 60);
    }
    JsonObject alarm = stack.properties("DurationAlarm");
    int alarmMinutes = minutes * 4 / 5;
    assertThat(alarm.get("Threshold").getAsInt()).isEqualTo(alarmMinutes * 60_000);
    assertThat(alarm.get("EvaluationPeriods").getAsInt() * alarm.get("Period").getAsInt())
        .isEqualTo((minutes + 15) * 60);
    assertThat(alarm.get("AlarmDescription").getAsString())
        .contains("more than " + alarmMinutes, "timeout is " + minutes, "TimeoutMinutes");
  }

  @Test
  void bothFunctionsFollowTheArchitecture() {
    for (String function : List.of("SnapshotFunction", "AuditFunction")) {
      assertThat(ExampleStack.with(Map.of()).properties(function).get("Architectures"))
          .hasToString("[\"x86_64\"]");
      assertThat(
              ExampleStack.with(Map.of("Architecture", "arm64"))
                  .properties(function)
                  .get("Architectures"))
          .hasToString("[\"arm64\"]");
    }
  }

  /** Before an hourly backup ends, the newest snapshot is older than an hour. */
  @ParameterizedTest
  @CsvSource({"15, 1.25", "30, 1.5"})
  void ageAlarmWaitsForARunningBackup(String timeout, double hours) {
    Stack stack = ExampleStack.with(Map.of("MaxAgeHours", "1", "TimeoutMinutes", timeout));
    JsonObject alarm = stack.properties("ClusterTooOldAlarm");
    Matcher expression =
        Pattern.compile("FILL\\(age, (\\d+)\\) / 3600 - ([0-9.]+)")
            .matcher(
                alarm
                    .getAsJsonArray("Metrics")
                    .get(0)
                    .getAsJsonObject()
                    .get("Expression")
                    .getAsString());
    assertThat(expression.matches()).isTrue();
    double allowedHours =
        alarm.get("Threshold").getAsDouble() + Double.parseDouble(expression.group(2));
    assertThat(allowedHours).isEqualTo(hours);
    assertThat(Double.parseDouble(expression.group(1)) / 3600)
        .as("without the age check, any limit is exceeded")
        .isGreaterThan(8760);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void restoreTestDaysAddAlarmsForFailedAndMissingTests(int days) {
    Stack stack = ExampleStack.with(Map.of("RestoreTestDays", Integer.toString(days)));
    List<String> added = new ArrayList<>(stack.resources("AWS::CloudWatch::Alarm"));
    added.removeAll(ExampleStack.with(Map.of()).resources("AWS::CloudWatch::Alarm"));
    assertThat(added)
        .containsExactlyInAnyOrder("RestoreTestFailedAlarm", "RestoreTestMissingAlarm")
        .allSatisfy(alarm ->
            assertThat(stack.properties(alarm).toString())
                .contains(
                    "\"AlarmActions\":[\"" + stack.arn("AlarmTopic"),
                    "\"MetricName\":\"RestoreTestFailed\""));
    JsonObject missing = stack.properties("RestoreTestMissingAlarm");
    JsonObject metric =
        missing.getAsJsonArray("Metrics").get(1).getAsJsonObject().getAsJsonObject("MetricStat");
    assertThat(missing.get("EvaluationPeriods").getAsLong() * metric.get("Period").getAsLong())
        .isEqualTo(Duration.ofDays(days).toSeconds());
    assertThat(missing.get("TreatMissingData").getAsString()).isEqualTo("breaching");
  }

  /** With long periods, CloudWatch's search for missing data would reach an earlier audit. */
  @ParameterizedTest
  @CsvSource({"NewAuditProblemsAlarm, 60", "AuditProblemsAlarm, 15"})
  void auditAlarmsNeedOneBadMinute(String name, int minutes) {
    JsonObject alarm = ExampleStack.with(Map.of()).properties(name);
    assertThat(alarm.get("Period").getAsInt()).isEqualTo(60);
    assertThat(alarm.get("EvaluationPeriods").getAsInt()).isEqualTo(minutes);
    assertThat(alarm.has("DatapointsToAlarm") ? alarm.get("DatapointsToAlarm").getAsInt() : minutes)
        .isOne();
  }

  /** A pager resolves an incident on OK, so alarms that clear by themselves must not send it. */
  @Test
  void onlyAlarmsThatLastUntilAFixReportOk() {
    Stack stack = ExampleStack.with(Map.of("RestoreTestDays", "2"));
    assertThat(stack.resources("AWS::CloudWatch::Alarm"))
        .filteredOn(alarm ->
            String.valueOf(stack.properties(alarm).get("OKActions"))
                .contains(stack.arn("AlarmTopic")))
        .containsExactlyInAnyOrder(
            "ClusterTooOldAlarm",
            "FailedEventsAlarm",
            "AuditProblemsAlarm",
            "AuditMissingAlarm",
            "RestoreTestFailedAlarm",
            "RestoreTestMissingAlarm");
    assertThat(stack.properties("FailedEventsAlarm").get("AlarmDescription").getAsString())
        .contains("OK only means that the queue is empty");
  }

  /** Terraform's AWS provider can't parse {@code {kms:ViaService: value}}. */
  @ParameterizedTest
  @ValueSource(strings = {"template.yaml", "replica.yaml"})
  void keysWithColonsAreQuotedInFlowMappings(String file) throws IOException {
    assertThat(Files.readAllLines(Repository.file(file)))
        .filteredOn(line -> line.matches(".*(\\{|, )\\w+:[\\w/-]+: .*"))
        .isEmpty();
  }

  /** Every metric costs money, so the code writes only those that an alarm uses. */
  @Test
  void alarmsUseAllMetrics() {
    Stack stack = ExampleStack.with(Map.of());
    Set<String> used = new TreeSet<>();
    for (String alarm : stack.resources("AWS::CloudWatch::Alarm")) {
      JsonObject properties = stack.properties(alarm);
      JsonObject metric =
          properties.has("Metrics")
              ? properties.getAsJsonArray("Metrics").asList().stream()
                  .map(JsonElement::getAsJsonObject)
                  .filter(query -> query.has("MetricStat"))
                  .findFirst()
                  .orElseThrow()
                  .getAsJsonObject("MetricStat")
                  .getAsJsonObject("Metric")
              : properties;
      if (metric.get("Namespace").getAsString().equals("VaultSnapshot")) {
        used.add(metric.get("MetricName").getAsString());
        assertThat(metric.get("Dimensions"))
            .hasToString("[{\"Name\":\"Cluster\",\"Value\":\"prod\"}]");
      }
    }
    assertThat(used).isEqualTo(writtenMetrics());
  }

  @ParameterizedTest
  @CsvSource({
    "AlarmEmail, '', Set AlarmEmail or AlarmTopicArn",
    "SubnetIds, subnet-1, Set both SubnetIds and SecurityGroupIds",
    "ReplicaBucketArn, arn:aws:s3:::replica, ReplicaBucketArn needs ReplicaKeyArn",
  })
  void incompleteParametersAreRefused(String parameter, String value, String message) {
    assertThat(ExampleStack.with(Map.of(parameter, value)).ruleViolations())
        .singleElement()
        .asString()
        .startsWith(message);
    assertThat(ExampleStack.with(Map.of()).ruleViolations()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "VaultAddr | https://vault_1.example.com:8200, https://10.0.0.7:8200/ | true",
        "VaultAddr | https://tools.example.com/vault/,https://a.example.com:8200/b/c | true",
        "VaultAddr | https://tools.example.com/vault?a=b | false",
        // SAM passes this on if an address follows after a blank.
        "VaultAddr | https://vault-1.example.com:8200, | false",
        "Schedule | cron(55 7-23 * * ? *) | true",
        "Schedule | cron(0 2 ? * MON-FRI *) | true",
        // EventBridge refuses these.
        "Schedule | cron(55 7-23 * * * *) | false",
        "Schedule | cron(0 2 ? * ? *) | false",
        "CredentialsSecretArn | arn:aws-cn:secretsmanager:cn-north-1:123456789012:secret:vault/a-AbCdEf | true",
        "CredentialsSecretArn | arn:aws:secretsmanager:eu-west-1:123456789012:secret:vault-snapshot | false"
      })
  void parametersAreChecked(String parameter, String value, boolean allowed) {
    String pattern =
        Template.ofThisProject()
            .section("Parameters")
            .getAsJsonObject(parameter)
            .get("AllowedPattern")
            .getAsString();
    assertThat(value.matches(pattern)).isEqualTo(allowed);
  }

  private static Set<String> writtenMetrics() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Metrics metrics =
        new Metrics(
            Log.to(new PrintStream(out, true, StandardCharsets.UTF_8), () -> Instant.EPOCH),
            "prod");
    metrics.writeBackupStored(false, Optional.of(0L));
    metrics.writeSnapshotAge(0);
    metrics.writeAuditProblems(0, 0);
    Set<String> names = new TreeSet<>();
    METRIC
        .matcher(out.toString(StandardCharsets.UTF_8))
        .results()
        .forEach(name -> names.add(name.group(1)));
    return names;
  }
}
