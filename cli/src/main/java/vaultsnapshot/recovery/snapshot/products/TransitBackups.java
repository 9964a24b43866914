package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Reads the keys of a transit engine from a snapshot, in the backup format that {@code
 * transit/restore} accepts.
 *
 * <p>A key's current versions are in the storage entry {@code policy/NAME}, and all its versions
 * are in {@code archive/NAME}.
 */
public record TransitBackups(NamespaceReader namespace, Mount engine) {
  /**
   * OpenBao's number for the transit key type {@code hmac}. Key types are stored as numbers, and
   * all lower numbers mean the same type in Vault and OpenBao.
   */
  private static final int OPENBAO_HMAC_TYPE = 10;

  private static final int VAULT_HMAC_TYPE = 11;

  /** Passes each user-created key to the receiver, in the format of the target product. */
  public void forEachBackup(boolean forOpenBao, LazyContent.Visitor<JsonObject> receiver)
      throws IOException, InterruptedException {
    String prefix = namespace.storagePrefixOf(engine);
    try (EntryReader archiveReader = namespace.openEntryReader();
        EntryReader policyReader = namespace.openEntryReader()) {
      while (policyReader.nextWithPrefix(prefix + "policy/")) {
        String name = policyReader.key().substring((prefix + "policy/").length());
        // Skip import/wrapping-key, which the server creates itself whenever it needs one.
        if (!name.contains("/")) {
          LazyContent<byte[]> policy = namespace.decryptLazily(policyReader);
          // Both prefixes have the same order, so a forward-only reader finds every archive entry.
          Optional<LazyContent<byte[]>> archive =
              archiveReader.seekTo(prefix + "archive/" + name)
                  ? Optional.of(namespace.decryptLazily(archiveReader))
                  : Optional.empty();
          receiver.accept(
              name,
              () ->
                  buildBackup(
                      name,
                      StoredJson.parse(name, policy.read()),
                      archive,
                      namespace.isOpenBao(),
                      forOpenBao));
        }
      }
    }
  }

  /** Builds one key's backup. For the other product, it converts {@code keyPolicy} in place. */
  public static JsonObject buildBackup(
      String name,
      JsonObject keyPolicy,
      Optional<LazyContent<byte[]>> archive,
      boolean fromOpenBao,
      boolean forOpenBao)
      throws IOException {
    if (forOpenBao != fromOpenBao && !tryConvertKeyType(keyPolicy, forOpenBao)) {
      throw new ExplainedException(
          "%s doesn't support this key type.".formatted(forOpenBao ? "OpenBao" : "Vault"));
    }
    JsonObject backup = Json.of("policy", keyPolicy);
    if (archive.isPresent()) {
      backup.add("archived_keys", StoredJson.parse(name, archive.get().read()));
    }
    return backup;
  }

  /**
   * Converts the type in a key's {@code policy/NAME} entry to the other product's numbering, in
   * place. Returns false if that product lacks the type, or if the entry has none.
   */
  public static boolean tryConvertKeyType(JsonObject policy, boolean toOpenBao) {
    long type = Json.wholeNumber(policy, "type").orElse(Long.MAX_VALUE);
    if (type == (toOpenBao ? VAULT_HMAC_TYPE : OPENBAO_HMAC_TYPE)) {
      policy.addProperty("type", toOpenBao ? OPENBAO_HMAC_TYPE : VAULT_HMAC_TYPE);
      return true;
    }
    return type < OPENBAO_HMAC_TYPE;
  }
}
