package vaultsnapshot.lambda;

import java.net.URI;
import java.util.Optional;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import vaultsnapshot.core.aws.AwsHttpClients;
import vaultsnapshot.core.aws.FunctionRetries;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.S3Clients;

/** Builds the S3 client for the backup function and the audit function. */
final class FunctionS3 {
  private FunctionS3() {}

  static S3Client client(StorageSettings settings, Optional<URI> endpoint) {
    S3ClientBuilder builder =
        S3Clients.builder(settings, AwsHttpClients.builder(), FunctionRetries.strategy());
    endpoint.ifPresent(builder::endpointOverride);
    return builder.build();
  }
}
