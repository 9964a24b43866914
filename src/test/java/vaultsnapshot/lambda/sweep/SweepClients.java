package vaultsnapshot.lambda.sweep;

import java.net.URI;
import java.time.Instant;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.StandardRetryStrategy;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import vaultsnapshot.core.aws.FunctionRetries;
import vaultsnapshot.core.s3.S3Clients;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.servers.aws.LocalAws;

/** Builds clients for LocalStack, or for a proxy in front of it. */
final class SweepClients {
  private SweepClients() {}

  /** Returns the functions' S3 client, except that it doesn't wait between attempts. */
  static S3Client s3(URI address, int keysPerPage) {
    S3ClientBuilder builder = S3Clients.builder(FakeBucket.SETTINGS, http(), immediateRetries());
    return builder
        .overrideConfiguration(
            builder.overrideConfiguration().toBuilder()
                .addExecutionInterceptor(new Listings(keysPerPage))
                .build())
        .endpointOverride(address)
        .region(Region.of(LocalAws.REGION))
        .credentialsProvider(LocalAws.credentials())
        .build();
  }

  static SecretsManagerClient secretsManager(URI address) {
    return SecretsManagerClient.builder()
        .overrideConfiguration(override -> override.retryStrategy(immediateRetries()))
        .httpClientBuilder(http())
        .endpointOverride(address)
        .region(Region.of(LocalAws.REGION))
        .credentialsProvider(LocalAws.credentials())
        .build();
  }

  private static StandardRetryStrategy immediateRetries() {
    return FunctionRetries.strategy().toBuilder()
        .backoffStrategy(BackoffStrategy.retryImmediately())
        .build();
  }

  private static Apache5HttpClient.Builder http() {
    return Apache5HttpClient.builder()
        .tlsTrustManagersProvider(() -> new TrustManager[] {LocalAws.shared().ca().trustManager()});
  }

  /** Shortens the pages, and dates each object by its key, because S3's clock can't be set. */
  private record Listings(int keysPerPage) implements ExecutionInterceptor {
    @Override
    public SdkRequest modifyRequest(Context.ModifyRequest call, ExecutionAttributes attributes) {
      return call.request() instanceof ListObjectsV2Request list
          ? list.copy(page -> page.maxKeys(keysPerPage))
          : call.request();
    }

    @Override
    public SdkResponse modifyResponse(Context.ModifyResponse call, ExecutionAttributes attributes) {
      return call.response() instanceof ListObjectsV2Response page && page.hasContents()
          ? page.copy(it -> it.contents(page.contents().stream().map(Listings::dated).toList()))
          : call.response();
    }

    private static S3Object dated(S3Object object) {
      String time =
          object.key().replaceFirst(".*(\\d{4})(..)(..T..)(..)(..)Z.*", "$1-$2-$3:$4:$5Z");
      return object.copy(it -> it.lastModified(Instant.parse(time)));
    }
  }
}
