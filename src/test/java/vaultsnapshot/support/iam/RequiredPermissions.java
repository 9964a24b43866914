package vaultsnapshot.support.iam;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import mockwebserver3.RecordedRequest;
import okhttp3.HttpUrl;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.fakes.FakeVault;

/**
 * Finds the permissions that AWS requires for an HTTP request.
 *
 * <p>The S3 user guide lists them under 'Required permissions for Amazon S3 API operations' and
 * 'Using server-side encryption with AWS KMS keys'.
 *
 * @param region the Region of all services
 * @param key the ARN of the KMS key that encrypts the bucket and the secret
 */
record RequiredPermissions(String region, String key) {
  private static final Pattern TAG =
      Pattern.compile("<Tag><Key>(.*?)</Key><Value>(.*?)</Value></Tag>");
  private static final Map<String, String> BUCKET_ACTIONS =
      Map.of(
          "versioning", "s3:GetBucketVersioning",
          "publicAccessBlock", "s3:GetBucketPublicAccessBlock",
          "lifecycle", "s3:GetLifecycleConfiguration",
          "policy", "s3:GetBucketPolicy",
          "encryption", "s3:GetEncryptionConfiguration",
          "uploads", "s3:ListBucketMultipartUploads");

  List<AccessRequest> of(RecordedRequest request) {
    String body = FakeVault.body(request);
    String signature = Objects.requireNonNull(request.getHeaders().get("Authorization"));
    String service = signature.replaceFirst(".*/([^/]+)/aws4_request.*", "$1");
    return switch (service) {
      case "s3" -> ofS3(request, body);
      case "secretsmanager" -> ofSecretsManager(request, body);
      case "cloudformation" -> ofCloudFormation(body);
      case "monitoring" -> List.of(ofCloudWatch(request, body));
      case "events" -> {
        String target = Objects.requireNonNull(request.getHeaders().get("X-Amz-Target"));
        yield List.of(AccessRequest.of(target.replace("AWSEvents.", "events:"), "*"));
      }
      case "logs" -> {
        String target = Objects.requireNonNull(request.getHeaders().get("X-Amz-Target"));
        String group = Json.parseObject(body).orElseThrow().get("logGroupName").getAsString();
        String arn =
            "arn:aws:logs:%s:123456789012:log-group:%s:log-stream:".formatted(region, group);
        yield List.of(AccessRequest.of(target.replace("Logs_20140328.", "logs:"), arn));
      }
      case "sns" -> List.of(AccessRequest.of("sns:" + action(body), "*"));
      case "sqs" -> List.of(ofSqs(request, body));
      case "lambda" -> {
        String function = request.getUrl().pathSegments().get(2);
        String arn = "arn:aws:lambda:%s:123456789012:function:%s".formatted(region, function);
        yield List.of(AccessRequest.of(lambdaAction(request), arn));
      }
      default -> throw new AssertionError("Unknown service " + service);
    };
  }

  /** The API reference of DescribeStacks demands ListStacks too, if the request names no stack. */
  private static List<AccessRequest> ofCloudFormation(String body) {
    AccessRequest call = AccessRequest.of("cloudformation:" + action(body), "*");
    return body.contains("StackName=")
        ? List.of(call)
        : List.of(call, AccessRequest.of("cloudformation:ListStacks", "*"));
  }

  private static String action(String form) {
    return form.replaceFirst(".*Action=(\\w+).*", "$1");
  }

  /** The body is CBOR, in which texts stay readable. */
  private static AccessRequest ofCloudWatch(RecordedRequest request, String body) {
    AccessRequest call =
        AccessRequest.of("cloudwatch:" + request.getUrl().pathSegments().getLast(), "*");
    return body.contains("VaultSnapshot")
        ? call.with("cloudwatch:namespace", "VaultSnapshot")
        : call;
  }

  private AccessRequest ofSqs(RecordedRequest request, String body) {
    String target = Objects.requireNonNull(request.getHeaders().get("X-Amz-Target"));
    String url = Json.parseObject(body).orElseThrow().get("QueueUrl").getAsString();
    String arn = "arn:aws:sqs:%s:123456789012:%s".formatted(region, url.replaceFirst(".*/", ""));
    return AccessRequest.of(target.replace("AmazonSQS.", "sqs:"), arn);
  }

  private static String lambdaAction(RecordedRequest request) {
    String call = request.getMethod() + " " + request.getUrl().pathSegments().getLast();
    return switch (call) {
      case "POST invocations" -> "lambda:InvokeFunction";
      default -> throw new AssertionError("Unknown Lambda request: " + call);
    };
  }

  private List<AccessRequest> ofSecretsManager(RecordedRequest request, String body) {
    String target = Objects.requireNonNull(request.getHeaders().get("X-Amz-Target"));
    String id = Json.parseObject(body).orElseThrow().get("SecretId").getAsString();
    String secret =
        id.startsWith("arn:")
            ? id
            : "arn:aws:secretsmanager:%s:123456789012:secret:%s-AbCdEf".formatted(region, id);
    return List.of(
        AccessRequest.of(target.replace('.', ':'), secret),
        kms("kms:Decrypt", "secretsmanager", "kms:EncryptionContext:SecretARN", secret));
  }

  private List<AccessRequest> ofS3(RecordedRequest request, String body) {
    String[] path = request.getUrl().encodedPath().substring(1).split("/", 2);
    String bucket = "arn:aws:s3:::" + path[0];
    if (path.length == 1 || path[1].isEmpty()) {
      return List.of(ofBucket(bucket, request.getUrl()));
    }
    String object = bucket + "/" + path[1];
    AccessRequest write =
        kms("kms:GenerateDataKey", "s3", "kms:EncryptionContext:aws:s3:arn", bucket);
    AccessRequest read = kms("kms:Decrypt", "s3", "kms:EncryptionContext:aws:s3:arn", bucket);
    String call = request.getMethod() + " " + new TreeSet<>(request.getUrl().queryParameterNames());
    return switch (call) {
      case "PUT []" -> List.of(put(object, request, true), write);
      case "POST [uploads]" -> List.of(put(object, request, false), write);
      case "PUT [partNumber, uploadId]" -> List.of(put(object, request, false), write, read);
      case "POST [uploadId]" -> List.of(put(object, request, true), read);
      case "DELETE [uploadId]" -> List.of(AccessRequest.of("s3:AbortMultipartUpload", object));
      // Without s3:ListBucket, S3 answers 403 instead of 404 for a missing object.
      case "GET []", "HEAD []" ->
          List.of(
              AccessRequest.of("s3:GetObject", object),
              AccessRequest.of("s3:ListBucket", bucket),
              read);
      case "HEAD [versionId]" -> List.of(AccessRequest.of("s3:GetObjectVersion", object));
      case "GET [tagging]" -> List.of(AccessRequest.of("s3:GetObjectTagging", object));
      case "PUT [tagging]" -> List.of(tag(object, body));
      default -> throw new AssertionError("Unknown S3 request: " + call);
    };
  }

  private static AccessRequest ofBucket(String bucket, HttpUrl url) {
    boolean versions = url.queryParameterNames().contains("versions");
    if (versions || url.queryParameter("list-type") != null) {
      return AccessRequest.of(versions ? "s3:ListBucketVersions" : "s3:ListBucket", bucket)
          .with("s3:prefix", Objects.requireNonNullElse(url.queryParameter("prefix"), ""));
    }
    return url.queryParameterNames().stream()
        .flatMap(name -> Stream.ofNullable(BUCKET_ACTIONS.get(name)))
        .findFirst()
        .map(action -> AccessRequest.of(action, bucket))
        .orElseThrow(() -> new AssertionError("Unknown S3 request for a bucket: " + url));
  }

  private static AccessRequest put(String object, RecordedRequest request, boolean creates) {
    AccessRequest put =
        AccessRequest.of("s3:PutObject", object)
            .with("s3:ObjectCreationOperation", Boolean.toString(creates));
    return request.getHeaders().get("If-None-Match") == null
        ? put
        : put.with("s3:if-none-match", "*");
  }

  private static AccessRequest tag(String object, String body) {
    List<String[]> tags =
        TAG.matcher(body).results().map(tag -> new String[] {tag.group(1), tag.group(2)}).toList();
    AccessRequest request =
        AccessRequest.of("s3:PutObjectTagging", object)
            .with(
                "s3:RequestObjectTagKeys", tags.stream().map(tag -> tag[0]).toArray(String[]::new));
    for (String[] tag : tags) {
      request = request.with("s3:RequestObjectTag/" + tag[0], tag[1]);
    }
    return request;
  }

  private AccessRequest kms(String action, String service, String contextKey, String context) {
    return AccessRequest.of(action, key)
        .with("kms:ViaService", service + "." + region + ".amazonaws.com")
        .with(contextKey, context);
  }
}
