package vaultsnapshot.core.archive;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a snapshot's storage keys for a layout of seal records that this program doesn't support.
 */
public final class SealLayout {
  public static final String CONFIG = "core/seal-config";

  private static final byte[] CORE = "core/".getBytes(StandardCharsets.US_ASCII);

  /** OpenBao's multi-seal design stores each seal's records under this prefix. */
  private static final String SEVERAL_SEALS = "core/seals/";

  /**
   * Either of these records implies a stored root key. Only Shamir seals from before Vault 1.3 have
   * neither, because their unseal keys are shares of the root key itself.
   */
  private static final Set<String> NEED_ROOT_KEY =
      Set.of("core/shamir-kek", "core/recovery-config");

  private boolean hasCore;
  private boolean hasSeveralSeals;
  private boolean hasConfig;
  private boolean hasRootKey;
  private boolean needsRootKey;

  /** Notes a record's storage key. Keys outside {@code core/} are ignored. */
  public void add(String key) {
    hasCore |= key.startsWith("core/");
    hasSeveralSeals |= key.startsWith(SEVERAL_SEALS);
    hasConfig |= key.equals(CONFIG);
    hasRootKey |= key.equals(SealEntries.ROOT_KEY);
    needsRootKey |= NEED_ROOT_KEY.contains(key);
  }

  /** Decodes only keys under {@code core/}, because there can be millions of others. */
  void add(EntryStart entry) {
    if (entry.keyStartsWith(CORE)) {
      add(new String(entry.key(), StandardCharsets.UTF_8));
    }
  }

  /**
   * Describes the layout if it is unsupported. A multi-seal layout is unsupported even if the usual
   * records exist too, because they can be stale.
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
