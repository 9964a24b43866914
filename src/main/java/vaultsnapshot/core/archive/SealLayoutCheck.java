package vaultsnapshot.core.archive;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/** Checks a snapshot's storage keys for a layout of seal records that isn't supported. */
public final class SealLayoutCheck {
  public static final String SEAL_CONFIG_PATH = "core/seal-config";

  private static final byte[] CORE_PREFIX = "core/".getBytes(StandardCharsets.US_ASCII);

  /** OpenBao's multi-seal design stores each seal's records under this prefix. */
  private static final String MULTI_SEAL_PREFIX = "core/seals/";

  /**
   * The storage keys of records that exist only if the cluster also stores its root key. Only
   * Shamir seals from before Vault 1.3 have neither record, because their unseal keys are shares of
   * the root key itself.
   */
  private static final Set<String> PATHS_IMPLYING_ROOT_KEY =
      Set.of("core/shamir-kek", "core/recovery-config");

  private boolean hasCoreRecords;
  private boolean hasSeveralSeals;
  private boolean hasSealConfig;
  private boolean hasRootKey;
  private boolean expectsRootKey;

  public void add(String key) {
    hasCoreRecords |= key.startsWith("core/");
    hasSeveralSeals |= key.startsWith(MULTI_SEAL_PREFIX);
    hasSealConfig |= key.equals(SEAL_CONFIG_PATH);
    hasRootKey |= key.equals(SealFingerprint.ROOT_KEY_PATH);
    expectsRootKey |= PATHS_IMPLYING_ROOT_KEY.contains(key);
  }

  /** Converts only the keys under {@code core/} to strings: there can be millions of others. */
  void add(EntryHead entry) {
    if (entry.keyStartsWith(CORE_PREFIX)) {
      add(new String(entry.key(), StandardCharsets.UTF_8));
    }
  }

  /**
   * Returns a description of the seal records' layout if this program doesn't support it. A
   * multi-seal layout is unsupported even if the single-seal records exist too, because those
   * records can be stale.
   */
  public Optional<String> unsupportedReason() {
    if (hasSeveralSeals) {
      return Optional.of("seal records in " + MULTI_SEAL_PREFIX);
    }
    if (hasCoreRecords && !hasSealConfig) {
      return Optional.of("a seal without " + SEAL_CONFIG_PATH);
    }
    return expectsRootKey && !hasRootKey
        ? Optional.of("a seal without " + SealFingerprint.ROOT_KEY_PATH)
        : Optional.empty();
  }
}
