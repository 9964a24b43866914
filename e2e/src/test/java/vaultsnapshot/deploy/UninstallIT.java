package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.KeyState;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.shell.Shell;
import vaultsnapshot.support.template.Template;

/**
 * The commands of docs/operate/uninstall.md remove all that a second cluster's stack leaves behind.
 */
final class UninstallIT {
  /** The resources that stay, with the names that they have in template.yaml. */
  private static final String TEMPLATE =
      """
      Parameters:
        VaultAddr: {Type: String, Default: "%s"}
      Resources:
        Bucket:
          Type: AWS::S3::Bucket
          DeletionPolicy: Retain
          Properties: {VersioningConfiguration: {Status: Enabled}}
        Key: {Type: "AWS::KMS::Key", DeletionPolicy: Retain, Properties: {Description: snapshots}}
        Logs: {Type: "AWS::Logs::LogGroup", DeletionPolicy: Retain, Properties: {RetentionInDays: 90}}
      """;

  private final LocalAws aws = LocalAws.shared();
  private final String name = "staging-" + UUID.randomUUID().toString().substring(0, 8);

  @Test
  void nothingIsLeft(@TempDir Path folder) throws Exception {
    assertThat(Template.ofThisProject().logicalIds()).contains("Bucket", "Key", "Logs");
    try (LocalCluster cluster = LocalCluster.start(1);
        KmsClient kms = aws.client(KmsClient.builder())) {
      Map<String, String> ids = deploy(cluster.vaultAddress());
      String bucket = ids.getOrDefault("Bucket", "");
      storeVersionsAndADeleteMarker(bucket);
      aws.secretsManager().createSecret(secret -> secret.name(name).secretString("{}"));
      new BaoSetup(cluster.admin()).createSnapshotAppRole("snapshot");

      String packages = storePackageOfDefaultStack(folder);

      String screen = followPage(cluster, folder);

      assertThat(aws.s3().listObjectsV2(list -> list.bucket(packages)).contents())
          .as("the other stack's package")
          .hasSize(1);
      assertThat(screen).contains("LOGS=" + ids.get("Logs"), "log groups: 0");
      assertThat(cluster.admin().statusOf("auth/approle/role/snapshot")).contains(404);
      assertThat(aws.s3().listBuckets().buckets()).noneMatch(one -> one.name().equals(bucket));
      assertThat(kms.describeKey(key -> key.keyId(ids.get("Key"))).keyMetadata().keyState())
          .isEqualTo(KeyState.PENDING_DELETION);
    }
  }

  /**
   * Returns the bucket. "sam delete" empties the prefix of [default], whichever stack it deletes.
   */
  private String storePackageOfDefaultStack(Path folder) throws IOException {
    String bucket = "packages-" + name;
    aws.createBucket(bucket);
    aws.putObject(bucket, "production/package", "zip");
    Files.writeString(
        folder.resolve("samconfig.toml"),
        """
        version = 0.1
        [default.deploy.parameters]
        s3_bucket = "%s"
        s3_prefix = "production"
        """
            .formatted(bucket));
    return bucket;
  }

  /** Returns the physical IDs. */
  private Map<String, String> deploy(String vaultAddress) {
    try (CloudFormationClient stacks = aws.client(CloudFormationClient.builder())) {
      stacks.createStack(
          stack -> stack.stackName(name).templateBody(TEMPLATE.formatted(vaultAddress)));
      Waiting.until(
          "the stack",
          Duration.ofMinutes(1),
          () ->
              stacks
                  .describeStacks(stack -> stack.stackName(name))
                  .stacks()
                  .getFirst()
                  .stackStatusAsString()
                  .equals("CREATE_COMPLETE"));
      return stacks.describeStackResources(stack -> stack.stackName(name)).stackResources().stream()
          .collect(
              Collectors.toMap(one -> one.logicalResourceId(), one -> one.physicalResourceId()));
    }
  }

  private void storeVersionsAndADeleteMarker(String bucket) {
    for (String key : List.of("staging/kept.snap", "staging/expired.snap")) {
      aws.putObject(bucket, key, "data");
    }
    aws.s3().deleteObject(object -> object.bucket(bucket).key("staging/expired.snap"));
  }

  /** Only the page sets VAULT_ADDR. */
  private String followPage(LocalCluster cluster, Path folder) throws Exception {
    Map<String, String> environment = new HashMap<>(aws.environment());
    environment.put("AWS_ENDPOINT_URL", aws.endpoint().toString());
    environment.put("SAM_CLI_TELEMETRY", "0");
    environment.put("VAULT_CACERT", cluster.ca().writePem(folder.resolve("ca.pem")).toString());
    environment.put("VAULT_TOKEN", cluster.keys().rootToken());
    String programs =
        "vault() { [ $1 = login ] || '%s' \"$@\"; }\nsam() { '%s' -m samcli \"$@\"; }\n"
            .formatted(InstalledTools.openBao(), InstalledTools.samPython());
    String commands =
        Page.read("docs/operate/uninstall.md")
            .commands()
            .replace("STACK=vault-snapshot", "STACK=" + name)
            .replace("https://vault.example.com:8200", cluster.vaultAddress());
    String countLogs =
        "echo log groups: $(aws logs describe-log-groups --log-group-name-prefix $LOGS --query 'length(logGroups)')\n";
    return Shell.BASH.type(
        Shell.awsCli(aws) + programs + commands + countLogs, folder, environment);
  }
}
