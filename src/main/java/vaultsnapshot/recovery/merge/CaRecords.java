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
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/** Special handling for the issuers and keys of PKI and SSH engines. */
public final class CaRecords {
  private static final Pattern NAMES = Pattern.compile("config/(issuers|keys|(issuer|key)/.+)");

  private final Map<String, StoredItem> old;
  private final Map<String, StoredItem> now;

  /**
   * Takes the old and the current items by ID. Both maps must include every record that {@link
   * #isNeeded} selects.
   */
  public CaRecords(Map<String, StoredItem> old, Map<String, StoredItem> now) {
    this.old = old;
    this.now = now;
  }

  /** Returns whether to read a record although the user didn't ask for its item. */
  public static boolean isNeeded(RecordName name) {
    return (name.type().isKey() || name.type().form().hasDefaults())
        && NAMES.matcher(name.name()).matches();
  }

  public static boolean isIssuer(StoredItem item) {
    return item.source().type().isKey() && item.source().name().startsWith("config/issuer/");
  }

  /**
   * Returns the certificate or key material, which identifies an issuer or key even after it was
   * reimported with another ID.
   */
  public static Optional<String> materialOf(StoredItem item) {
    if (!item.source().type().isKey() || !item.source().type().form().isStoredById()) {
      return Optional.empty();
    }
    return Json.text(item.fields(), "certificate")
        .or(() -> Json.text(item.fields(), "private_key"))
        // An external key has an empty private key.
        .filter(text -> !text.isEmpty())
        .or(() -> Json.text(item.fields(), "public_key"))
        .map(text -> item.source().folder() + text.strip());
  }

  /** Returns whether both are the same issuer or key, under any IDs. */
  public static boolean haveSameMaterial(StoredItem one, StoredItem other) {
    return materialOf(one).isPresent() && materialOf(one).equals(materialOf(other));
  }

  /**
   * Returns the old items without which an issuer doesn't work as it did: its key, and the settings
   * that make both the default where the engine has none.
   */
  public List<StoredItem> neededBy(StoredItem issuer) {
    if (!isIssuer(issuer)) {
      return List.of();
    }
    String folder = issuer.source().folder();
    String keyId = Json.text(issuer.fields(), "key_id").orElse("");
    List<StoredItem> needed = new ArrayList<>();
    StoredItem key = old.get(folder + "config/key/" + keyId);
    if (key != null && !now.containsKey(key.id())) {
      needed.add(key);
    }
    addIfNoDefault(folder + "config/issuers", Json.text(issuer.fields(), "id").orElse(""), needed);
    addIfNoDefault(folder + "config/keys", keyId, needed);
    return needed;
  }

  private void addIfNoDefault(String settings, String id, List<StoredItem> needed) {
    if (!id.isEmpty()
        && defaultIn(old, settings).equals(id)
        && defaultIn(now, settings).isEmpty()) {
      needed.add(old.get(settings));
    }
  }

  private static String defaultIn(Map<String, StoredItem> items, String settings) {
    StoredItem item = items.get(settings);
    return item == null ? "" : Json.text(item.fields(), "default").orElse("");
  }

  /**
   * Returns the ID of the default issuer or key, if the item is {@code config/issuers} or {@code
   * config/keys}.
   */
  public static Optional<String> defaultOf(StoredItem settings) {
    if (!settings.source().name().matches("config/(issuers|keys)")) {
      return Optional.empty();
    }
    return Json.text(settings.fields(), "default")
        .map(id -> settings.source().key().replaceFirst("s$", "/") + id);
  }

  /** Returns whether the old record would lift a revocation. */
  public static boolean isRevokedSince(StoredItem old, StoredItem now) {
    return isIssuer(old)
        && Fields.isSet(now.fields().get("revoked"))
        && !Fields.isSet(old.fields().get("revoked"));
  }

  /**
   * Gives the other issuers their old chains, if a missing issuer was in them. The server computes
   * chains only when it imports or deletes an issuer.
   */
  public List<RecordChange> chainsWith(StoredItem issuer, String path, String engineId)
      throws IOException {
    List<RecordChange> changes = new ArrayList<>();
    if (!isIssuer(issuer) || now.containsKey(issuer.id())) {
      return changes;
    }
    String certificate = Json.text(issuer.fields(), "certificate").orElse("");
    for (StoredItem other : old.values()) {
      StoredItem current = now.get(other.id());
      if (current != null
          && isIssuer(other)
          && other.source().folder().equals(issuer.source().folder())
          && Json.texts(other.fields(), "ca_chain").contains(certificate)) {
        JsonObject record = current.json();
        record.add("ca_chain", other.fields().get("ca_chain"));
        String key = current.source().key();
        changes.add(
            new RecordChange(
                path,
                engineId,
                key,
                Optional.ofNullable(current.records().get(key)),
                Optional.of(record.toString().getBytes(UTF_8))));
      }
    }
    return changes;
  }
}
