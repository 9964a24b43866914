package vaultsnapshot.core.vault.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.support.fakes.AwsLoginBody;

/** Decodes the body as Vault does, and recomputes the signature as STS does. */
final class AwsIamLoginRequestTest {
  private static final String SECRET_KEY = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";
  private static final AwsCredentialsIdentity ROLE =
      AwsSessionCredentialsIdentity.create("ASIAEXAMPLE", SECRET_KEY, "session+token/==");
  private static final Instant NOW = Instant.parse("2026-11-23T02:00:07Z");
  private static final Login.Aws PLAIN =
      new Login.Aws("aws", Optional.empty(), Optional.empty(), Optional.empty(), List.of());
  private static final Login.Aws REGIONAL =
      new Login.Aws(
          "aws",
          Optional.of("backup"),
          Optional.of("vault.example.com"),
          Optional.of("eu-west-1"),
          List.of());

  @Test
  void requestIsGetCallerIdentityAtGlobalEndpoint() {
    JsonObject body = AwsIamLoginRequest.signedBody(PLAIN, ROLE, NOW);
    assertThat(body.keySet())
        .containsExactlyInAnyOrder(
            "iam_http_request_method",
            "iam_request_url",
            "iam_request_body",
            "iam_request_headers");
    assertThat(body.get("iam_http_request_method").getAsString()).isEqualTo("POST");
    assertThat(decoded(body, "iam_request_url")).isEqualTo("https://sts.amazonaws.com/");
    assertThat(decoded(body, "iam_request_body"))
        .isEqualTo("Action=GetCallerIdentity&Version=2011-06-15");
    assertThat(header(body, "Host")).isEqualTo("sts.amazonaws.com");
    assertThat(header(body, "X-Amz-Date")).isEqualTo("20261123T020007Z");
    assertThat(header(body, "Authorization"))
        .startsWith("AWS4-HMAC-SHA256 Credential=ASIAEXAMPLE/20261123/us-east-1/sts/aws4_request,");
  }

  @Test
  void loginSetsRoleAndRegionalEndpoint() {
    JsonObject body = AwsIamLoginRequest.signedBody(REGIONAL, ROLE, NOW);
    assertThat(body.get("role").getAsString()).isEqualTo("backup");
    assertThat(decoded(body, "iam_request_url")).isEqualTo("https://sts.eu-west-1.amazonaws.com/");
    assertThat(header(body, "Host")).isEqualTo("sts.eu-west-1.amazonaws.com");
    assertThat(header(body, "Authorization")).contains("/20261123/eu-west-1/sts/aws4_request,");
  }

  @ParameterizedTest
  @CsvSource({
    "cn-north-1, amazonaws.com.cn",
    "eusc-de-east-1, amazonaws.eu",
    "us-gov-west-1, amazonaws.com",
    "xx-future-1, amazonaws.com"
  })
  void hostIsInTheRegionsPartition(String region, String domain) {
    Login.Aws login =
        new Login.Aws("aws", Optional.empty(), Optional.empty(), Optional.of(region), List.of());
    assertThat(header(AwsIamLoginRequest.signedBody(login, ROLE, NOW), "Host"))
        .isEqualTo("sts." + region + "." + domain);
  }

  @Test
  void signatureAndSessionTokenAreSecrets() {
    JsonObject body = AwsIamLoginRequest.signedBody(PLAIN, ROLE, NOW);
    String authorization = header(body, "Authorization");
    assertThat(AwsIamLoginRequest.secretsIn(body))
        .extracting(Secret::value)
        .contains(
            body.get("iam_request_headers").getAsString(),
            authorization,
            authorization.substring(authorization.indexOf("Signature=") + "Signature=".length()),
            "session+token/==");
  }

  @Test
  void allHeadersAreSignedAndAcceptedByVault() {
    JsonObject body = AwsIamLoginRequest.signedBody(REGIONAL, ROLE, NOW);
    assertThat(headers(body).keySet())
        .containsExactlyInAnyOrder(
            "Host",
            "Content-Type",
            "X-Amz-Date",
            "X-Amz-Security-Token",
            "x-amz-content-sha256",
            "X-Vault-AWS-IAM-Server-ID",
            "Authorization");
    assertThat(header(body, "X-Amz-Security-Token")).isEqualTo("session+token/==");
    assertThat(header(body, "X-Vault-AWS-IAM-Server-ID")).isEqualTo("vault.example.com");
    assertThat(new AwsLoginBody(body).signedHeaders())
        .containsExactly(
            "content-type",
            "host",
            "x-amz-content-sha256",
            "x-amz-date",
            "x-amz-security-token",
            "x-vault-aws-iam-server-id");
  }

  @Test
  void userCredentialsSendNoSessionToken() {
    AwsCredentialsIdentity user = AwsCredentialsIdentity.create("AKIAEXAMPLE", SECRET_KEY);
    assertThat(headers(AwsIamLoginRequest.signedBody(PLAIN, user, NOW)).keySet())
        .doesNotContain("X-Amz-Security-Token");
  }

  @Test
  void signatureMatchesStsComputation() {
    for (Login.Aws login : new Login.Aws[] {PLAIN, REGIONAL}) {
      JsonObject body = AwsIamLoginRequest.signedBody(login, ROLE, NOW);
      assertThat(new AwsLoginBody(body).recomputed(SECRET_KEY))
          .isEqualTo(new AwsLoginBody(body).signature());
    }
  }

  private static JsonObject headers(JsonObject body) {
    return new AwsLoginBody(body).headers();
  }

  private static String header(JsonObject body, String name) {
    return new AwsLoginBody(body).header(name).orElseThrow();
  }

  private static String decoded(JsonObject body, String name) {
    return new AwsLoginBody(body).decoded(name);
  }
}
