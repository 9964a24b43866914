package vaultsnapshot.core.config;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings for the S3 bucket that stores the snapshots.
 *
 * @param cluster the name of the cluster, which is also its S3 prefix; empty to address the whole
 *     bucket
 * @param parentPrefix the S3 prefix that precedes the cluster's prefix, with a trailing slash. Only
 *     snapshots from stacks of an early version have such a prefix
 * @param usesPathStyle whether S3 URLs contain the bucket in their path. Local S3 servers need this
 * @param kmsKeyArn the KMS key that should encrypt the snapshots, from the stack parameter
 *     EncryptionKey
 * @param onlyAdministratorsDelete whether the bucket policy is expected to let only administrators
 *     delete snapshots, because the stack parameter AdministratorArns is set
 * @param retentionDays how long to keep snapshots; empty in the CLI, and in stacks of earlier
 *     versions
 */
public record StorageSettings(
    String bucket,
    String cluster,
    Optional<String> parentPrefix,
    boolean usesPathStyle,
    Optional<String> kmsKeyArn,
    boolean onlyAdministratorsDelete,
    Optional<RetentionDays> retentionDays) {
  public static final String KMS_KEY_VARIABLE = "ENCRYPTION_KEY";

  private static final Pattern VALID_CLUSTER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,62}");

  private static final String BUCKET_VARIABLE = "SNAPSHOT_BUCKET";
  private static final String CLUSTER_VARIABLE = "CLUSTER_NAME";

  /** For the CLI, which doesn't know the stack's KMS key, administrators or retention. */
  public StorageSettings(String bucket, String cluster, boolean usesPathStyle) {
    this(
        bucket,
        cluster,
        /* parentPrefix= */ Optional.empty(),
        usesPathStyle,
        /* kmsKeyArn= */ Optional.empty(),
        /* onlyAdministratorsDelete= */ false,
        /* retentionDays= */ Optional.empty());
  }

  public static boolean isValidClusterName(String name) {
    return VALID_CLUSTER.matcher(name).matches();
  }

  public static boolean isValidSnapshotLabel(String text) {
    return text.matches("[a-z0-9][a-z0-9-]{0,62}");
  }

  /** Reads the settings. Use the result only if {@code environment.problems()} is empty. */
  public static StorageSettings read(Environment environment) {
    StorageSettings settings = readWithOptionalCluster(environment);
    environment.textOrAddProblem(CLUSTER_VARIABLE, "the cluster's prefix in the bucket");
    return settings;
  }

  /** Doesn't require {@code CLUSTER_NAME}, for commands that write nothing to the bucket. */
  public static StorageSettings readWithOptionalCluster(Environment environment) {
    String bucket = environment.textOrAddProblem(BUCKET_VARIABLE, "the name of the S3 bucket");
    if (!bucket.isEmpty() && !bucket.matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")) {
      environment.addInvalid(
          BUCKET_VARIABLE, ", which isn't a bucket name. Use a name such as vault-snapshots");
    }
    String cluster = environment.text(CLUSTER_VARIABLE).orElse("");
    if (!cluster.isEmpty() && !isValidClusterName(cluster)) {
      environment.addInvalid(
          CLUSTER_VARIABLE,
          ". Use up to 63 letters, digits, dots, dashes and underscores, and begin with a letter or digit");
    }
    return new StorageSettings(
        bucket,
        cluster,
        environment.text("SNAPSHOT_PREFIX").map(prefix -> prefix.replaceFirst("/?$", "/")),
        environment.text("S3_PATH_STYLE").filter("true"::equalsIgnoreCase).isPresent(),
        environment.text(KMS_KEY_VARIABLE).filter(key -> key.startsWith("arn:")),
        environment.text("ONLY_ADMINISTRATORS_DELETE").equals(Optional.of("true")),
        RetentionDays.read(environment));
  }

  StorageSettings withoutRetentionDays() {
    return new StorageSettings(
        bucket,
        cluster,
        parentPrefix,
        usesPathStyle,
        kmsKeyArn,
        onlyAdministratorsDelete,
        Optional.empty());
  }

  /** Returns the cluster's prefix, such as {@code production/}, without {@code parentPrefix}. */
  public String clusterPrefix() {
    return cluster.isEmpty() ? "" : cluster + "/";
  }

  public String s3Url(String key) {
    return "s3://" + bucket + "/" + fullKey(key);
  }

  /** Prepends {@code parentPrefix}, which only requests to S3 and printed commands need. */
  public String fullKey(String key) {
    return parentPrefix.orElse("") + key;
  }
}
