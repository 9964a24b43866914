package vaultsnapshot.core.archive;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The facts about a cluster's seal that can be read from a snapshot without decrypting it. Each
 * hash is of an encrypted storage entry, or is empty if the snapshot has no such entry.
 *
 * @param kmsKeyArn the key that encrypted {@code SHA256SUMS.sealed}, if the seal is AWS KMS
 */
public record SealFingerprint(
    String rootKeySha256, String recoveryKeySha256, Optional<String> kmsKeyArn) {
  /** Despite its name, this entry has the root key, encrypted by the seal. */
  public static final String ROOT_KEY_PATH = "core/hsm/barrier-unseal-keys";

  public static final String RECOVERY_KEY_PATH = "core/recovery-key";
  public static final Pattern KMS_KEY_ARN_PATTERN =
      Pattern.compile("arn:[a-z0-9-]+:kms:[a-z0-9-]+:\\d+:key/[A-Za-z0-9-]+");

  /** Removes the Region from a multi-Region key's ARN, so that its replicas compare equal. */
  public static String withoutReplicaRegion(String arn) {
    return arn.replaceFirst("^(arn:[^:]+:kms:)[^:]+(?=:\\d+:key/mrk-)", "$1");
  }

  /** Returns whether the seal's KMS key can have replicas in other Regions. */
  public boolean hasMultiRegionKey() {
    return kmsKeyArn.filter(arn -> arn.contains(":key/mrk-")).isPresent();
  }

  /** Collects the facts about the seal while {@link ArchiveVerifier} reads an archive. */
  public static final class Collector {
    private static final byte[] ROOT_KEY_PATH_ASCII =
        ROOT_KEY_PATH.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] RECOVERY_KEY_PATH_ASCII =
        RECOVERY_KEY_PATH.getBytes(StandardCharsets.US_ASCII);

    private String rootKeySha256 = "";
    private String recoveryKeySha256 = "";
    private Optional<String> kmsKeyArn = Optional.empty();

    void addEntry(EntryHead entry) {
      if (entry.hasKey(ROOT_KEY_PATH_ASCII)) {
        rootKeySha256 = Sha256.hex(entry.value());
      } else if (entry.hasKey(RECOVERY_KEY_PATH_ASCII)) {
        recoveryKeySha256 = Sha256.hex(entry.value());
      }
    }

    /** The sealed sums have the KMS key's ARN in plaintext, and no letter or digit follows it. */
    void addSealedSums(byte[] sealedSums) {
      kmsKeyArn =
          KMS_KEY_ARN_PATTERN
              .matcher(new String(sealedSums, StandardCharsets.ISO_8859_1))
              .results()
              .map(MatchResult::group)
              .findFirst();
    }

    /** Returns the collected facts, which are only valid if the archive passed verification. */
    public SealFingerprint result() {
      return new SealFingerprint(rootKeySha256, recoveryKeySha256, kmsKeyArn);
    }
  }
}
