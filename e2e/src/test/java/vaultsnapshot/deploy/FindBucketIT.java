package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.SampleData;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** Commands find their bucket by the stack, but write into it only with {@code --cluster}. */
final class FindBucketIT {
  @AutoClose private static final StandInStack FIRST = new StandInStack(Map.of());
  @AutoClose private static final StandInStack SECOND = new StandInStack(Map.of());
  private static final String FIRST_KEY = FIRST.addSnapshot(Instant.parse("2026-01-01T00:00:00Z"));
  private static final String SECOND_KEY =
      SECOND.addSnapshot(Instant.parse("2026-01-01T00:00:00Z"));

  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.start(1);

  @TempDir private Path folder;
  @AutoClose private final GuardedCommands cli = new GuardedCommands(Policies.allBut());

  private void configure(String... clusters) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String name : clusters) {
      text.append(
          "[%1$s.deploy.parameters]\nstack_name = '%1$s'\nparameter_overrides = 'ClusterName=%1$s CredentialsSecretArn=secret'\n"
              .formatted(name));
    }
    cli.samConfig = Optional.of(Files.writeString(folder.resolve("samconfig.toml"), text));
  }

  @Test
  void samConfigNamesTheStack() throws IOException {
    configure(FIRST.name);

    assertThat(cli.run("list").out()).contains(FIRST_KEY);
  }

  @Test
  void optionFindsAStackThatSamConfigLacks() throws IOException {
    configure(FIRST.name);

    assertThat(cli.run("list --cluster " + SECOND.name).out()).contains(SECOND_KEY);
  }

  @Test
  void unknownClusterIsRefusedWithThoseThatExist() throws IOException {
    configure(FIRST.name);

    assertThat(cli.run("list --cluster other").err())
        .contains("backs up the cluster 'other'", SECOND.name);
  }

  @Test
  void severalClustersNeedTheOption() throws IOException {
    configure(FIRST.name, SECOND.name);

    Result unclear = cli.run("list");

    assertThat(unclear.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(unclear.err()).contains(FIRST.name, SECOND.name, "--cluster NAME");
    assertThat(cli.run("kv list --cluster " + SECOND.name).err()).contains(SECOND_KEY);
  }

  @Test
  void variableChoosesAmongSeveralClusters() throws IOException {
    configure(FIRST.name, SECOND.name);
    cli.variables.put("CLUSTER_NAME", SECOND.name);

    assertThat(cli.run("list").out()).contains(SECOND_KEY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "backup", "list"})
  void withoutSamConfigSeveralStacksNeedTheOption(String command) {
    cli.samConfig = Optional.of(folder.resolve("samconfig.toml"));

    Result unclear = cli.run(command);

    assertThat(unclear.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(unclear.err()).contains(FIRST.name, SECOND.name, "--cluster NAME");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "list",
        "verify",
        "--region eu-central-1 verify",
        "kv list",
        "kv get secret/app",
        "diff --since 2025-12-31",
        "usage",
        "open newest"
      })
  void commandThatOnlyReadsSearchesTheRegion(String command) {
    cli.variables.put("CLUSTER_NAME", SECOND.name);
    cli.variables.put("PATH", InstalledTools.openBao().getParent().toString());

    assertThat(cli.run(command).err())
        .contains("Reading the snapshots of %1$s, from the stack %1$s.".formatted(SECOND.name));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "recover secret/app",
        "undo 2026-01-02",
        "restore newest",
        "snapshot",
        "spare-key",
        "open newest --record -- true"
      })
  void commandThatWritesNeverSearchesTheRegion(String command) throws IOException {
    logIn();
    cli.samConfig = Optional.empty();
    cli.variables.put("CLUSTER_NAME", SECOND.name);

    Result refused = cli.run(command);

    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("SNAPSHOT_BUCKET isn't set", "--cluster NAME");
    assertNoStackWasRead();
  }

  @Test
  void uploadThatNeedsTheStacksKeyNamesTheVariableAndItsValue() throws IOException {
    String key = GuardedCommands.KEY;
    try (StandInStack stack = new StandInStack(Map.of("EncryptionKey", key))) {
      logIn();
      // LocalStack doesn't enforce bucket policies.
      String denial =
          "<Error><Code>AccessDenied</Code><Message>User: operator is not authorized to perform: s3:PutObject on resource: snapshot with an explicit deny in a resource-based policy</Message></Error>";
      cli.guard
          .proxy()
          .fault(
              Integer.MAX_VALUE,
              request ->
                  request.getMethod().equals("POST")
                      && request.getTarget().endsWith("?uploads")
                      && !key.equals(
                          request.getHeaders().get("x-amz-server-side-encryption-aws-kms-key-id")),
              _ -> FakeBucket.error(403, "AccessDenied").newBuilder().body(denial).build());
      String snapshot = "snapshot --cluster " + stack.name;
      assertThat(cli.run(snapshot).err()).endsWith("ENCRYPTION_KEY=" + key + "\n");
      assertThat(cli.run("verify --cluster " + stack.name).err()).doesNotContain("ENCRYPTION_KEY");

      cli.variables.put("ENCRYPTION_KEY", key);
      assertThat(cli.run(snapshot).assertExitCode(0).out()).contains(stack.name);
    }
  }

  @Test
  void suggestedCommandNamesTheClusterThatWasSearchedFor() {
    cli.variables.put("CLUSTER_NAME", SECOND.name);

    assertThat(cli.run("diff --since 2026-02-01").err()).contains("--cluster " + SECOND.name);
  }

  @Test
  void setupAcceptsOurStackAndOneThatItCannotRead() throws IOException {
    logIn();
    String setup = "setup --dry-run --cluster-name " + FIRST.name;

    assertThat(cli.run(setup).assertExitCode(0).out()).contains(CommandContext.DRY_RUN_MESSAGE);
    try (GuardedCommands denied = new GuardedCommands(Policies.allBut("cloudformation:*"))) {
      denied.variables.putAll(cli.variables);
      denied.samConfig = cli.samConfig;
      assertThat(denied.run(setup).assertExitCode(0).out())
          .contains(CommandContext.DRY_RUN_MESSAGE);
      assertThat(denied.guard.refused()).isNotEmpty();
    }
  }

  @Test
  void deniedSearchKeepsTheErrorAboutTheBucket() {
    try (GuardedCommands denied = new GuardedCommands(Policies.allBut("cloudformation:*"))) {
      Result refused = denied.run("list");

      assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
      assertThat(refused.err()).contains("SNAPSHOT_BUCKET isn't set", "cloudformation:ListStacks");
    }
  }

  @Test
  void checkSearchesTheRegionIfSamConfigIsStillTheExample() {
    cli.samConfig = Optional.of(SampleSamConfig.FILE);
    cli.variables.put("CLUSTER_NAME", SECOND.name);
    cli.answerInvocations(FakeVault.json(200, "{}"));

    assertThat(cli.run("check").err()).contains("Checking the stack " + SECOND.name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "backup"})
  void variableOverridesTheDefaultEnvironment(String command) throws IOException {
    configure(FIRST.name, SECOND.name);
    editSamConfig(FIRST.name + ".deploy", "default.deploy");
    cli.variables.put("CLUSTER_NAME", SECOND.name);
    cli.answerInvocations(FakeVault.json(200, "{}"));

    assertThat(cli.run(command).err())
        .contains("the stack " + SECOND.name)
        .doesNotContain(FIRST.name);
    assertThat(cli.run(command + " --config-env default").err())
        .contains("the stack " + FIRST.name, "CLUSTER_NAME names a different cluster");
  }

  @Test
  void checkNeverReplacesAConfiguredStackThatIsGone() throws IOException {
    cli.samConfig =
        Optional.of(
            Files.writeString(
                folder.resolve("samconfig.toml"),
                "[default.deploy.parameters]\nstack_name = 'gone'\n"));

    assertThat(cli.run("check").err()).contains("The stack gone doesn't exist");
  }

  @Test
  void optionThatDiffersFromTheVariableIsRefused() throws IOException {
    configure(FIRST.name, SECOND.name);
    cli.variables.put("CLUSTER_NAME", SECOND.name);

    assertThat(cli.run("snapshot --cluster " + FIRST.name).err())
        .contains("differs from CLUSTER_NAME");
  }

  @Test
  void statusReportsAClusterWhoseStackIsGone() throws IOException {
    configure(FIRST.name, "gone");
    assertThat(cli.run("status").out())
        .contains(FIRST.name, SECOND.name, "gone: The stack gone doesn't exist");
  }

  @Test
  void failedRollbackWithoutOutputsNamesBothWaysOut() throws IOException {
    configure(FIRST.name);
    cli.showStackStateWithoutOutputs("UPDATE_ROLLBACK_FAILED");

    assertThat(cli.run("list").err())
        .contains(
            "continue-update-rollback --region eu-central-1 --stack-name " + FIRST.name + "\n",
            "SNAPSHOT_BUCKET")
        .doesNotContain("Deploy");
  }

  @Test
  void deletedStackLeadsToItsBucket() throws IOException {
    String name;
    String key;
    try (StandInStack deleted = new StandInStack(Map.of())) {
      name = deleted.name;
      key = deleted.addSnapshot(Instant.parse("2026-01-01T00:00:00Z"));
    }
    String[] advice = {
      "bucket outlives it", "'aws s3 ls --region eu-central-1'", "SNAPSHOT_BUCKET"
    };
    assertRefused("list --cluster " + name, advice);
    logIn();
    configure(name);
    assertRefused("list", advice);
    assertRefused("restore newest", advice);
    assertThat(cli.run("status").out()).contains(advice);

    cli.variables.putAll(Map.of("SNAPSHOT_BUCKET", name, "CLUSTER_NAME", name));
    assertThat(cli.run("list").out()).contains(key);
  }

  @Test
  void unreadableEnvironmentIsSkippedOnlyIfAReadableOneIsNamed() throws IOException {
    configure(FIRST.name, SECOND.name);
    editSamConfig("'ClusterName=" + SECOND.name + ".*", "['file://staging.yaml']");

    assertThat(cli.run("list --cluster " + FIRST.name).out()).contains(FIRST_KEY);
    assertRefused("list", "line 6", "--cluster NAME", "SNAPSHOT_BUCKET");
    assertRefused("list --cluster " + SECOND.name, "line 6", "SNAPSHOT_BUCKET");
    cli.variables.put("CLUSTER_NAME", FIRST.name);
    assertThat(cli.run("list").out()).contains(FIRST_KEY);
    // This command covers all clusters, whatever the variable says.
    assertRefused("status", "line 6", "--cluster NAME");
  }

  @Test
  void unreadableFileNamesTheWayAround() throws IOException {
    configure(FIRST.name);
    editSamConfig("stack_name", "<<<<<<< HEAD\nstack_name");

    assertRefused("list", "line 2", "SNAPSHOT_BUCKET");
    cli.variables.put("SNAPSHOT_BUCKET", FIRST.name);
    assertThat(cli.run("list").out()).contains(FIRST_KEY);
  }

  @Test
  void missingStackNameIsReported() throws IOException {
    configure("default");
    editSamConfig("stack_name.*", "");

    String problem = "has no stack_name in the environment [default]";
    assertRefused("check", problem);
    assertRefused("list", problem, "SNAPSHOT_BUCKET");
  }

  @Test
  void missingStackNameNeverSelectsAnotherCluster() throws IOException {
    configure(FIRST.name, SECOND.name);
    editSamConfig("stack_name.*", "");

    assertRefused("list", "several clusters");
    assertThat(cli.run("list --cluster " + FIRST.name).out()).contains(FIRST_KEY);
  }

  @Test
  void environmentWithOnlySharedSettingsIsNoCluster() throws IOException {
    configure(FIRST.name);
    editSamConfig(
        "^", "[default.deploy.parameters.parameter_overrides]\nAlarmEmail = 'a@b.test'\n");
    assertThat(cli.run("list").out()).contains(FIRST_KEY);

    editSamConfig("AlarmEmail", "ClusterName = 'other'\nAlarmEmail");
    assertRefused("list", "several clusters");
  }

  private void editSamConfig(String regex, String replacement) throws IOException {
    Path file = cli.samConfig.orElseThrow();
    Files.writeString(file, Files.readString(file).replaceFirst(regex, replacement));
  }

  private void assertRefused(String command, String... texts) {
    Result refused = cli.run(command);
    assertThat(refused.err()).as(command).contains(texts);
    assertThat(refused.exitCode()).as(command).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void fileNeedsNoStack() throws IOException {
    configure(FIRST.name);
    Path file = Files.write(folder.resolve("raft.snap"), SyntheticSnapshot.small(1));

    assertThat(cli.run("verify " + file).out()).startsWith("good");
    assertThat(cli.run("verify --cluster %s %s".formatted(FIRST.name, file)).out())
        .startsWith("good");
    assertNoStackWasRead();
  }

  @Test
  void addressInS3NeedsNoStack() throws IOException {
    configure(FIRST.name);

    assertThat(cli.run("verify s3://%s/%s".formatted(SECOND.name, SECOND_KEY)).out())
        .contains(SECOND_KEY);
    assertNoStackWasRead();
  }

  @Test
  void bucketOfTheVariableNeedsNoStack() throws IOException {
    configure(FIRST.name);
    cli.variables.put("SNAPSHOT_BUCKET", SECOND.name);

    assertThat(cli.run("list").out()).contains(SECOND_KEY);
    assertThat(cli.run("list --cluster " + SECOND.name).out()).contains(SECOND_KEY);
    assertNoStackWasRead();
  }

  private void assertNoStackWasRead() {
    assertThat(cli.guard.used()).noneMatch(action -> action.startsWith("cloudformation:"));
  }

  @Test
  void stackNeverGivesTheAddressOfVault() throws IOException {
    logIn();
    cli.variables.remove("VAULT_ADDR");

    assertThat(cli.run("snapshot --cluster " + FIRST.name).err()).contains("VAULT_ADDR isn't set");
  }

  @Test
  void snapshotWritesIntoTheBucketOnlyWithTheOption() throws IOException {
    logIn();

    Result refused = cli.run("snapshot");

    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("--cluster NAME");
    assertThat(cli.run("snapshot --cluster " + FIRST.name).out())
        .startsWith("stored s3://%1$s/%1$s/".formatted(FIRST.name));
  }

  @Test
  void restoreWritesIntoTheBucketOnlyWithTheOption() throws IOException {
    logIn();
    SampleData.create(CLUSTER.admin());
    cli.run("snapshot --label to-restore --cluster " + FIRST.name).assertExitCode(0);

    assertThat(cli.run("restore newest --dry-run").out()).contains("backed up to a file in");
    assertThat(cli.run("restore newest --dry-run --cluster " + FIRST.name).out())
        .contains(CommandContext.DRY_RUN_MESSAGE)
        .doesNotContain("backed up to a file in");
  }

  /** Only the first stack gets the cluster's snapshots, so the second one's newest stays. */
  private void logIn() throws IOException {
    configure(FIRST.name);
    cli.variables.putAll(CLUSTER.variables());
  }

  @Test
  void listNamesSnapshotsThatWereDeletedBeforeTheirTime() {
    String bucket = LocalAws.shared().createUniqueBucket("deleted");
    S3Client s3 = LocalAws.shared().s3();
    List<String> keys = new ArrayList<>();
    // The first one represents its month, and the second one only its hour.
    Instant month =
        LocalDate.now(ZoneOffset.UTC)
            .minusMonths(2)
            .withDayOfMonth(1)
            .atStartOfDay()
            .toInstant(ZoneOffset.UTC);
    for (int hour = 0; hour < 6; hour++) {
      String key =
          new SnapshotName("prod", month.plus(Duration.ofHours(hour)), Optional.empty()).key();
      s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromString("snapshot"));
      keys.add(key);
    }
    cli.variables.put("SNAPSHOT_BUCKET", bucket);
    cli.guard.backdateListings();
    s3.deleteObject(request -> request.bucket(bucket).key(keys.get(1)));
    assertThat(cli.run("list").err()).isEmpty();

    s3.deleteObject(request -> request.bucket(bucket).key(keys.getFirst()));
    assertThat(cli.run("list").err())
        .contains("overwritten before their retention period expired: " + keys.getFirst() + ". ");
    assertThat(
            Json.textList(
                Json.parseObject(cli.run("list --json").out()).orElseThrow(), "deletedEarly"))
        .containsExactly(keys.getFirst());
  }
}
