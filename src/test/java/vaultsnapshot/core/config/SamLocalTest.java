package vaultsnapshot.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.aws.AwsEndpoints;
import vaultsnapshot.core.errors.InputProblems;

final class SamLocalTest {
  private final InputProblems problems = new InputProblems();

  @Test
  void onlyWrongSettingsOfALocalRunGetAdvice() {
    Environment local = new Environment(Map.of("AWS_SAM_LOCAL", "true"), problems);
    SamLocal.addEnvJsonHint(local);
    assertThat(problems.messages()).isEmpty();
    Settings.read(local);
    SamLocal.addEnvJsonHint(new Environment(Map.of(), problems));
    assertThat(problems.messages()).noneMatch(problem -> problem.contains("--env-vars"));
    SamLocal.addEnvJsonHint(local);
    assertThat(problems.messages().getLast()).contains("--env-vars", "env.example.json");
  }

  @Test
  void localSnapshotDoesNotRecordTheDefaultDays() {
    Map<String, String> variables =
        Map.of("AWS_SAM_LOCAL", "true", "RETENTION_DAYS", "2,14,60,400");
    assertThat(Settings.read(new Environment(variables, problems)).storage().retentionDays())
        .isEmpty();
  }

  @Test
  void emptyEndpointIsNoAddress() {
    Optional<URI> a = Optional.of(URI.create("http://127.0.0.1:1"));
    Optional<URI> b = Optional.of(URI.create("http://127.0.0.1:2"));
    assertThat(s3Endpoint("", "")).isEmpty();
    assertThat(s3Endpoint(a.get().toString(), "")).isEqualTo(a);
    assertThat(s3Endpoint("", b.get().toString())).isEqualTo(b);
    assertThat(s3Endpoint(a.get().toString(), b.get().toString())).isEqualTo(b);
    assertThat(problems.messages()).isEmpty();
  }

  /** Ignoring the value would send a test to the real AWS. */
  @ParameterizedTest
  @ValueSource(strings = {"localhost:4566", "http://", "http://a b", "4566"})
  void wrongEndpointIsRefused(String text) {
    s3Endpoint(text, "");
    s3Endpoint(text, "");
    assertThat(problems.messages())
        .singleElement()
        .asString()
        .startsWith("AWS_ENDPOINT_URL isn't a valid URL");
  }

  private Optional<URI> s3Endpoint(String all, String s3) {
    Map<String, String> variables =
        Map.of(
            "AWS_ENDPOINT_URL",
            all,
            "AWS_ENDPOINT_URL_S3",
            s3,
            "AWS_ENDPOINT_URL_SECRETS_MANAGER",
            "");
    return AwsEndpoints.overrideSdkIfBlank(
        "s3", new Environment(variables, problems), Optional.empty());
  }

  @AfterEach
  void letTheSdkReadEndpointsAgain() {
    System.clearProperty("aws.ignoreConfiguredEndpointUrls");
  }
}
