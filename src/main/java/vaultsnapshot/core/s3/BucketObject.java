package vaultsnapshot.core.s3;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.text.TerminalText;

/**
 * The attributes and metadata of one S3 object version.
 *
 * @param versionId the S3 version ID, if the bucket keeps versions
 * @param eTag the ETag, including its quotes. Downloads send it as If-Match, so that a restore
 *     reads the same bytes that were verified
 * @param crc32c the checksum of the complete object in base64, if it was requested and S3 has one
 * @param metadata the user-defined metadata, with names in lower case
 * @param storageClass assumed to be STANDARD if the object was just uploaded
 * @param replicationStatus S3's replication status: PENDING, COMPLETED or FAILED for a source
 *     object, and REPLICA for a copy. It is empty if the object isn't replicated, or was just
 *     uploaded
 * @param storedAt the last-modified time in S3. It is empty if the object was just uploaded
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
    Optional<String> replicationStatus,
    Optional<Instant> storedAt) {
  /** Objects of these classes can be read only after an S3 RestoreObject request. */
  public static final Set<String> ARCHIVE_STORAGE_CLASSES = Set.of("GLACIER", "DEEP_ARCHIVE");

  private static final String INTELLIGENT_TIERING = "INTELLIGENT_TIERING";

  /** The default storage class, which S3 leaves out of its responses. */
  public static final String STANDARD_STORAGE_CLASS = "STANDARD";

  /** The metadata key for the ID of the backup run, which in Lambda is the request ID. */
  public static final String RUN_ID_KEY = "run-id";

  /** The metadata key for the {@code cluster_id} of the Vault cluster that was backed up. */
  public static final String CLUSTER_ID_KEY = "cluster-id";

  /**
   * Whether an object can be read now, or must first be retrieved from an archive storage class.
   * That takes from minutes to 12 hours, or two days with S3's bulk retrieval.
   */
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
              .formatted(settings.s3Url(key)));
    }
    String storageClass =
        Objects.requireNonNullElse(head.storageClassAsString(), STANDARD_STORAGE_CLASS);
    return new BucketObject(
        settings.bucket(),
        key,
        Bucket.parseVersionId(head.versionId()),
        head.eTag(),
        head.contentLength(),
        // After another tool's multipart upload, S3 may only have a checksum of part checksums.
        Optional.ofNullable(head.checksumCRC32C())
            .filter(_ -> head.checksumType() != ChecksumType.COMPOSITE),
        head.metadata(),
        storageClass,
        availability(head, storageClass),
        Optional.ofNullable(head.replicationStatusAsString()),
        Optional.ofNullable(head.lastModified()));
  }

  private static Availability availability(HeadObjectResponse head, String storageClass) {
    if (head.restore() != null) {
      boolean isRestoring = head.restore().contains("ongoing-request=\"true\"");
      return isRestoring ? Availability.RESTORING : Availability.READABLE;
    }
    boolean isArchived =
        ARCHIVE_STORAGE_CLASSES.contains(storageClass) || head.archiveStatusAsString() != null;
    return isArchived ? Availability.ARCHIVED : Availability.READABLE;
  }

  public boolean isReadable() {
    return availability == Availability.READABLE;
  }

  /**
   * Returns whether an object of this storage class may be archived, and so unreadable. Only a HEAD
   * request can tell for sure. A listing shows only the class, which stays the same when S3
   * retrieves an archived object, or archives an object with Intelligent-Tiering.
   */
  public static boolean mayBeArchived(String storageClass) {
    return ARCHIVE_STORAGE_CLASSES.contains(storageClass)
        || storageClass.equals(INTELLIGENT_TIERING);
  }

  /** Returns why the object can't be read now, if so, and advice that can end with a command. */
  public Optional<String> archivedMessage(StorageSettings settings) {
    return switch (availability) {
      case READABLE -> Optional.empty();
      case RESTORING ->
          Optional.of(
              "S3 is still restoring it from the storage class %s. Try again in an hour"
                  .formatted(storageClass));
      case ARCHIVED ->
          Optional.of(
              "It is archived in the storage class %s. S3 must restore the object before it can be read, which takes up to 12 hours. To begin, run: %s"
                  .formatted(storageClass, restoreObjectCommand(settings)));
    };
  }

  private String restoreObjectCommand(StorageSettings settings) {
    // Omit Days for Intelligent-Tiering, which rejects it: that class moves the object out of the
    // archive instead of making a temporary copy.
    String request = storageClass.equals(INTELLIGENT_TIERING) ? "'{}'" : "Days=7";
    return "aws s3api restore-object --bucket %s --key %s --restore-request %s"
        .formatted(bucket, TerminalText.shellQuote(settings.fullKey(key)), request);
  }

  /** Returns the backup run's ID, or empty if another tool stored the snapshot. */
  public Optional<String> runId() {
    return Optional.ofNullable(metadata.get(RUN_ID_KEY));
  }

  /** Returns Vault's cluster ID, or empty if another tool stored the snapshot. */
  public Optional<String> clusterId() {
    return Optional.ofNullable(metadata.get(CLUSTER_ID_KEY));
  }
}
