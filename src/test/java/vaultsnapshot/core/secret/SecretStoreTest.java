package vaultsnapshot.core.secret;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;

import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;

final class SecretStoreTest {
  private static final Login PASSWORD =
      new Login.Userpass("userpass", "u", new Secret("p\u00E4\nss"));

  @AutoClose private final MockWebServer server = new MockWebServer();
  @AutoClose private SecretsManagerClient client;

  @BeforeEach
  void start() throws IOException {
    server.start();
    client =
        SecretsManagerClient.builder()
            .endpointOverride(URI.create(server.url("/").toString()))
            .region(Region.EU_WEST_1)
            .credentialsProvider(
                StaticCredentialsProvider.create(AwsBasicCredentials.create("AKID", "key")))
            .overrideConfiguration(
                configuration -> configuration.retryStrategy(retry -> retry.maxAttempts(1)))
            .httpClientBuilder(Apache5HttpClient.builder())
            .build();
  }

  @Test
  void textAndBinarySecretsAreRead() throws IOException {
    answer(200, "{\"SecretString\":\"{\\\"token\\\":\\\"t\\\"}\"}");
    assertThat(read().login()).isEqualTo(new Login.Token(new Secret("t")));
    byte[] binary = "{\"token\":\"t\"}".getBytes(UTF_8);
    answer(200, "{\"SecretBinary\":\"" + Base64.getEncoder().encodeToString(binary) + "\"}");
    assertThat(read().login()).isEqualTo(new Login.Token(new Secret("t")));
  }

  /** Editors, PowerShell and the AWS CLI for Windows store secrets in these forms. */
  @Test
  void secretsInOtherEncodingsAreRead() throws IOException {
    String json = "{\"username\":\"u\",\n\"password\":\"p\u00E4\nss\"}";
    for (byte[] file :
        List.of(
            ("\uFEFF" + json).getBytes(UTF_8),
            ("\uFEFF" + json).getBytes(UTF_16LE),
            ("\uFEFF" + json).getBytes(UTF_16BE))) {
      answer(200, "{\"SecretBinary\":\"" + Base64.getEncoder().encodeToString(file) + "\"}");
      assertThat(read().login()).isEqualTo(PASSWORD);
      answer(200, secretString(new String(file, Charset.forName("windows-1252"))));
      assertThat(read().login()).isEqualTo(PASSWORD);
    }
    answer(200, secretString("\uFEFF" + json));
    assertThat(read().login()).isEqualTo(PASSWORD);
    answer(200, secretString(new JsonPrimitive(json).toString()));
    assertThat(read().login()).as("JSON in a JSON string").isEqualTo(PASSWORD);
  }

  private static String secretString(String secret) {
    return Json.of("SecretString", secret).toString();
  }

  @Test
  void wrongKeyIsReportedWithoutItsValue() {
    answer(200, "{\"SecretString\":\"{\\\"tokn\\\":\\\"canary\\\"}\"}");
    assertThatThrownBy(this::read)
        .isInstanceOf(InvalidInputException.class)
        .hasMessageStartingWith("The Secrets Manager secret vault/production")
        .hasMessageContaining("tokn")
        .hasMessageNotContaining("canary");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ResourceNotFoundException | can't find the specified secret. | CREDENTIALS_SECRET",
        "ResourceNotFoundException | for staging label: AWSCURRENT | put-secret-value",
        "AccessDeniedException | is not authorized | needs secretsmanager:GetSecretValue",
        "AccessDeniedException | Access to KMS is not allowed | kms:Decrypt",
        "InternalServiceError | later | InternalServiceError 'later'"
      })
  void errorSaysHowToFixIt(String code, String message, String advice) {
    answer(400, "{\"__type\":\"" + code + "\",\"message\":\"" + message + "\"}");
    assertThatThrownBy(this::read)
        .is(PERMANENT)
        .hasMessageStartingWith(
            "The Secrets Manager secret vault/production couldn't be read: " + code)
        .hasMessageContaining(advice);
  }

  @Test
  void secretIsReadInItsOwnRegion() {
    String arn = "arn:aws:secretsmanager:us-west-2:123456789012:secret:vault-AbCdEf";
    try (SecretsManagerClient own = SecretStore.newClient(arn, Optional.empty())) {
      assertThat(own.serviceClientConfiguration().region()).isEqualTo(Region.US_WEST_2);
    }
  }

  @Test
  void connectionErrorNamesTheVpcEndpoint() {
    server.close();
    assertThatThrownBy(this::read)
        .is(PERMANENT)
        .hasMessageContaining("NAT gateway or the interface endpoint");
  }

  @Test
  void secretIsNotRequestedAfterTheDeadline() {
    SecretStore store = new SecretStore(client, "vault/production");
    assertThatThrownBy(() -> store.read(Instant.now().minusSeconds(1)))
        .is(PERMANENT)
        .hasMessageContaining("the run timed out");
    assertThat(server.getRequestCount()).isZero();
  }

  private ClusterSecret read() throws IOException {
    return new SecretStore(client, "vault/production").read(Instant.now().plusSeconds(30));
  }

  private void answer(int status, String body) {
    server.enqueue(
        new MockResponse.Builder()
            .code(status)
            .setHeader("Content-Type", "application/x-amz-json-1.1")
            .body(body)
            .build());
  }
}
