package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * The keys of a transit engine, in the form that {@code transit/restore} accepts.
 *
 * <p>A key's current versions are in the entry {@code policy/NAME}, all versions in {@code
 * archive/NAME}.
 */
public record TransitBackups(Namespace namespace, Mount engine) {
  /** Key types are stored as numbers. Vault and OpenBao use the same numbers below this one. */
  private static final int OPENBAOS_HMAC = 10;

  private static final int VAULTS_HMAC = 11;

  /** Reads all keys that users created, for OpenBao or for Vault. */
  public void readFor(boolean openBao, Content.Visitor<JsonObject> receiver)
      throws IOException, InterruptedException {
    String folder = namespace.folderOf(engine);
    try (EntryReader archives = namespace.open();
        EntryReader policies = namespace.open()) {
      while (policies.next(folder + "policy/")) {
        String name = policies.key().substring((folder + "policy/").length());
        // The server creates import/wrapping-key itself, whenever it needs one.
        if (!name.contains("/")) {
          Content<byte[]> policy = namespace.content(policies);
          // policy/ and archive/ are sorted alike, so the archive reader only moves forward.
          Optional<Content<byte[]>> archive =
              archives.find(folder + "archive/" + name)
                  ? Optional.of(namespace.content(archives))
                  : Optional.empty();
          receiver.accept(
              name,
              () ->
                  backup(
                      name,
                      StoredJson.parse(name, policy.read()),
                      archive,
                      namespace.isOfOpenBao(),
                      openBao));
        }
      }
    }
  }

  /**
   * Builds the backup of one transit key from its stored records, converting it between Vault and
   * OpenBao if needed.
   */
  public static JsonObject backup(
      String name,
      JsonObject key,
      Optional<Content<byte[]>> archive,
      boolean fromOpenBao,
      boolean forOpenBao)
      throws IOException {
    if (forOpenBao != fromOpenBao && !convert(key, forOpenBao)) {
      throw new ExplainedException(
          "%s doesn't support this key type.".formatted(forOpenBao ? "OpenBao" : "Vault"));
    }
    JsonObject backup = Json.of("policy", key);
    if (archive.isPresent()) {
      backup.add("archived_keys", StoredJson.parse(name, archive.get().read()));
    }
    return backup;
  }

  /**
   * Converts a transit key's numeric type to the other product's numbering.
   *
   * @return false if that product doesn't have the type, or if the key names none
   */
  public static boolean convert(JsonObject policy, boolean toOpenBao) {
    long type = Json.wholeNumber(policy, "type").orElse(Long.MAX_VALUE);
    if (type == (toOpenBao ? VAULTS_HMAC : OPENBAOS_HMAC)) {
      policy.addProperty("type", toOpenBao ? OPENBAOS_HMAC : VAULTS_HMAC);
      return true;
    }
    return type < OPENBAOS_HMAC;
  }
}
