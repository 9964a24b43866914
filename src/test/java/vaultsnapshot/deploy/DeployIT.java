package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import vaultsnapshot.docs.Page;
import vaultsnapshot.docs.Shell;
import vaultsnapshot.support.iam.GuardedAws;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Waiting;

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

  private static List<String> readme;
  private static DeployedStack stack;

  @BeforeAll
  static void deploy() throws Exception {
    readme = Page.read("README.md").section("Deploy").commands().lines().toList();
    assertThat(readme).hasSize(5);
    stack = new DeployedStack(readme.subList(0, 4));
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
  }

  @AfterAll
  static void stop() {
    GUARDS.values().forEach(GuardedAws::close);
    stack.close();
  }

  @Test
  void checkPassesAfterTheMailIsConfirmed() throws Exception {
    String check = readme.getLast() + " && echo exit 0 || echo exit $?";
    assertThat(stack.type(check))
        .containsPattern("minutes.\\s+failed +alarm mail +you@example.com gets no alarms yet")
        .contains("exit 1");
    stack.confirmMail();
    String screen = stack.type(check);
    assertThat(screen).contains("has confirmed its subscription", "All is well.", "exit 0");
    assertThat(screen.lines()).hasSizeLessThan(16);

    String printed =
        screen.lines().filter(line -> line.startsWith("  ")).collect(Collectors.joining("\n"));
    assertThat(stack.type(Shell.awsCli(stack.aws()) + printed + "\n./vault-snapshot list"))
        .contains("-by-hand.snap");
    assertThat(stack.type("./vault-snapshot check --stack-name missing || echo exit $?"))
        .contains("doesn't exist in eu-central-1", "exit 2");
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
  void secondClusterGetsItsOwnStack() throws Exception {
    Map<String, String> second = stack.deploySecondCluster();
    JsonObject receipt = stack.invoke(second.getOrDefault("SnapshotFunction", ""), "{}");
    assertThat(receipt.get("cluster").getAsString()).isEqualTo("staging");
    assertThat(receipt.get("bucket").getAsString())
        .isEqualTo(second.get("Bucket"))
        .isNotEqualTo(stack.physicalId("Bucket"));
    assertThat(stack.invoke("SnapshotFunction", "{}").get("cluster").getAsString())
        .isEqualTo("production");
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
    Page operations = Page.read("docs/operations.md");
    assertThat(stack.sam(operations.command("sam remote invoke"))).contains("\"checked\"");
    // The command fails if it doesn't find the stack.
    stack.sam(operations.command("sam logs"));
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
    Page manual = Page.read("docs/manual-setup.md");
    Page operations = Page.read("docs/operations.md");
    String storeLogin = manual.section("2.").commands();
    String commands =
        String.join(
            "",
            Shell.awsCli(stack.aws()),
            "vault() { '%s' \"$@\"; }\n".formatted(InstalledTools.openBao()),
            // The stack is already deployed, and the other tests need it and its secret.
            "sam() { :; }\nSTACK=another\n",
            manual.section("1.").commands(),
            storeLogin,
            storeLogin.substring(0, storeLogin.indexOf("aws secretsmanager")),
            operations.section("Replace the login").commands(),
            Page.read("docs/install.md")
                .section("Uninstall")
                .commands()
                .replace("vault-snapshot", "another"),
            "vault auth disable approle\n",
            operations.section("Variables").commands(),
            operations.section("Take a backup by hand").commands(),
            "jq . answer.json\n");
    Files.createSymbolicLink(
        folder.resolve("events"), InstalledTools.projectFolder().resolve("events"));
    try (LocalCluster cluster = LocalCluster.start(1)) {
      cluster.ca().writePem(folder.resolve("vault-ca.pem"));
      Map<String, String> environment = new HashMap<>(stack.aws().environment());
      environment.put("VAULT_ADDR", cluster.vaultAddress());
      environment.put("VAULT_CACERT", "vault-ca.pem");
      environment.put("VAULT_TOKEN", cluster.keys().rootToken());
      for (Shell shell : Shell.values()) {
        assertThat(shell.type(commands, folder, environment))
            .contains("-before-upgrade.snap")
            .doesNotContain("FunctionError");
      }
    }
  }

  private static List<String> keys() {
    return stack
        .aws()
        .s3()
        .listObjectsV2(list -> list.bucket(stack.physicalId("Bucket")))
        .contents()
        .stream()
        .map(S3Object::key)
        .toList();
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
}
