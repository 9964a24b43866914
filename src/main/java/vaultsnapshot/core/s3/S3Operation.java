package vaultsnapshot.core.s3;

import java.util.EnumSet;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.S3Request;

/** An operation of the S3 API, with the IAM action that it needs. */
public enum S3Operation {
  CREATE_UPLOAD("CreateMultipartUpload", "s3:PutObject"),
  UPLOAD_PART("UploadPart", "s3:PutObject"),
  COMPLETE_UPLOAD("CompleteMultipartUpload", "s3:PutObject"),
  ABORT_UPLOAD("AbortMultipartUpload", "s3:AbortMultipartUpload"),
  PUT("PutObject", "s3:PutObject"),
  HEAD("HeadObject", "s3:GetObject"),
  GET("GetObject", "s3:GetObject"),
  LIST("ListObjectsV2", "s3:ListBucket"),
  LIST_VERSIONS("ListObjectVersions", "s3:ListBucketVersions"),
  LIST_UPLOADS("ListMultipartUploads", "s3:ListBucketMultipartUploads"),
  GET_TAGS("GetObjectTagging", "s3:GetObjectTagging"),
  PUT_TAGS("PutObjectTagging", "s3:PutObjectTagging"),
  // readsBucketSettings() covers the range from here to GET_POLICY.
  GET_VERSIONING("GetBucketVersioning", "s3:GetBucketVersioning"),
  GET_PUBLIC_ACCESS("GetPublicAccessBlock", "s3:GetBucketPublicAccessBlock"),
  GET_LIFECYCLE("GetBucketLifecycleConfiguration", "s3:GetLifecycleConfiguration"),
  GET_ENCRYPTION("GetBucketEncryption", "s3:GetEncryptionConfiguration"),
  GET_POLICY("GetBucketPolicy", "s3:GetBucketPolicy");

  private final String apiName;
  private final String iamAction;

  S3Operation(String apiName, String iamAction) {
    this.apiName = apiName;
    this.iamAction = iamAction;
  }

  static S3Operation of(S3Request request) {
    String name = request.getClass().getSimpleName().replaceFirst("Request$", "");
    return Stream.of(values())
        .filter(operation -> operation.apiName.equals(name))
        .findFirst()
        .orElseThrow();
  }

  String apiName() {
    return apiName;
  }

  String iamAction() {
    return iamAction;
  }

  /** If true, the IAM action must be allowed on the bucket itself, not on objects. */
  boolean readsBucketSettings() {
    return EnumSet.range(GET_VERSIONING, GET_POLICY).contains(this);
  }
}
