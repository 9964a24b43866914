package vaultsnapshot.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import mockwebserver3.MockWebServer;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.StsClientBuilder;
import software.amazon.awssdk.services.sts.model.StsException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.fakes.LoopbackServer;

/** {@code SameAsBotocoreIT} covers the logins that need AWS. */
final class AwsSessionsTest {
  private static final String KEYS = "aws_access_key_id = KEYS\naws_secret_access_key = s\n";
  private static final Optional<String> OPS = Optional.of("ops");

  @TempDir private Path home;

  @Test
  void optionsOfOneCommandDontReachAnother() throws IOException {
    AwsSessions first = choice("[profile ops]\nregion = eu-west-1\n[profile dev]");
    first.useOptions(Optional.of("dev"), Optional.of("us-east-2"));
    AwsSessions second = choice("[profile ops]\nregion = eu-west-1\n[profile dev]");

    assertThat(first.configuredOrEc2Region(OPS)).contains("us-east-2");
    assertThat(first.optionsToSuggest()).isEqualTo(" --profile dev --region us-east-2");
    assertThat(second.configuredOrEc2Region(OPS)).contains("eu-west-1");
    assertThat(second.optionsToSuggest()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void profileLogsInOnceForAllRegions(int exitCode) throws IOException {
    Path runs = home.resolve("runs");
    AwsSessions aws =
        choice(
            "[default]\ncredential_process = echo >> '%s' && echo '%s' && exit %d"
                .formatted(
                    runs,
                    Json.of("Version", 1, "AccessKeyId", "A", "SecretAccessKey", "s"),
                    exitCode));

    for (AwsSession session :
        List.of(
            aws.session(Optional.of("default"), "eu-west-1"),
            aws.session(Optional.empty(), "us-east-2"))) {
      assertThat(Assertions.catchThrowable(session::requireCredentials) == null)
          .isEqualTo(exitCode == 0);
    }
    assertThat(Files.readAllLines(runs)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "role_arn = r, exactly one of source_profile and credential_source",
    "role_arn = r;source_profile = ops, is circular",
    "role_arn = r;source_profile = gone, source_profile that doesn't exist",
    "role_arn = r;credential_source = Other, unknown credential_source",
    "role_arn = r;credential_source = Environment, needs AWS_ACCESS_KEY_ID",
    "aws_secret_access_key = canary, needs both",
    "sso_start_url = https://company.test, has no sso_account_id",
    "sso_session = gone;sso_account_id = 1;sso_role_name = r, sso_session that doesn't exist",
    "ca_bundle = ~/missing.pem, ca_bundle in the AWS profile 'ops' names a file that can't be read",
    "ca_bundle = ~/.aws/config, contains no certificate",
    "region = eu-west-1;canary, on line 3"
  })
  void wrongSettingIsNamed(String settings, String message) throws IOException {
    AwsSessions aws = choice("[profile ops]\n" + settings.replace(';', '\n'));

    assertThatThrownBy(() -> aws.session(OPS, "eu-west-1").requireCredentials())
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("canary");
  }

  @Test
  void nameWithASpaceWorksAfterTheSuggestedRename() throws IOException {
    assertThatThrownBy(
            () -> choice("[profile 'my ops']\n" + KEYS).session(Optional.of("my ops"), "eu-west-1"))
        .hasMessageContaining("Rename the profile");
    AwsSession renamed =
        choice("[profile my-ops]\n" + KEYS).session(Optional.of("my-ops"), "eu-west-1");
    assertThat(renamed.requireCredentials().accessKeyId()).isEqualTo("KEYS");
  }

  @Test
  void maxAttemptsAppliesUnlessAClientHasItsOwnStrategy() throws IOException {
    AwsSession session =
        choice("[profile ops]\nmax_attempts = 2\n" + KEYS).session(OPS, "eu-west-1");

    assertThat(attempts(session, StsClient.builder())).isEqualTo(2);
    assertThat(
            attempts(
                session,
                StsClient.builder()
                    .overrideConfiguration(
                        own -> own.retryStrategy(AwsRetryStrategy.doNotRetry()))))
        .isOne();
  }

  private static int attempts(AwsSession session, StsClientBuilder builder) {
    try (MockWebServer down =
            LoopbackServer.start(Optional.empty(), _ -> LoopbackServer.text(503, ""));
        StsClient sts =
            session.buildClient(
                builder.endpointOverride(down.url("/").uri()), Apache5HttpClient.builder())) {
      assertThatThrownBy(sts::getCallerIdentity).isInstanceOf(StsException.class);
      return down.getRequestCount();
    }
  }

  private AwsSessions choice(String config) throws IOException {
    Files.writeString(Files.createDirectories(home.resolve(".aws")).resolve("config"), config);
    return new AwsSessions(Map.of("HOME", home.toString(), "AWS_EC2_METADATA_DISABLED", "true"));
  }
}
