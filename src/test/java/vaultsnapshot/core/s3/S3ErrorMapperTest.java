package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;

import java.net.UnknownHostException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.model.S3Exception;
import vaultsnapshot.core.config.StorageSettings;

final class S3ErrorMapperTest {
  private static final StorageSettings SETTINGS = new StorageSettings("kms-backups", "prod", false);

  @Test
  void deniedActionIsNamedAlsoIfBucketNameContainsKms() {
    String denial =
        "User: arn:aws:sts::123456789012:assumed-role/backup/function is not authorized to perform:"
            + " s3:PutObject on resource: \"arn:aws:s3:::kms-backups/prod/a.snap\" because no"
            + " identity-based policy allows the s3:PutObject action";
    assertThat(explain(S3Operation.PUT, 403, "AccessDenied", denial))
        .is(PERMANENT)
        .hasMessage(
            "s3://kms-backups/prod/a.snap: PutObject failed: AccessDenied '"
                + denial
                + "' (HTTP 403, request id REQUEST1). Allow s3:PutObject on"
                + " arn:aws:s3:::kms-backups/prod/* in the IAM role's policy");
  }

  @Test
  void demandedEncryptionHeaderIsNamed() {
    String denial =
        "User: arn:aws:sts::123456789012:assumed-role/backup/function is not authorized to perform:"
            + " s3:PutObject on resource: \"arn:aws:s3:::kms-backups/prod/a.snap\" with an explicit"
            + " deny in a service control policy";
    assertThat(explain(S3Operation.CREATE_UPLOAD, 403, "AccessDenied", denial))
        .hasMessageContaining(
            "only requires an encryption header, leave it, and set EncryptionKey");
  }

  @ParameterizedTest
  @CsvSource({
    "backups, eu-west-1, arn:aws:s3:::backups/prod/*",
    "backups, cn-north-1, arn:aws-cn:s3:::backups/prod/*",
    "backups, us-gov-west-1, arn:aws-us-gov:s3:::backups/prod/*",
    "a-1b2c3d-s3alias, eu-west-1, arn:aws:s3:eu-west-1:ACCOUNT:accesspoint/NAME/object/prod/*"
  })
  void hintNamesTheArnThatPoliciesNeed(String bucket, String region, String arn) {
    S3ErrorMapper mapper =
        new S3ErrorMapper(
            new StorageSettings(bucket, "prod", false),
            Region.of(region),
            S3Operation.PUT,
            "prod/a.snap");
    assertThat(mapper.explain(error(403, "AccessDenied", "Access Denied")))
        .hasMessageContaining("Allow s3:PutObject on " + arn + " in");
  }

  @Test
  void errorWithoutCodeIsExplainedByItsStatus() {
    assertThat(explain(S3Operation.HEAD, 503, "", ""))
        .is(TEMPORARY)
        .hasMessageStartingWith(
            "s3://kms-backups/prod/a.snap: HeadObject failed: HTTP 503 (request id REQUEST1). S3 has"
                + " a problem or is overloaded");
  }

  @Test
  void missingCredentialsArePermanent() {
    SdkClientException failure =
        SdkClientException.create("Unable to load credentials from any of the providers");
    assertThat(
            new S3ErrorMapper(SETTINGS, Region.EU_WEST_1, S3Operation.LIST, "prod/")
                .explain(failure))
        .is(PERMANENT)
        .hasMessageContainingAll("there are no AWS credentials", "AWS_PROFILE");
  }

  @Test
  void brokenHandshakeIsRetryable() {
    SdkClientException failure =
        SdkClientException.create(
            "failed", new SSLException("Remote host terminated the handshake"));
    assertThat(
            new S3ErrorMapper(SETTINGS, Region.EU_WEST_1, S3Operation.LIST, "prod/")
                .explain(failure))
        .is(TEMPORARY);
  }

  @Test
  void unknownHostIsRetryable() {
    SdkClientException failure =
        SdkClientException.create("failed", new UnknownHostException("s3.example"));
    assertThat(
            new S3ErrorMapper(SETTINGS, Region.EU_WEST_1, S3Operation.LIST, "prod/")
                .explain(failure))
        .is(TEMPORARY)
        .hasMessageContaining("UnknownHostException: s3.example. This host name can't be resolved");
  }

  @ParameterizedTest
  @CsvSource({
    "kms-backups.minio.example.com, S3_PATH_STYLE=true",
    "kms-backups.s3.eu-west-1.amazonaws.com, Check DNS"
  })
  void unknownHostOfTheBucketNamesThePathStyle(String host, String hint) {
    SdkClientException failure =
        SdkClientException.create("failed", new UnknownHostException(host));
    assertThat(
            new S3ErrorMapper(SETTINGS, Region.EU_WEST_1, S3Operation.LIST, "prod/")
                .explain(failure))
        .hasMessageContaining(hint);
  }

  @Test
  void refusalOfAProxyIsRecognised() {
    AwsServiceException refusal = S3Exception.builder().statusCode(403).build();
    assertThat(
            new S3ErrorMapper(SETTINGS, Region.EU_WEST_1, S3Operation.LIST, "prod/")
                .explain(refusal))
        .hasMessageContaining("may have come from a proxy. Check HTTPS_PROXY and NO_PROXY");
  }

  private static BucketException explain(
      S3Operation operation, int status, String code, String message) {
    return new S3ErrorMapper(SETTINGS, Region.EU_WEST_1, operation, "prod/a.snap")
        .explain(error(status, code, message));
  }

  private static AwsServiceException error(int status, String code, String message) {
    return S3Exception.builder()
        .statusCode(status)
        .requestId("REQUEST1")
        .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).errorMessage(message).build())
        .build();
  }
}
