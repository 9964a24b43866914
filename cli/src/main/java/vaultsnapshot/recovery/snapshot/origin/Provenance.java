package vaultsnapshot.recovery.snapshot.origin;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.snapshot.Authenticity;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealKeys;

/**
 * Decides which cluster a snapshot comes from, for every command that has the keys of the running
 * cluster.
 *
 * <p>Only keys count as proof. The owner of a test copy can put any cluster ID and node addresses
 * into a snapshot, and can copy encrypted records from the source's files. A different cluster ID
 * can therefore rule a snapshot out, but the same one proves nothing by itself.
 *
 * @param isAuthentic whether the snapshot is {@linkplain Authenticity#AUTHENTIC authentic}. If not,
 *     records may have been removed or replaced by older ones, even in a snapshot of this cluster
 */
public record Provenance(Proof proof, boolean isAuthentic, boolean hasSameClusterId) {
  public enum Origin {
    RUNNING_CLUSTER,
    /** The cluster is a copy of the cluster that took the snapshot. */
    COPY_SOURCE,
    UNRELATED
  }

  /** The key that ties a snapshot to the cluster. */
  public enum Proof {
    /** The cluster holds one of the snapshot's encryption keys. */
    ENCRYPTION_KEY,
    /**
     * The cluster's current seal key opens the snapshot. After a restore from another cluster, only
     * that key ties the cluster to the backups that it took before.
     */
    SEAL_KEY,
    /** The snapshot is authentic, and the cluster holds one of its keys in derived form. */
    DERIVED_KEY,
    NONE
  }

  /** {@code cluster} must be a fresh snapshot of the running cluster, opened with its seal. */
  public static Provenance of(UnsealedSnapshot snapshot, UnsealedSnapshot cluster)
      throws IOException {
    boolean isAuthentic = snapshot.isAuthentic() || areChecksumsSealedByCluster(cluster, snapshot);
    Optional<String> clusterId = clusterIdOf(cluster);
    boolean hasSameClusterId = clusterId.isPresent() && clusterId.equals(clusterIdOf(snapshot));

    Proof proof = Proof.NONE;
    if (cluster.keyring().sharesKeyWith(snapshot.keyring())) {
      proof = Proof.ENCRYPTION_KEY;
    } else if (isRootKeySealedByCluster(cluster, snapshot)) {
      proof = Proof.SEAL_KEY;
    } else if (isAuthentic && isCopyOf(cluster, snapshot)) {
      proof = Proof.DERIVED_KEY;
    }
    return new Provenance(proof, isAuthentic, hasSameClusterId);
  }

  public Origin origin() {
    return switch (proof) {
      case ENCRYPTION_KEY, SEAL_KEY -> Origin.RUNNING_CLUSTER;
      case DERIVED_KEY -> Origin.COPY_SOURCE;
      case NONE -> Origin.UNRELATED;
    };
  }

  public boolean isFromRunningCluster() {
    return origin() == Origin.RUNNING_CLUSTER;
  }

  /** Returns whether the snapshot's stored records may be merged into the running cluster. */
  public boolean isTrustedForMerge() {
    return switch (proof) {
      // Without authenticity, SourceTrustCheck accepts only records that the cluster can decrypt.
      case ENCRYPTION_KEY, DERIVED_KEY -> true;
      // Clusters that share a KMS key must not get each other's users by mistake.
      case SEAL_KEY -> isAuthentic && hasSameClusterId;
      case NONE -> false;
    };
  }

  public boolean hasSameIdButOtherKeys() {
    return hasSameClusterId && origin() == Origin.UNRELATED;
  }

  /** A snapshot with two seal keys is authentic if the cluster's key sealed its checksums. */
  private static boolean areChecksumsSealedByCluster(
      UnsealedSnapshot cluster, UnsealedSnapshot snapshot) throws IOException {
    return snapshot.authenticity() == Authenticity.TWO_SEAL_KEYS
        && cluster.sealKeys().canDecryptBlobOf(snapshot.sealKeys().checksumsSeal());
  }

  private static boolean isRootKeySealedByCluster(
      UnsealedSnapshot cluster, UnsealedSnapshot snapshot) throws IOException {
    SealKeys sealKeys = snapshot.sealKeys();
    Optional<byte[]> rootKeyJson = cluster.sealKeys().decryptIfSameKey(sealKeys.rootKeySeal());
    if (rootKeyJson.isEmpty()) {
      return false;
    }
    // Compare the root keys too. A forger can copy the cluster's encrypted root key into a snapshot
    // whose own keyring is then opened by a spare key.
    boolean isSame = MessageDigest.isEqual(rootKeyJson.get(), snapshot.keyMaterial().rootKeyJson());
    Arrays.fill(rootKeyJson.get(), (byte) 0);
    return isSame;
  }

  private static boolean isCopyOf(UnsealedSnapshot cluster, UnsealedSnapshot snapshot)
      throws IOException {
    // The derivation needs the cluster's ID.
    return clusterIdOf(cluster).isPresent()
        && cluster.keysForTestCopy().containsDerivedKey(cluster.keyring(), snapshot.keyring());
  }

  private static Optional<String> clusterIdOf(UnsealedSnapshot snapshot) throws IOException {
    try {
      return snapshot.clusterId().filter(id -> !id.isEmpty());
    } catch (DamagedArchiveException damagedRecord) {
      return Optional.empty();
    }
  }
}
