package vaultsnapshot.core.archive;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * Decides by a snapshot's keys whether the records of its seal are where this program knows them.
 */
public final class SealLayout {
  public static final String CONFIG = "core/seal-config";

  private static final byte[] CORE = "core/".getBytes(StandardCharsets.US_ASCII);

  /** OpenBao's design for several seals has a folder for each seal here. */
  private static final String SEVERAL_SEALS = "core/seals/";

  /** Unseal keys from before Vault 1.3 are the root key. Only they have none of these records. */
  private static final Set<String> NEED_ROOT_KEY =
      Set.of("core/shamir-kek", "core/recovery-config");

  private boolean hasCore;
  private boolean hasSeveralSeals;
  private boolean hasConfig;
  private boolean hasRootKey;
  private boolean needsRootKey;

  /** Takes the key of a record. Only those in {@code core/} count. */
  public void add(String key) {
    hasCore |= key.startsWith("core/");
    hasSeveralSeals |= key.startsWith(SEVERAL_SEALS);
    hasConfig |= key.equals(CONFIG);
    hasRootKey |= key.equals(SealEntries.ROOT_KEY);
    needsRootKey |= NEED_ROOT_KEY.contains(key);
  }

  /** Makes no text of the other keys, because there can be millions. */
  void add(EntryStart entry) {
    if (entry.keyStartsWith(CORE)) {
      add(new String(entry.key(), StandardCharsets.UTF_8));
    }
  }

  /**
   * Describes what is unknown. Records at the known place don't help, because they can be stale.
   */
  public Optional<String> unknown() {
    if (hasSeveralSeals) {
      return Optional.of("seal records in " + SEVERAL_SEALS);
    }
    if (hasCore && !hasConfig) {
      return Optional.of("a seal without " + CONFIG);
    }
    return needsRootKey && !hasRootKey
        ? Optional.of("a seal without " + SealEntries.ROOT_KEY)
        : Optional.empty();
  }
}
