package vaultsnapshot.recovery.snapshot.seal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.support.fakes.NoAws;

/** The AWS SDK reads its settings from system properties, which other tests must not see. */
@Isolated
final class AwsKmsTest {
  private static final String LOST = "arn:aws:kms:eu-central-1:111122223333:key/mrk-1234";
  private static final String REPLICA = "arn:aws:kms:eu-west-1:111122223333:key/mrk-1234";

  private final SealCipher key =
      new SealServices(NoAws.sealCredentials(), _ -> {})
          .cipherFor(new Seal("awskms", LOST, ByteBuffer.allocate(0)));

  @AutoClose private final MockWebServer kms = new MockWebServer();
  private Map<String, String> properties = Map.of();

  @BeforeEach
  void start() throws IOException {
    kms.start();
    properties =
        Map.of(
            "aws.endpointUrlKms", kms.url("/").toString(),
            "aws.region", "eu-west-1",
            "aws.accessKeyId", "AKID",
            "aws.secretAccessKey", "key");
    System.getProperties().putAll(properties);
  }

  @AfterEach
  void removeProperties() {
    properties.keySet().forEach(System::clearProperty);
  }

  @Test
  void replicaInTheUsersRegionDecrypts() throws Exception {
    answer(200, "{\"Plaintext\":\"c2VjcmV0\"}");
    assertThat(key.unwrap(LOST, new byte[] {1})).asString().isEqualTo("secret");
    assertThat(usedKey()).isEqualTo(REPLICA);
  }

  @Test
  void keyInItsOwnRegionDecryptsIfThereIsNoReplica() throws Exception {
    answer(400, "{\"__type\":\"NotFoundException\"}");
    answer(200, "{\"Plaintext\":\"c2VjcmV0\"}");
    assertThat(key.unwrap(LOST, new byte[] {1})).asString().isEqualTo("secret");
    assertThat(usedKey()).isEqualTo(REPLICA);
    assertThat(usedKey()).isEqualTo(LOST);
  }

  @Test
  void errorNamesTheSettingForAReplica() {
    answer(400, "{\"__type\":\"NotFoundException\"}");
    answer(400, "{\"__type\":\"DisabledException\"}");
    assertThatThrownBy(() -> key.unwrap(LOST, new byte[] {1}))
        .isInstanceOf(ExplainedException.class)
        .hasMessageContaining("set AWS_REGION to a replica's Region");
  }

  @Test
  void errorKeepsTheAnswerOfTheReplica() {
    answer(400, "{\"__type\":\"AccessDeniedException\",\"message\":\"not for this role\"}");
    answer(400, "{\"__type\":\"KeyUnavailableException\",\"message\":\"Region is down\"}");
    assertThatThrownBy(() -> key.unwrap(LOST, new byte[] {1}))
        .hasMessageContainingAll("Region is down", "not for this role", "allow kms:Decrypt")
        .hasMessageNotContaining("set AWS_REGION");
  }

  private String usedKey() throws InterruptedException {
    return JsonParser.parseString(kms.takeRequest().getBody().utf8())
        .getAsJsonObject()
        .get("KeyId")
        .getAsString();
  }

  private void answer(int status, String body) {
    kms.enqueue(new MockResponse.Builder().code(status).body(body).build());
  }
}
