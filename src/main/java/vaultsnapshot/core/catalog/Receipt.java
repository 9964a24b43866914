package vaultsnapshot.core.catalog;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.archive.LongLivedSize;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.aws.NativeCrypto;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;

/**
 * Describes a stored snapshot. The backup function stores the receipt as JSON next to the snapshot,
 * and returns it.
 *
 * <p>The JSON is flat: the fields of the nested records are on its top level. Receipts are stored
 * for 400 days, so don't rename their fields. Make a new field optional, and fill it in {@link
 * #of}. If only the running backup knows the field's value, store the value in {@link
 * ObjectMetadata}.
 *
 * @param toolVersion the version of the program that took the snapshot
 * @param previousKey the S3 key of the previous snapshot; absent for the first snapshot, or if the
 *     previous snapshot couldn't be read
 * @param clusterChange how the cluster ID or Raft index shows a different or rebuilt cluster since
 *     the previous snapshot; absent if no change was detected
 */
public record Receipt(
    ReceiptStatus status,
    String toolVersion,
    Run run,
    Cluster cluster,
    StoredObject object,
    Content content,
    Optional<String> previousKey,
    Optional<String> clusterChange) {
  /**
   * The backup run that wrote the receipt.
   *
   * @param scheduledAt the time in the snapshot's name
   * @param takenAt when the download began
   * @param attempts the number of transfer attempts, including the successful one
   * @param tokenRevoked whether the run revoked its Vault token; absent if there was no token to
   *     revoke, for example with batch tokens
   * @param cryptoProvider the name and version of the Java security provider for TLS and hashing
   * @param durations the duration of each stage, in milliseconds in the JSON
   */
  public record Run(
      Instant scheduledAt,
      Optional<Instant> takenAt,
      int attempts,
      Optional<Boolean> tokenRevoked,
      String cryptoProvider,
      Map<String, Duration> durations) {
    public Run {
      durations = Collections.unmodifiableMap(new LinkedHashMap<>(durations));
    }
  }

  /**
   * The cluster, as Vault describes it in {@code sys/health} and {@code sys/seal-status}.
   *
   * @param name the value of {@code CLUSTER_NAME}
   * @param id Vault's {@code cluster_id}
   * @param activeNode the address of the node that sent the snapshot
   */
  public record Cluster(
      @SerializedName("cluster") String name,
      @SerializedName("clusterId") Optional<String> id,
      Optional<String> vaultVersion,
      Optional<String> sealType,
      Optional<Integer> keyShares,
      Optional<Integer> keyThreshold,
      Optional<String> activeNode) {}

  /**
   * The snapshot's object in S3.
   *
   * @param versionId the S3 version ID; absent if the bucket has no versioning
   * @param sha256 the object's hash, in hexadecimal
   * @param crc32c the object's checksum, in base64 like S3's
   */
  public record StoredObject(
      String bucket,
      String key,
      Optional<String> versionId,
      long sizeBytes,
      String sha256,
      String crc32c) {}

  /**
   * The content that the verifier found in the snapshot.
   *
   * @param fresh whether the snapshot's Raft index is at least the index that the active node had
   *     applied before the download; absent if the node's index is unknown
   * @param entries the number of storage entries
   * @param lasting the size of the long-lived data, without tokens and leases, which stored
   *     receipts call "lasting"; absent in receipts that earlier versions wrote
   * @param leaderSha256 a hash of the active node's entries, which changes with each restore and
   *     each election; absent in receipts that earlier versions wrote
   * @param unknownContent parts of the archive that this program doesn't know, for example after a
   *     Vault upgrade
   */
  public record Content(
      long raftIndex,
      long raftTerm,
      Optional<Boolean> fresh,
      long entries,
      Optional<LongLivedSize> lasting,
      Optional<String> leaderSha256,
      List<String> unknownContent) {}

  /** Takes the cluster's facts from the S3 metadata, so that a lost receipt can be rebuilt. */
  public static Receipt of(
      SnapshotName name,
      BucketObject stored,
      VerifiedSnapshot snapshot,
      int attempts,
      Optional<Boolean> tokenRevoked,
      Map<String, Duration> durations) {
    return new Receipt(
        ReceiptStatus.STORED,
        ObjectMetadata.text(stored, ObjectMetadata.TOOL_VERSION).orElse(Version.NUMBER),
        new Run(
            name.timestamp(),
            ObjectMetadata.takenAt(stored),
            attempts,
            tokenRevoked,
            ObjectMetadata.text(stored, ObjectMetadata.CRYPTO_PROVIDER)
                .orElseGet(NativeCrypto::describeProvider),
            durations),
        new Cluster(
            name.cluster(),
            stored.clusterId(),
            ObjectMetadata.text(stored, ObjectMetadata.VAULT_VERSION),
            ObjectMetadata.text(stored, ObjectMetadata.SEAL_TYPE),
            ObjectMetadata.intValue(stored, ObjectMetadata.KEY_SHARES),
            ObjectMetadata.intValue(stored, ObjectMetadata.KEY_THRESHOLD),
            ObjectMetadata.text(stored, ObjectMetadata.ACTIVE_NODE)),
        new StoredObject(
            stored.bucket(),
            stored.key(),
            stored.versionId(),
            snapshot.sizeBytes(),
            snapshot.sha256(),
            snapshot.crc32c()),
        new Content(
            snapshot.meta().index(),
            snapshot.meta().term(),
            ObjectMetadata.longValue(stored, ObjectMetadata.APPLIED_INDEX)
                .map(appliedIndex -> snapshot.meta().index() >= appliedIndex),
            snapshot.entryCount(),
            Optional.of(snapshot.longLivedSize()),
            snapshot.leaderSha256(),
            snapshot.unknownContent()),
        ObjectMetadata.text(stored, ObjectMetadata.PREVIOUS_KEY),
        ObjectMetadata.text(stored, ObjectMetadata.CLUSTER_CHANGE));
  }

  public Receipt withStatus(ReceiptStatus newStatus) {
    return new Receipt(
        newStatus, toolVersion, run, cluster, object, content, previousKey, clusterChange);
  }

  /**
   * Returns by what percentage this snapshot has shrunk, in bytes or in entries, whichever is more.
   * If both receipts record the size of the long-lived data, only those sizes are compared.
   */
  public long sizeDropPercent(Receipt previous) {
    if (content.lasting.isPresent() && previous.content.lasting.isPresent()) {
      LongLivedSize before = previous.content.lasting.get();
      LongLivedSize after = content.lasting.get();
      return Math.max(
          dropPercent(before.bytes(), after.bytes()),
          dropPercent(before.entries(), after.entries()));
    }
    return Math.max(
        dropPercent(previous.object.sizeBytes, object.sizeBytes),
        dropPercent(previous.content.entries, content.entries));
  }

  /** A receipt without the leader's hash counts as unchanged. */
  boolean hasOtherLeaderThan(Receipt other) {
    return content.leaderSha256.isPresent()
        && other.content.leaderSha256.isPresent()
        && !content.leaderSha256.equals(other.content.leaderSha256);
  }

  /** Rounds up, so that a drop slightly above the alarm's threshold still triggers the alarm. */
  static long dropPercent(long before, long after) {
    return after >= before ? 0 : Math.ceilDiv((before - after) * 100, before);
  }

  /** Puts the status, location and size first, because people look for them first. */
  public String toJson() {
    JsonObject json = new JsonObject();
    for (Map.Entry<String, JsonElement> field : JsonMapper.toObject(this).entrySet()) {
      if (field.getValue() instanceof JsonObject part) {
        part.entrySet().forEach(each -> json.add(each.getKey(), each.getValue()));
      } else {
        json.add(field.getKey(), field.getValue());
      }
    }
    JsonObject orderedJson = new JsonObject();
    for (String name : List.of("status", "bucket", "key", "sizeBytes")) {
      orderedJson.add(name, json.remove(name));
    }
    json.asMap().forEach(orderedJson::add);
    return JsonMapper.format(orderedJson);
  }

  /** Parses a receipt, and ignores unknown fields. Error messages name {@code receiptKey}. */
  public static Receipt fromJson(String receiptKey, String text) throws InvalidInputException {
    JsonObject json =
        Json.parseObject(text)
            .orElseThrow(() -> invalidReceiptError(receiptKey, "isn't a JSON object"));
    // The JSON is flat, so give each nested record the whole object to pick its fields from.
    JsonObject nestedJson = json.deepCopy();
    for (String part : List.of("run", "cluster", "object", "content")) {
      nestedJson.add(part, json);
    }
    try {
      return JsonMapper.read(nestedJson, Receipt.class);
    } catch (RuntimeException unreadable) { // The exception depends on the field's type.
      throw invalidReceiptError(receiptKey, "is damaged: " + unreadable.getMessage());
    }
  }

  private static InvalidInputException invalidReceiptError(String receiptKey, String problem) {
    return new InvalidInputException(
        receiptKey,
        "the receipt %s. A receipt holds only metadata, so you can delete this .json file. The next daily backup audit will then tell you how to recreate it"
            .formatted(problem));
  }
}
