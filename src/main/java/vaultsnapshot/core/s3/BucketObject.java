package vaultsnapshot.core.s3;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.text.Printable;

/**
 * The attributes and metadata of one S3 object version.
 *
 * @param versionId the object's version, if the bucket keeps versions
 * @param eTag with its quotes. Reads compare it, so you restore the same bytes that you verified
 * @param crc32c the checksum of the complete object in base64, if S3 has one
 * @param metadata the user-defined metadata, with names in lower case
 * @param storageClass right after a commit, the one that the upload asked for
 * @param replicationStatus PENDING, COMPLETED, FAILED, or REPLICA for the copy itself; empty if the
 *     object isn't replicated, and right after a commit
 */
public record BucketObject(
    String bucket,
    String key,
    Optional<String> versionId,
    String eTag,
    long sizeBytes,
    Optional<String> crc32c,
    Map<String, String> metadata,
    String storageClass,
    Availability availability,
    Optional<String> replicationStatus) {
  /** The storage classes whose objects must be restored before anything can read them. */
  public static final Set<String> ARCHIVES = Set.of("GLACIER", "DEEP_ARCHIVE");

  private static final String INTELLIGENT_TIERING = "INTELLIGENT_TIERING";

  /** The default storage class, which S3 leaves out of its responses. */
  public static final String STANDARD = "STANDARD";

  /** The metadata key for the id of the run that stored the snapshot. */
  public static final String RUN_ID = "run-id";

  /** The metadata key for the id of the cluster that the snapshot was taken from. */
  public static final String CLUSTER_ID = "cluster-id";

  /** Whether an object can be read now. Restoring an archived one takes minutes to two days. */
  public enum Availability {
    READABLE,
    ARCHIVED,
    RESTORING
  }

  static BucketObject of(StorageSettings settings, String key, HeadObjectResponse head)
      throws BucketException {
    if (head.contentLength() == null) {
      throw new BucketException(
          "%s: HeadObject returned no Content-Length. Check proxies and gateways between this program and S3"
              .formatted(settings.location(key)));
    }
    String storageClass = Objects.requireNonNullElse(head.storageClassAsString(), STANDARD);
    return new BucketObject(
        settings.bucket(),
        key,
        Bucket.version(head.versionId()),
        head.eTag(),
        head.contentLength(),
        Optional.ofNullable(head.checksumCRC32C()),
        head.metadata(),
        storageClass,
        availability(head, storageClass),
        Optional.ofNullable(head.replicationStatusAsString()));
  }

  private static Availability availability(HeadObjectResponse head, String storageClass) {
    if (head.restore() != null) {
      boolean ongoing = head.restore().contains("ongoing-request=\"true\"");
      return ongoing ? Availability.RESTORING : Availability.READABLE;
    }
    boolean archived = ARCHIVES.contains(storageClass) || head.archiveStatusAsString() != null;
    return archived ? Availability.ARCHIVED : Availability.READABLE;
  }

  public boolean isReadable() {
    return availability == Availability.READABLE;
  }

  /**
   * Returns whether an object of this class can be unreadable. A listing shows only the class,
   * which stays the same when S3 restores an object, or archives one with Intelligent-Tiering.
   */
  public static boolean mayBeArchived(String storageClass) {
    return ARCHIVES.contains(storageClass) || storageClass.equals(INTELLIGENT_TIERING);
  }

  /** Says why the object can't be read now, and what to do. The text can end with a command. */
  public Optional<String> whyNotReadable(StorageSettings settings) {
    return switch (availability) {
      case READABLE -> Optional.empty();
      case RESTORING ->
          Optional.of(
              "S3 is still restoring it from the storage class %s. Try again in an hour"
                  .formatted(storageClass));
      case ARCHIVED ->
          Optional.of(
              "It is archived in the storage class %s. S3 must restore the object before it can be read, which takes up to 12 hours. To begin, run: %s"
                  .formatted(storageClass, restoreCommand(settings)));
    };
  }

  private String restoreCommand(StorageSettings settings) {
    // Intelligent-Tiering moves the object out of the archive instead of making a temporary copy,
    // so it rejects Days.
    String request = storageClass.equals(INTELLIGENT_TIERING) ? "'{}'" : "Days=7";
    return "aws s3api restore-object --bucket %s --key %s --restore-request %s"
        .formatted(bucket, Printable.shellWord(settings.fullKey(key)), request);
  }

  /** Returns the id of the run that stored the snapshot; empty if another tool stored it. */
  public Optional<String> runId() {
    return Optional.ofNullable(metadata.get(RUN_ID));
  }

  /** Returns the id of the snapshot's cluster; empty if another tool stored the snapshot. */
  public Optional<String> clusterId() {
    return Optional.ofNullable(metadata.get(CLUSTER_ID));
  }

  /** Returns {@code s3://bucket/key}. */
  public String location() {
    return "s3://" + bucket + "/" + key;
  }
}
