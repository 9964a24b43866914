package vaultsnapshot.core.s3;

import java.time.Duration;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.retries.StandardRetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.AwsErrorResponse;

/** Builds S3 clients. The SDK finds region, credentials and endpoint itself. */
public final class S3Clients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** A slow CompleteMultipartUpload doesn't exceed this, because S3 sends whitespace meanwhile. */
  private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);

  private static final int CLI_MAX_ATTEMPTS = 4;
  private static final int MAX_CONNECTIONS = 8;

  private S3Clients() {}

  /** Returns a builder for the CLI, whose retries are brief because a user waits. */
  public static S3ClientBuilder builder(
      StorageSettings settings, Apache5HttpClient.Builder httpBuilder) {
    return builder(
        settings,
        httpBuilder,
        AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(CLI_MAX_ATTEMPTS).build());
  }

  /**
   * Returns a builder that sends checksums only as headers. S3 with Object Lock needs a header, and
   * some S3-compatible stores refuse the trailers that the SDK sends by default.
   */
  public static S3ClientBuilder builder(
      StorageSettings settings,
      Apache5HttpClient.Builder httpBuilder,
      StandardRetryStrategy retries) {
    return S3Client.builder()
        .httpClientBuilder(
            httpBuilder
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(SOCKET_TIMEOUT)
                .connectionAcquisitionTimeout(SOCKET_TIMEOUT)
                .maxConnections(MAX_CONNECTIONS))
        .forcePathStyle(settings.usesPathStyle())
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .overrideConfiguration(override ->
            override
                .addExecutionInterceptor(new RequiredResults())
                .retryStrategy(
                    retries.toBuilder()
                        // Retry on invalid XML, which usually is a page from a proxy.
                        .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class)
                        .retryOnException(S3Clients::isIncompleteBody)
                        .build()));
  }

  /** S3 stores nothing of a request whose body was cut off on its way, and responds with 400. */
  private static boolean isIncompleteBody(Throwable failure) {
    return failure instanceof AwsServiceException error
        && new AwsErrorResponse(error).codeOrStatus().equals("IncompleteBody");
  }
}
