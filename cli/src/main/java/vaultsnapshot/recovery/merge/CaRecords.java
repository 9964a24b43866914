package vaultsnapshot.recovery.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/** The merge rules for PKI and SSH issuers and keys, whose storage records refer to each other. */
public final class CaRecords {
  private static final Pattern CA_RECORD_KEY =
      Pattern.compile("config/(issuers|keys|(issuer|key)/.+)");

  private final Map<String, StoredItem> oldItems;
  private final Map<String, StoredItem> laterItems;

  /**
   * Takes the items of the snapshot to recover from and of a later state, by item ID. Both must
   * include every record that {@link #isCaRecord} selects, even if the user didn't select it.
   */
  public CaRecords(Map<String, StoredItem> oldItems, Map<String, StoredItem> laterItems) {
    this.oldItems = oldItems;
    this.laterItems = laterItems;
  }

  /** Selects all issuers and keys, and the settings that name the default issuer and key. */
  public static boolean isCaRecord(ParsedStorageKey parsedKey) {
    return (parsedKey.type().holdsKeyMaterial() || parsedKey.type().format().isSettings())
        && CA_RECORD_KEY.matcher(parsedKey.relativeKey()).matches();
  }

  public static boolean isIssuer(StoredItem item) {
    return item.parsedKey().type().holdsKeyMaterial()
        && item.parsedKey().relativeKey().startsWith("config/issuer/");
  }

  /** Returns the mount's prefix plus the raw certificate or key, which survive a reimport. */
  public static Optional<String> keyMaterialOf(StoredItem item) {
    if (!item.parsedKey().type().holdsKeyMaterial()
        || !item.parsedKey().type().format().isStoredById()) {
      return Optional.empty();
    }
    return Json.text(item.fields(), "certificate")
        .or(() -> Json.text(item.fields(), "private_key"))
        // A key in an external KMS or HSM has an empty private_key.
        .filter(text -> !text.isEmpty())
        .or(() -> Json.text(item.fields(), "public_key"))
        .map(text -> item.parsedKey().mountStoragePrefix() + text.strip());
  }

  public static boolean haveSameKeyMaterial(StoredItem one, StoredItem other) {
    return keyMaterialOf(one).isPresent() && keyMaterialOf(one).equals(keyMaterialOf(other));
  }

  /**
   * Returns the items from the snapshot that must be recovered along with an issuer: its private
   * key if that is missing, and the settings that made the issuer and its key the defaults, if the
   * engine now has no default.
   */
  public List<StoredItem> itemsNeededBy(StoredItem issuer) {
    if (!isIssuer(issuer)) {
      return List.of();
    }
    String prefix = issuer.parsedKey().mountStoragePrefix();
    String keyUuid = Json.text(issuer.fields(), "key_id").orElse("");
    List<StoredItem> needed = new ArrayList<>();
    StoredItem key = oldItems.get(prefix + "config/key/" + keyUuid);
    if (key != null && !laterItems.containsKey(key.id())) {
      needed.add(key);
    }
    addSettingsIfDefaultLost(
        prefix + "config/issuers", Json.text(issuer.fields(), "id").orElse(""), needed);
    addSettingsIfDefaultLost(prefix + "config/keys", keyUuid, needed);
    return needed;
  }

  private void addSettingsIfDefaultLost(String configKey, String uuid, List<StoredItem> needed) {
    if (!uuid.isEmpty()
        && defaultUuidIn(oldItems, configKey).equals(uuid)
        && defaultUuidIn(laterItems, configKey).isEmpty()) {
      needed.add(oldItems.get(configKey));
    }
  }

  private static String defaultUuidIn(Map<String, StoredItem> items, String configKey) {
    StoredItem item = items.get(configKey);
    return item == null ? "" : Json.text(item.fields(), "default").orElse("");
  }

  public static Optional<String> storageKeyOfDefault(StoredItem settings) {
    if (!settings.parsedKey().relativeKey().matches("config/(issuers|keys)")) {
      return Optional.empty();
    }
    // The default of config/issuers is stored at config/issuer/UUID, and likewise for keys.
    return Json.text(settings.fields(), "default")
        .map(uuid -> settings.parsedKey().storageKey().replaceFirst("s$", "/") + uuid);
  }

  /** Writing the old record of an issuer that has since been revoked would lift the revocation. */
  public static boolean wasRevokedBetween(StoredItem old, StoredItem now) {
    return isIssuer(old)
        && FieldRules.isNonZero(now.fields().get("revoked"))
        && !FieldRules.isNonZero(old.fields().get("revoked"));
  }

  /**
   * Returns the record changes that give other issuers their old {@code ca_chain} back, if it
   * included this deleted issuer. The server recomputes chains only when its API imports or deletes
   * an issuer, so it won't do so after a restore.
   */
  public List<RecordChange> caChainUpdatesFor(
      StoredItem issuer, String issuerPath, String mountUuid) throws IOException {
    List<RecordChange> changes = new ArrayList<>();
    if (!isIssuer(issuer) || laterItems.containsKey(issuer.id())) {
      return changes;
    }
    String certificate = Json.text(issuer.fields(), "certificate").orElse("");
    for (StoredItem other : oldItems.values()) {
      StoredItem current = laterItems.get(other.id());
      if (current != null
          && isIssuer(other)
          && other.parsedKey().mountStoragePrefix().equals(issuer.parsedKey().mountStoragePrefix())
          && Json.textList(other.fields(), "ca_chain").contains(certificate)) {
        JsonObject copy = current.json();
        copy.add("ca_chain", other.fields().get("ca_chain"));
        String key = current.parsedKey().storageKey();
        changes.add(
            new RecordChange(
                issuerPath,
                mountUuid,
                key,
                Optional.ofNullable(current.contentsByKey().get(key)),
                Optional.of(copy.toString().getBytes(UTF_8))));
      }
    }
    return changes;
  }
}
