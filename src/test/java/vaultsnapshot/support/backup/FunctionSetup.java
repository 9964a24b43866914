package vaultsnapshot.support.backup;

import com.google.gson.JsonObject;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.Tag;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.servers.function.FunctionProcess;
import vaultsnapshot.support.servers.function.RuntimeClient;
import vaultsnapshot.support.servers.proxies.Relay;

/**
 * A bucket, a secret and the function's environment. The tests keep Vault's address in the secret,
 * under {@code address}, and a relay forwards to it. So a running function can use another Vault.
 */
public final class FunctionSetup {
  static final String CLUSTER = "prod";

  private final Relay vault;
  private final String bucket;
  private final String secret;
  private final Map<String, String> environment;

  private FunctionSetup(
      Relay vault, String bucket, String secret, Map<String, String> environment) {
    this.vault = vault;
    this.bucket = bucket;
    this.secret = secret;
    this.environment = Map.copyOf(environment);
  }

  public static FunctionSetup create(JsonObject secret) {
    String id = UUID.randomUUID().toString();
    String bucket = "snapshots-" + id;
    String name = "vault-snapshot/" + id;
    aws().secretsManager().createSecret(request -> request.name(name).secretString("{}"));
    Relay vault = Relay.to(URI.create("https://127.0.0.1:1"));
    FunctionSetup deployment =
        new FunctionSetup(
            vault,
            bucket,
            name,
            Map.of(
                "VAULT_ADDR", vault.address().toString(),
                "CREDENTIALS_SECRET", name,
                "SNAPSHOT_BUCKET", bucket,
                "CLUSTER_NAME", CLUSTER,
                "RETENTION_DAYS", "2,14,60,400"));
    deployment.putSecret(secret.toString());
    deployment.createBucket();
    return deployment;
  }

  public void createBucket() {
    aws().createBucket(bucket);
    expire(bucket, Map.of("hourly", 2, "daily", 14, "weekly", 60, "monthly", 400, "manual", 90));
  }

  /** Deletes the bucket with all versions of its objects. */
  public void deleteBucket() {
    ListObjectVersionsResponse all = s3().listObjectVersions(request -> request.bucket(bucket));
    all.versions().forEach(version -> delete(version.key(), version.versionId()));
    all.deleteMarkers().forEach(marker -> delete(marker.key(), marker.versionId()));
    s3().deleteBucket(request -> request.bucket(bucket));
  }

  private void delete(String key, String versionId) {
    s3().deleteObject(request -> request.bucket(bucket).key(key).versionId(versionId));
  }

  /** Adds the template's lifecycle rules. */
  private static void expire(String bucket, Map<String, Integer> days) {
    List<LifecycleRule> rules = new ArrayList<>();
    rules.add(
        rule("incomplete-uploads")
            .filter(filter -> filter.prefix(""))
            .abortIncompleteMultipartUpload(abort -> abort.daysAfterInitiation(1))
            .build());
    days.forEach((tier, kept) ->
        rules.add(
            rule(tier)
                .filter(filter -> filter.tag(tag -> tag.key("retention").value(tier)))
                .expiration(expiration -> expiration.days(kept))
                .noncurrentVersionExpiration(older -> older.noncurrentDays(7))
                .build()));
    s3().putBucketLifecycleConfiguration(request ->
        request.bucket(bucket).lifecycleConfiguration(lifecycle -> lifecycle.rules(rules)));
  }

  private static LifecycleRule.Builder rule(String id) {
    return LifecycleRule.builder().id(id).status(ExpirationStatus.ENABLED);
  }

  /** Uses the same bucket and secret with another environment variable. */
  public FunctionSetup with(String variable, String value) {
    Map<String, String> changed = new HashMap<>(environment);
    changed.put(variable, value);
    return new FunctionSetup(vault, bucket, secret, changed);
  }

  /** Starts another function of the package. */
  public RunningFunction start(Class<?> handler) {
    FunctionOptions options = FunctionOptions.packaged(environment);
    return RunningFunction.start(
        FunctionOptions.of(options.taskRoot(), handler.getName(), environment).using(aws()));
  }

  public RunningFunction start() {
    return RunningFunction.start(FunctionOptions.packaged(environment).using(aws()));
  }

  public RunningFunction start(RuntimeClient client) {
    return new RunningFunction(
        FunctionProcess.start(FunctionOptions.packaged(environment).using(aws()), client));
  }

  public void putSecret(String value) {
    Optional<JsonObject> json = Json.parseObject(value);
    json.flatMap(object -> Json.text(object, "address"))
        .ifPresent(address -> vault.switchTo(URI.create(address)));
    json.ifPresent(object -> object.remove("address"));
    String stored = json.map(JsonObject::toString).orElse(value);
    aws().secretsManager().putSecretValue(request -> request.secretId(secret).secretString(stored));
  }

  public String bucket() {
    return bucket;
  }

  public Map<String, String> environment() {
    return environment;
  }

  /** Returns the key of a file such as {@code 20261122T020000Z.snap}. */
  public static String key(String name) {
    return CLUSTER + "/" + name;
  }

  public List<String> keys() {
    return aws().listObjectKeys(bucket);
  }

  /** Returns the keys of uploads that were neither completed nor aborted. */
  public List<String> unfinishedUploads() {
    return s3().listMultipartUploads(request -> request.bucket(bucket)).uploads().stream()
        .map(MultipartUpload::key)
        .toList();
  }

  /** Stores a copy of a snapshot, without a receipt, as if a run had stored it at another time. */
  public String copy(String key, Instant time) {
    String copy = key(Events.stamp(time) + ".snap");
    s3().copyObject(request ->
        request
            .sourceBucket(bucket)
            .sourceKey(key)
            .destinationBucket(bucket)
            .destinationKey(copy)
            .checksumAlgorithm(ChecksumAlgorithm.CRC32_C));
    return copy;
  }

  public JsonObject receipt(String key) {
    return Json.parseObject(text(key)).orElseThrow(() -> new AssertionError(key + " is not JSON"));
  }

  public byte[] bytes(String key) {
    return s3().getObjectAsBytes(request -> request.bucket(bucket).key(key)).asByteArray();
  }

  String text(String key) {
    return s3().getObjectAsBytes(request -> request.bucket(bucket).key(key)).asUtf8String();
  }

  public HeadObjectResponse head(String key) {
    return s3().headObject(
            request -> request.bucket(bucket).key(key).checksumMode(ChecksumMode.ENABLED));
  }

  public Map<String, String> tags(String key) {
    return s3().getObjectTagging(request -> request.bucket(bucket).key(key)).tagSet().stream()
        .collect(Collectors.toMap(Tag::key, Tag::value));
  }

  public static LocalAws aws() {
    return LocalAws.shared();
  }

  private static S3Client s3() {
    return aws().s3();
  }
}
