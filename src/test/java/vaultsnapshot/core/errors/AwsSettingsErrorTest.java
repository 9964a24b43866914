package vaultsnapshot.core.errors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.time.Instant;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.secret.SecretStore;
import vaultsnapshot.support.servers.aws.LocalAws;

final class AwsSettingsErrorTest {
  @AutoClose private final MockWebServer server = new MockWebServer();

  @BeforeEach
  void start() throws IOException {
    server.start();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fipsOrDualStackWithAnAddressIsAnErrorOfTheSettings(boolean fips) {
    Instant deadline = Instant.now().plusSeconds(60);
    try (S3Client s3 =
            local(S3Client.builder())
                .forcePathStyle(true)
                .fipsEnabled(fips)
                .dualstackEnabled(!fips)
                .build();
        SecretsManagerClient secrets =
            local(SecretsManagerClient.builder())
                .fipsEnabled(fips)
                .dualstackEnabled(!fips)
                .build()) {
      Bucket bucket = new Bucket(s3, new StorageSettings("backups", "prod", true), deadline);
      BucketException failure =
          catchThrowableOfType(BucketException.class, bucket.configuration()::isVersioned);
      assertThat(failure)
          .hasMessageContaining("AWS_USE_FIPS_ENDPOINT")
          .hasMessageNotContaining("NAT");
      assertThat(failure.canRetry()).isFalse();
      assertThatThrownBy(() -> new SecretStore(secrets, "login").read(deadline))
          .hasMessageContaining("AWS_USE_DUALSTACK_ENDPOINT")
          .hasMessageNotContaining("NAT");
    }
    assertThat(server.getRequestCount()).isZero();
  }

  @Test
  void unreadableAnswerIsNoErrorOfTheSettings() {
    server.enqueue(
        new MockResponse.Builder()
            .body("<ListBucketResult><KeyCount>x</KeyCount></ListBucketResult>")
            .build());
    try (S3Client s3 = local(S3Client.builder()).forcePathStyle(true).build()) {
      SdkClientException failure =
          catchThrowableOfType(
              SdkClientException.class, () -> s3.listObjectsV2(list -> list.bucket("backups")));
      assertThat(AwsSettingsError.explain(failure)).isEmpty();
    }
  }

  private <B extends AwsClientBuilder<B, ?>> B local(B builder) {
    return builder
        .region(Region.EU_WEST_1)
        .credentialsProvider(LocalAws.credentials())
        .endpointOverride(server.url("/").uri());
  }
}
