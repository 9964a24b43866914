package vaultsnapshot.core.catalog;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.aws.NativeCrypto;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.vault.discovery.ActiveNode;

/**
 * The S3 user metadata of snapshot objects. A lost receipt is rebuilt from it, and the next backup
 * uses it to detect a rebuilt or different cluster. It contains no secrets.
 */
public final class ObjectMetadata {
  public static final String VAULT_VERSION = "vault-version";
  public static final String SEAL_TYPE = "seal-type";
  public static final String KEY_SHARES = "key-shares";
  public static final String KEY_THRESHOLD = "key-threshold";
  public static final String ACTIVE_NODE = "active-node";
  public static final String APPLIED_INDEX = "raft-applied-index";
  public static final String TAKEN_AT = "taken-at";
  public static final String PREVIOUS_KEY = "previous-key";
  public static final String CLUSTER_CHANGE = "cluster-change";
  public static final String CRYPTO_PROVIDER = "crypto-provider";
  public static final String TOOL_VERSION = "tool-version";
  public static final String RETENTION_DAYS = "retention-days";

  private static final String TAKEN_BY = "taken-by";

  /** What took a snapshot. Only the deployed function's metrics reach CloudWatch. */
  public enum TakenBy {
    FUNCTION,
    CLI,
    /** The function under {@code sam local invoke}. */
    LOCAL;

    public static TakenBy ofFunction(Settings settings) {
      return settings.isSamLocal() ? LOCAL : FUNCTION;
    }
  }

  private ObjectMetadata() {}

  /** Returns a new snapshot's metadata. Later backups compare {@code days} with their own. */
  public static Map<String, String> forNewSnapshot(
      String requestId,
      ActiveNode node,
      Instant takenAt,
      Optional<BucketObject> previousSnapshot,
      Optional<RetentionDays> days,
      TakenBy takenBy) {
    Map<String, String> metadata = new LinkedHashMap<>();
    metadata.put(BucketObject.RUN_ID_KEY, requestId);
    metadata.put(BucketObject.CLUSTER_ID_KEY, node.clusterId());
    metadata.put(VAULT_VERSION, node.version());
    metadata.put(SEAL_TYPE, node.sealType());
    metadata.put(KEY_SHARES, Integer.toString(node.keyShares()));
    metadata.put(KEY_THRESHOLD, Integer.toString(node.keyThreshold()));
    metadata.put(ACTIVE_NODE, node.address().toString());
    // This is the highest applied index that any node reported.
    metadata.put(APPLIED_INDEX, Long.toString(node.highestRaftIndex()));
    metadata.put(TAKEN_AT, takenAt.toString());
    if (previousSnapshot.isPresent()) {
      BucketObject previous = previousSnapshot.get();
      metadata.put(PREVIOUS_KEY, previous.key());
      describeClusterChange(
              previous, Optional.of(node.clusterId()), Optional.of(node.highestRaftIndex()))
          .ifPresent(reason -> metadata.put(CLUSTER_CHANGE, reason));
    }
    metadata.put(CRYPTO_PROVIDER, NativeCrypto.describeProvider());
    metadata.put(TOOL_VERSION, Version.NUMBER);
    metadata.put(TAKEN_BY, JsonMapper.kebabCase(takenBy));
    days.ifPresent(retention -> metadata.put(RETENTION_DAYS, retention.text()));
    // Drop empty values, because S3 doesn't store them. The version is empty if Vault hides it.
    metadata.values().removeIf(String::isEmpty);
    return metadata;
  }

  /** Returns empty for snapshots of releases up to 0.10, which didn't record what took them. */
  static Optional<Boolean> isFromFunction(BucketObject object) {
    return text(object, TAKEN_BY).map(JsonMapper.kebabCase(TakenBy.FUNCTION)::equals);
  }

  /** Returns the retention settings of the function that stored the snapshot, if it had any. */
  public static Optional<RetentionDays> retentionDays(BucketObject object) {
    return text(object, RETENTION_DAYS).flatMap(RetentionDays::parse);
  }

  /** Returns whether this snapshot's backup noticed a different or rebuilt cluster. */
  static boolean hasClusterChangeMark(BucketObject object) {
    return text(object, CLUSTER_CHANGE).isPresent();
  }

  /**
   * Returns whether two consecutive snapshots come from different clusters, or from before and
   * after a rebuild. Compares their cluster IDs and Raft indexes, because the newer snapshot lacks
   * the cluster-change metadata if its backup couldn't read the older snapshot.
   */
  static boolean clusterChangedBetween(BucketObject older, BucketObject newer) {
    // Compare in the order in which the snapshots were taken. If Lambda delivered an event late,
    // the snapshot with the earlier name has the later data.
    boolean isOutOfOrder =
        takenAt(older).flatMap(time -> takenAt(newer).map(time::isAfter)).orElse(false);
    BucketObject first = isOutOfOrder ? newer : older;
    BucketObject last = isOutOfOrder ? older : newer;
    Optional<Long> lastIndex = longValue(last, APPLIED_INDEX);
    return describeClusterChange(first, last.clusterId(), lastIndex).isPresent();
  }

  public static Optional<String> text(BucketObject object, String name) {
    return Optional.ofNullable(object.metadata().get(name));
  }

  public static Optional<Long> longValue(BucketObject object, String name) {
    return text(object, name).filter(value -> value.matches("\\d{1,18}")).map(Long::valueOf);
  }

  /** Returns empty if the value is missing, too large or not a number. */
  public static Optional<Integer> intValue(BucketObject object, String name) {
    return longValue(object, name).filter(value -> value <= Integer.MAX_VALUE).map(Long::intValue);
  }

  /**
   * Returns when the snapshot was taken, in whole seconds like all times that users type. Falls
   * back to the time in the snapshot's name, which can be up to a day earlier, because Lambda
   * delivers some events late.
   */
  public static Instant takenAt(SnapshotName name, BucketObject object) {
    return takenAt(object).orElse(name.timestamp()).truncatedTo(ChronoUnit.SECONDS);
  }

  /** Returns when the download of the snapshot began; empty if another program stored it. */
  public static Optional<Instant> takenAt(BucketObject object) {
    try {
      return text(object, TAKEN_AT).map(Instant::parse);
    } catch (DateTimeParseException unknownTimeFormat) {
      return Optional.empty();
    }
  }

  public static String describeCluster(BucketObject object) {
    String address = text(object, ACTIVE_NODE).orElse("an unknown address");
    return object
        .clusterId()
        .map(id -> "the cluster at %s (ID %s)".formatted(address, id))
        .orElse("an unknown cluster");
  }

  /**
   * Compares a snapshot's cluster ID and Raft index with later values, and describes the difference
   * if it indicates a different or rebuilt cluster. A restore into a running cluster increases the
   * index, so it isn't detected.
   */
  private static Optional<String> describeClusterChange(
      BucketObject earlier, Optional<String> id, Optional<Long> index) {
    Optional<String> oldId = earlier.clusterId();
    if (oldId.isPresent() && id.isPresent() && !oldId.equals(id)) {
      return Optional.of("The cluster ID changed from " + oldId.get() + " to " + id.get());
    }
    Optional<Long> oldIndex = longValue(earlier, APPLIED_INDEX);
    if (oldIndex.isPresent() && index.isPresent() && oldIndex.get() > index.get()) {
      return Optional.of("The Raft index decreased from " + oldIndex.get() + " to " + index.get());
    }
    return Optional.empty();
  }
}
