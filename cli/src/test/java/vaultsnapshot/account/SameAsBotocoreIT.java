package vaultsnapshot.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;

/**
 * Gives the same files and variables to the CLI and to botocore, on which SAM and the AWS CLI run.
 */
final class SameAsBotocoreIT {
  @AutoClose private static final FakeAws AWS = new FakeAws();
  private static final Path TESTS = Repository.file("cli/src/test");

  @TempDir private Path home;

  @BeforeEach
  void writeFiles() throws Exception {
    Files.createDirectories(home.resolve(".aws/sso/cache"));
    for (String name : List.of("config", "credentials")) {
      Files.copy(TESTS.resolve("resources/aws-profiles/" + name), home.resolve(".aws/" + name));
    }
    Files.writeString(home.resolve("token"), "identity");
    Files.writeString(
        home.resolve("process.json"),
        Json.of("Version", 1, "AccessKeyId", "PROCESS", "SecretAccessKey", "s").toString());
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvFileSource(resources = "/aws-profiles/cases.txt", delimiter = '|')
  void sendsTheSameRequests(String variables, String options, String expected) throws Exception {
    Run reference = botocore(variables, options);
    Run ours = cli(variables, options);

    assertThat(reference.requests()).as(reference.output()).isEqualTo(expected);
    assertThat(ours.requests()).as(ours.output()).isEqualTo(expected);
    assertThat(ours.exitCode() == 0).as(ours.output()).isEqualTo(reference.exitCode() == 0);
    assertThat(ours.output()).doesNotContain("Internal error");
  }

  @Test
  void awsRegionWinsUnlikeInBotocore() throws Exception {
    String variables = "AWS_PROFILE=lost AWS_REGION=eu-west-1 AWS_DEFAULT_REGION=us-east-2";

    assertThat(botocore(variables, "").requests())
        .isEqualTo("KEYS us-east-2 sts.us-east-2, ADMIN us-east-2 s3.us-east-2");
    assertThat(cli(variables, "").requests())
        .isEqualTo("KEYS eu-west-1 sts.eu-west-1, ADMIN eu-west-1 s3.eu-west-1");
  }

  @Test
  void fipsBesideAnEndpointIsRefusedUnlikeInBotocore() throws Exception {
    String variables = "AWS_PROFILE=endpoint AWS_USE_FIPS_ENDPOINT=true";

    assertThat(botocore(variables, "").exitCode()).isZero();
    Run ours = cli(variables, "");
    assertThat(ours.requests()).isEmpty();
    assertThat(ours.output()).contains("FIPS");
  }

  @ParameterizedTest
  @CsvSource({
    "AWS_PROFILE=lost, choose another Region with --region",
    "AWS_PROFILE=keys AWS_CA_BUNDLE=, set AWS_CA_BUNDLE",
    "AWS_PROFILE=self AWS_CA_BUNDLE=, set AWS_CA_BUNDLE"
  })
  void errorNamesTheRemedy(String variables, String remedy) throws Exception {
    assertThat(cli(variables, "").output()).containsOnlyOnce(remedy).doesNotContain("access keys");
  }

  private record Run(int exitCode, String output, String requests) {}

  private Run botocore(String variables, String options) throws Exception {
    String python = TerminalText.shellQuote(InstalledTools.localstackPython().toString());
    String script =
        TerminalText.shellQuote(TESTS.resolve("python/list_with_botocore.py").toString());
    return run(variables, python + " " + script + " " + options);
  }

  private Run cli(String variables, String options) throws Exception {
    return run(variables, CommandLineProcess.inShell(LocalAws.shared()) + " list " + options);
  }

  /** A variable without a value is removed. */
  private Run run(String variables, String command) throws Exception {
    // Each run refreshes the expired token in its file.
    writeToken("company", "2020-01-01T00:00:00Z");
    writeToken("https://company.test/start", "2099-01-01T00:00:00Z");
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", command).directory(home.toFile()).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(Set.of("PATH"));
    environment.putAll(AWS.environment(home));
    environment.putAll(Map.of("SNAPSHOT_BUCKET", "snapshots", "CLUSTER_NAME", "production"));
    Pattern.compile("(\\w+)=(\\S*)")
        .matcher(variables)
        .results()
        .forEach(one -> environment.put(one.group(1), one.group(2)));
    environment.values().removeIf(String::isEmpty);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    int exitCode = process.waitFor();
    return new Run(
        exitCode, output, String.join(", ", AWS.takeRequests()).replace(".amazonaws.com", ""));
  }

  private void writeToken(String name, String expiry) throws Exception {
    String hash =
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(name.getBytes(UTF_8)));
    Files.writeString(
        home.resolve(".aws/sso/cache/" + hash + ".json"),
        """
        {"accessToken": "CACHED", "expiresAt": "%s", "refreshToken": "r", "clientId": "c", "clientSecret": "s",
         "registrationExpiresAt": "2099-01-01T00:00:00Z", "region": "eu-central-1", "startUrl": "https://company.test/start"}
        """
            .formatted(expiry));
  }
}
