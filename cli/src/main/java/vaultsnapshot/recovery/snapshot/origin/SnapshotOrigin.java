package vaultsnapshot.recovery.snapshot.origin;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import vaultsnapshot.core.archive.SealLayoutCheck;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealedBlob;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Collects what a snapshot reveals about its cluster without decryption, such as the seal, product
 * and version. {@link vaultsnapshot.core.archive.ArchiveVerifier} feeds it the entries.
 */
public final class SnapshotOrigin implements BiConsumer<String, byte[]> {
  public static final List<String> AUDIT_TABLE_KEYS = List.of("core/audit", "core/local-audit");

  private static final String ENGINE_PREFIX = "logical/";
  private static final String PAUSE_GATE_PREFIX =
      "sys/quotas/rate-limit/vault-snapshot-pause-gate-";

  private final Set<String> engineUuids = new HashSet<>();
  private final Set<String> coreStorageKeys = new HashSet<>();
  private final Map<String, byte[]> sealEntries = new HashMap<>();
  private final Map<String, String> auditTableHashes = new HashMap<>();
  private final SealLayoutCheck sealLayoutCheck = new SealLayoutCheck();
  private boolean hasPauseGate;
  private Set<String> nonVoterIds = Set.of();
  private KeyFingerprints keyFingerprints = KeyFingerprints.NONE;

  @Override
  public void accept(String key, byte[] value) {
    sealLayoutCheck.add(key);
    keyFingerprints = keyFingerprints.withEntry(key, value);
    hasPauseGate |= key.startsWith(PAUSE_GATE_PREFIX);
    if (AUDIT_TABLE_KEYS.contains(key)) {
      auditTableHashes.put(key, Sha256.hex(value));
    }
    if (key.startsWith(ENGINE_PREFIX)) {
      int end = key.indexOf('/', ENGINE_PREFIX.length());
      engineUuids.add(key.substring(ENGINE_PREFIX.length(), end < 0 ? key.length() : end));
    } else if (key.equals(SealedSnapshot.SEAL_CONFIG_ENTRY)
        || key.equals(SealedSnapshot.SEALED_ROOT_KEY_ENTRY)) {
      sealEntries.put(key, value);
    } else if (key.startsWith("core/") || key.equals(ServerVersion.VAULT_2_POLICY_KEY)) {
      coreStorageKeys.add(key);
    } else if (key.equals(SealedSnapshot.NON_VOTERS_ENTRY)) {
      nonVoterIds =
          Json.parseObject(new String(value, StandardCharsets.UTF_8)).orElse(Json.of()).keySet();
    }
  }

  /**
   * Reads only the beginning of an archive, up to the entries in {@code core/} that show the seal,
   * product and version. It doesn't verify the archive, and leaves {@link #engineUuids} empty.
   */
  public static SnapshotOrigin fromArchiveStart(InputStream archive) throws IOException {
    SnapshotOrigin origin = new SnapshotOrigin();
    try (EntryReader reader = new EntryReader(archive)) {
      // Stop after core/, but only once the seal was found: a later server may use another order.
      boolean isPastCore = false;
      while (!isPastCore && reader.nextWithPrefix("")) {
        String key = reader.key();
        if (key.startsWith("core/") || key.equals(SealedSnapshot.NON_VOTERS_ENTRY)) {
          origin.accept(key, reader.value());
        } else {
          isPastCore = origin.sealEntries.containsKey(SealedSnapshot.SEAL_CONFIG_ENTRY);
        }
      }
      // Policies are near the end, so read that far only to tell Vault 2.0 from OpenBao 2.0.
      if (ServerVersion.looksLikeOpenBao20(origin.coreStorageKeys)
          && reader.seekTo(ServerVersion.VAULT_2_POLICY_KEY)) {
        origin.accept(reader.key(), reader.value());
      }
    }
    return origin;
  }

  public ServerVersion highestVersionRun() {
    return ServerVersion.highestEverRun(coreStorageKeys);
  }

  /**
   * Returns the storage keys in {@code core/}, except those of the seal's configuration and the
   * root key. Also includes the key of the built-in policy that identifies Vault 2.0, if present.
   */
  public Set<String> coreStorageKeys() {
    return coreStorageKeys;
  }

  public boolean isOpenBao() {
    return ServerVersion.isOpenBao(coreStorageKeys);
  }

  /** Returns the IDs of OpenBao's nodes that must never vote. */
  public Set<String> nonVoterIds() {
    return nonVoterIds;
  }

  /** Returns the UUIDs of the secrets engines that contain data. */
  public Set<String> engineUuids() {
    return engineUuids;
  }

  public Seal seal() {
    if (sealLayoutCheck.unsupportedReason().isPresent()) {
      return Seal.UNKNOWN;
    }
    byte[] configuration = sealEntries.getOrDefault(SealedSnapshot.SEAL_CONFIG_ENTRY, new byte[0]);
    byte[] rootKey = sealEntries.getOrDefault(SealedSnapshot.SEALED_ROOT_KEY_ENTRY, new byte[0]);
    String type =
        Json.parseObject(new String(configuration, StandardCharsets.UTF_8))
            .flatMap(json -> Json.escapedText(json, "type"))
            .orElse("");
    return Seal.of(type, new SealedBlob(rootKey));
  }

  /**
   * Returns the hashes of the encrypted tables of audit devices, by storage key. A server rewrites
   * a table when a device changes, but not at a restart, an election or a key rotation.
   */
  public Map<String, String> auditTableHashes() {
    return auditTableHashes;
  }

  /** Returns whether the snapshot has the quotas with which a pause blocks clients. */
  public boolean hasPauseGate() {
    return hasPauseGate;
  }

  public KeyFingerprints keyFingerprints() {
    return keyFingerprints;
  }
}
