package vaultsnapshot.core.s3;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.AwsErrorResponse;

/** Says how to fix an error that S3 returned. */
record S3ErrorHints(StorageSettings settings, Region region, S3Operation operation) {
  private static final String REGION_HEADER = "x-amz-bucket-region";

  /**
   * Matches the detailed reason in an AccessDenied message, which S3 gives only to callers in the
   * bucket's own account or organization. See 'Troubleshoot access denied (403 Forbidden) errors'
   * in the S3 user guide.
   */
  private static final Pattern DENIAL_REASON =
      Pattern.compile(
          "is not authorized to perform: (?<action>\\S+) on resource: \\S+ (?:with an explicit deny in an? (?<denying>.+)|because no (?<lacking>.+) allows the \\S+ action)");

  private static final String ROLE_POLICY = "the IAM role's policy";

  private static final String LIST_BUCKET_HINT =
      ". Without s3:ListBucket, S3 returns 403 instead of 404 for a missing object";

  private static final String NOT_FROM_S3_ADVICE =
      "The response has no S3 error code, so it may have come from a proxy or gateway. Check HTTPS_PROXY, NO_PROXY and AWS_ENDPOINT_URL_S3";

  private static final String ALLOW_KMS_KEY_ADVICE =
      "Allow kms:GenerateDataKey and kms:Decrypt on the bucket's key in "
          + ROLE_POLICY
          + " and in the key policy. Check that the key is enabled and in the bucket's region";

  private static final String WITH_KEY_ID =
      "with the key's ARN as --key-id. For a stored object, 'aws s3api head-object' shows the ARN as SSEKMSKeyId";

  private static final String DELETED_KEY_ADVICE =
      "A deleted key can't be recovered, so the snapshots that it encrypts are lost. Use another snapshot, or a replica";

  /** Returns advice on how to fix the error, or an empty string if S3's own message says enough. */
  String adviceFor(AwsErrorResponse response) {
    String code = response.codeOrStatus();
    if (rejectsCredentials(response)) {
      return "The AWS credentials are expired or wrong. On the command line, renew them. In Lambda, check the function's role";
    }
    String bucketSetting = "SNAPSHOT_BUCKET ('" + settings.bucket() + "')";
    return switch (code) {
      case "NoSuchBucket" -> "The bucket doesn't exist. Create it, or correct " + bucketSetting;
      case "InvalidBucketName" -> "The bucket's name is invalid. Correct " + bucketSetting;
      case "PermanentRedirect",
          "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException",
          "HTTP 301" ->
          "The bucket is in %s. The Lambda function needs a bucket in its own region. For the CLI, set AWS_REGION to the bucket's region"
              .formatted(
                  response
                      .header(REGION_HEADER)
                      .map("the region "::concat)
                      .orElse("another region"));
      case "HTTP 400" ->
          "S3 gave no reason. Common causes are expired credentials or a bucket in another region";
      case "HTTP 404" -> NOT_FROM_S3_ADVICE;
      case "NotImplemented", "HTTP 501" ->
          operation == S3Operation.COMPLETE_UPLOAD || operation == S3Operation.PUT
              ? "Backups need an object store that accepts If-None-Match, so that they never overwrite a snapshot. Update your S3-compatible store, or use another one"
              : "Your S3-compatible store lacks this feature";
      case "MethodNotAllowed", "HTTP 405" ->
          operation == S3Operation.GET_POLICY
              ? "The bucket belongs to another AWS account, and S3 shows a bucket policy only to the owner's account. Use a bucket in the stack's account, and replicate the snapshots to the other account (docs/setup/replica.md)"
              : code.equals("HTTP 405") ? NOT_FROM_S3_ADVICE : "";
      case "RequestTimeTooSkewed" -> "This machine's clock is wrong. Correct it";
      case "InvalidObjectState" ->
          "The object is archived. Retrieve it with 'aws s3api restore-object', and try again when S3 has restored it";
      case "NoSuchUpload" ->
          "The multipart upload was aborted before it completed. Check whether a lifecycle rule or another program aborts uploads in this bucket";
      case "PreconditionFailed", "ConditionalRequestConflict", "OperationAborted" ->
          operation == S3Operation.GET
              ? "The object was replaced in S3 while this run was using it. Find out what else writes to this prefix, then retry"
              : "Another run or program was writing to the same key. Check what else writes to this prefix";
      case "InternalError", "ServiceUnavailable", "SlowDown", "HTTP 500", "HTTP 503" ->
          "S3 has a problem or is overloaded, and retries failed too. Try again later. If the error persists, check the AWS Health Dashboard";
      case "BadDigest", "InvalidDigest", "XAmzContentChecksumMismatch" ->
          "The data was corrupted in transit to S3. Check proxies and gateways in between";
      case "AccessDenied", "HTTP 403" ->
          accessDeniedAdvice(response.message()) + proxyHint(response.error());
      case "KMS.DisabledException" ->
          "The KMS key that encrypts this object is disabled, so nothing that it encrypts can be read or stored. Run 'aws kms enable-key' "
              + WITH_KEY_ID;
      case "KMS.KMSInvalidStateException", "KMS.InvalidStateException" ->
          "The KMS key that encrypts this object is probably pending deletion. Once its waiting period ends, every snapshot that it encrypts is lost for good. Run 'aws kms cancel-key-deletion' and then 'aws kms enable-key' now, "
              + WITH_KEY_ID;
      case "KMS.NotFoundException" ->
          operation == S3Operation.GET || operation == S3Operation.HEAD
              ? "The KMS key that encrypts this object doesn't exist. " + DELETED_KEY_ADVICE
              : "The KMS key for new objects doesn't exist in the bucket's region. Correct the bucket's default encryption, or EncryptionKey (a stack parameter)";
      default -> code.startsWith("KMS.") ? ALLOW_KMS_KEY_ADVICE : "";
    };
  }

  static boolean rejectsCredentials(AwsErrorResponse response) {
    return Set.of(
            "ExpiredToken",
            "ExpiredTokenException",
            "InvalidAccessKeyId",
            "InvalidToken",
            "SignatureDoesNotMatch")
        .contains(response.codeOrStatus());
  }

  /** Every response from S3 itself has a request ID. */
  private static String proxyHint(AwsServiceException error) {
    return error.requestId() == null
        ? ". The response has no S3 request ID, so it may have come from a proxy. Check HTTPS_PROXY and NO_PROXY too"
        : "";
  }

  private String accessDeniedAdvice(String message) {
    // KMS doesn't always tell a deleted key from one that the caller may not use.
    if (message.contains("The ciphertext refers to")) {
      return "%s. If the key no longer exists, that won't help. %s"
          .formatted(ALLOW_KMS_KEY_ADVICE, DELETED_KEY_ADVICE);
    }
    Matcher denial = DENIAL_REASON.matcher(message);
    if (denial.find() && !denial.group("action").startsWith("kms:")) {
      return policyChangeAdvice(denial);
    }
    return message.toLowerCase(Locale.ROOT).contains("kms")
        ? ALLOW_KMS_KEY_ADVICE
        : permissionAdvice();
  }

  /** Returns whether a Deny statement rejected an upload, as one that requires a KMS key does. */
  static boolean isExplicitUploadDeny(AwsErrorResponse response) {
    Matcher denial = DENIAL_REASON.matcher(response.message());
    return denial.find() && isExplicitUploadDeny(denial);
  }

  private static boolean isExplicitUploadDeny(Matcher denial) {
    return denial.group("denying") != null && denial.group("action").equals("s3:PutObject");
  }

  private String policyChangeAdvice(Matcher denial) {
    // Use the IAM action from S3's message, which can differ from the operation's usual one.
    String action = denial.group("action");
    String permission = action + " on " + resourceArnFor(action);
    boolean isExplicitDeny = denial.group("denying") != null;
    String hint =
        isExplicitDeny
            ? "A statement in %s denies %s. Change that statement, because an Allow statement can't override it"
                .formatted(describePolicy(denial.group("denying")), permission)
            : "Allow " + permission + " in " + describePolicy(denial.group("lacking"));
    if (isExplicitUploadDeny(denial)) {
      return hint
          + ". Exception: if the statement only requires an encryption header, leave it, and set EncryptionKey (a stack parameter) to the ARN of the required KMS key. For the CLI's own uploads, put that ARN in the environment variable "
          + StorageSettings.KMS_KEY_VARIABLE;
    }
    return action.equals(S3Operation.LIST.iamAction()) && operation != S3Operation.LIST
        ? "%s%s. If the policy has a condition on s3:prefix, change its operator to StringLikeIfExists"
            .formatted(hint, LIST_BUCKET_HINT)
        : hint;
  }

  private String permissionAdvice() {
    String allowAdvice =
        "Allow " + operation.iamAction() + " on " + resourceArnFor(operation.iamAction());
    String allowInRoleAdvice =
        allowAdvice + " in " + ROLE_POLICY + ", and check that the bucket policy doesn't deny it";
    return switch (operation) {
      case HEAD, GET ->
          "%s and s3:ListBucket on %s in %s%s. If the object is encrypted with KMS, also allow kms:Decrypt on its key"
              .formatted(allowAdvice, bucketArn(), ROLE_POLICY, LIST_BUCKET_HINT);
      case CREATE_UPLOAD, UPLOAD_PART, COMPLETE_UPLOAD, PUT ->
          "%s. If the bucket is encrypted with KMS, also allow kms:GenerateDataKey and kms:Decrypt on its key"
              .formatted(allowInRoleAdvice);
      default -> allowInRoleAdvice;
    };
  }

  private String resourceArnFor(String action) {
    if (operation.readsBucketSettings()) {
      return bucketArn();
    }
    if (!action.startsWith("s3:ListBucket")) {
      return bucketArn()
          + (isAccessPoint() ? "/object/" : "/")
          + settings.fullKey(settings.clusterPrefix())
          + "*";
    }
    // s3:ListBucketMultipartUploads doesn't support the condition key s3:prefix.
    return operation == S3Operation.LIST
        ? bucketArn() + " (s3:prefix " + settings.fullKey(settings.clusterPrefix()) + "*)"
        : bucketArn();
  }

  /**
   * Returns the bucket's ARN. If the configured bucket name is an access point alias, returns an
   * access point ARN with placeholders, because policies don't accept the alias.
   */
  private String bucketArn() {
    return "arn:%s:s3:%s"
        .formatted(
            PartitionMetadata.of(region).id(),
            isAccessPoint() ? region + ":ACCOUNT:accesspoint/NAME" : "::" + settings.bucket());
  }

  private boolean isAccessPoint() {
    return settings.bucket().endsWith("-s3alias");
  }

  private static String describePolicy(String kind) {
    return switch (kind.strip()) {
      case "resource-based policy" -> "the bucket policy";
      case "identity-based policy" -> ROLE_POLICY;
      default -> "the " + kind.strip();
    };
  }
}
