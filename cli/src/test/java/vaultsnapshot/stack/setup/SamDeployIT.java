package vaultsnapshot.stack.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.stack.samconfig.SamConfigEnv;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.SamCli;

/** Runs the real {@code sam deploy} against LocalStack, with a small stand-in for the template. */
final class SamDeployIT {
  private static final String TEMPLATE =
      """
      Parameters:
        AlarmEmail: {Type: String}
        Schedule: {Type: String, Default: rate(1 hour)}
      Resources:
        Topic: {Type: "AWS::SNS::Topic"}
      """;

  @TempDir private Path folder;
  private Path file;

  @BeforeEach
  void copySample() throws IOException {
    file = Files.copy(SampleSamConfig.FILE, folder.resolve("samconfig.toml"));
    Files.writeString(folder.resolve("template.yaml"), TEMPLATE);
  }

  /** Other test classes share this LocalStack, and expect that the sample's stack doesn't exist. */
  @AfterEach
  void deleteStacks() {
    try (CloudFormationClient stacks = LocalAws.shared().client(CloudFormationClient.builder())) {
      Stream.of("vault-snapshot", "vault-snapshot-eu")
          .forEach(name -> stacks.deleteStack(request -> request.stackName(name)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--config-env staging", "--guided"})
  void deployWithoutABuildFails(String options) {
    assertThatThrownBy(() -> run("sam deploy " + options + " < /dev/null"))
        .hasMessageContaining("Template file not found");
  }

  @Test
  void guidedAnswersAreSavedAndReadable() throws Exception {
    build();
    run(
        "{ printf '\\n\\nnew@example.com\\n'; yes ''; } | sam deploy --guided --no-execute-changeset");
    assertThat(SamConfigEnv.read(file).parameters())
        .isEqualTo(Map.of("AlarmEmail", "new@example.com", "Schedule", "rate(1 hour)"));
  }

  @Test
  void newEnvironmentDeploysFromAnEmptyFileAndSavesParameters() throws Exception {
    build();
    String bucket = LocalAws.shared().createUniqueBucket("artifacts");
    SamConfigEnv empty = SamConfigEnv.read(Files.writeString(file, "")).forEnvironment("eu");
    DeployDefaults.addTo(empty.withSettingIfAbsent("s3_bucket", bucket), LocalAws.REGION)
        .writeFile();

    run(
        "sam deploy --config-env eu --no-execute-changeset --save-params --parameter-overrides AlarmEmail=new@example.com");

    assertThat(SamConfigEnv.read(file).forEnvironment("eu").parameters())
        .isEqualTo(Map.of("AlarmEmail", "new@example.com"));
    assertThat(LocalAws.shared().s3().listObjectsV2(list -> list.bucket(bucket)).contents())
        .singleElement()
        .matches(object -> object.key().startsWith("vault-snapshot-eu/"));
  }

  private void build() throws IOException {
    Files.createDirectories(folder.resolve(".aws-sam/build"));
    Files.writeString(folder.resolve(DeployDefaults.BUILT_TEMPLATE_PATH), TEMPLATE);
  }

  private void run(String command) throws Exception {
    LocalAws aws = LocalAws.shared();
    // A recent lastVersionCheck keeps SAM from asking PyPI for updates.
    Path settings = Files.createDirectories(folder.resolve("home/.aws-sam"));
    Files.writeString(
        settings.resolve("metadata.json"),
        Json.of("lastVersionCheck", Instant.now().getEpochSecond()).toString());
    SamCli.run(
        "export HOME=\"$PWD/home\" AWS_ENDPOINT_URL=%s AWS_CA_BUNDLE='%s'\n%s"
            .formatted(
                aws.endpoint().toString().replace("localhost", "127.0.0.1"), aws.caFile(), command),
        folder);
  }
}
