package vaultsnapshot.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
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
    assertThat(endpoints("", "")).isEqualTo(new AwsEndpoints(Optional.empty(), Optional.empty()));
    assertThat(endpoints(a.get().toString(), "")).isEqualTo(new AwsEndpoints(a, a));
    assertThat(endpoints("", b.get().toString())).isEqualTo(new AwsEndpoints(b, Optional.empty()));
    assertThat(endpoints(a.get().toString(), b.get().toString())).isEqualTo(new AwsEndpoints(b, a));
    assertThat(problems.messages()).isEmpty();
  }

  /** Ignoring the value would send a test to the real AWS. */
  @ParameterizedTest
  @ValueSource(strings = {"localhost:4566", "http://", "http://a b", "4566"})
  void wrongEndpointIsRefused(String text) {
    endpoints(text, "");
    assertThat(problems.messages())
        .singleElement()
        .asString()
        .startsWith("AWS_ENDPOINT_URL isn't a valid URL");
  }

  private AwsEndpoints endpoints(String all, String s3) {
    return AwsEndpoints.read(
        new Environment(Map.of("AWS_ENDPOINT_URL", all, "AWS_ENDPOINT_URL_S3", s3), problems));
  }
}
