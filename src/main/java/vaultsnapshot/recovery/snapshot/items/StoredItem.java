package vaultsnapshot.recovery.snapshot.items;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** The records of one item in a snapshot. They contain secrets. */
public final class StoredItem {
  private final ItemPart first;
  private Optional<ItemPart> main = Optional.empty();

  /** The decrypted records by their keys. */
  private final Map<String, byte[]> records = new TreeMap<>();

  /** The comparable fields of the item's secondary records, by storage key. */
  private final Map<String, JsonObject> companions = new HashMap<>();

  /** The keys of those records that {@link ItemPart#ownedRecords} names. */
  private final Set<String> ownedKeys = new TreeSet<>();

  /** The secret IDs of an AppRole, each with the keys of its record and its accessor. */
  private final Map<ItemPart, List<String>> secretIds = new LinkedHashMap<>();

  private StoredItem(ItemPart first) {
    this.first = first;
  }

  /**
   * Reads items, and returns them by their IDs.
   *
   * @param names may be those of an older snapshot, so that moved mounts keep their paths
   * @param folders the storage prefixes of the mounts to search
   * @param wanted gets the path of an item, and the name of one of its records
   */
  public static Map<String, StoredItem> find(
      OpenSnapshot snapshot,
      RecordNames names,
      Collection<String> folders,
      BiPredicate<String, RecordName> wanted)
      throws IOException {
    Map<String, StoredItem> items = new LinkedHashMap<>();
    Instant takenAt = snapshot.takenAt();
    snapshot.scan(
        folders,
        (key, encrypted) -> {
          RecordName name = names.of(key);
          if (mayBeWanted(name, wanted)) {
            byte[] content = encrypted.read();
            ItemPart part = RecordReader.read(name, content, takenAt).getFirst();
            if (wanted.test(part.path(), name)) {
              items.computeIfAbsent(part.id(), _ -> new StoredItem(part)).add(part, content);
            }
          }
        });
    addSecretIds(snapshot, names, items.values());
    addOwnedRecords(snapshot, items.values());
    OidcClients.attach(
        snapshot, items.values().stream().flatMap(item -> item.main.stream()).toList());
    return items;
  }

  /** Returns an item that has only this record. */
  public static StoredItem of(RecordName name, byte[] content, Instant takenAt) {
    ItemPart part = RecordReader.read(name, content, takenAt).getFirst();
    StoredItem item = new StoredItem(part);
    item.add(part, content);
    return item;
  }

  /** Returns a copy whose main record has other {@link #fields}. */
  public StoredItem withFields(JsonObject fields) {
    byte[] content = source().type().fields().unflatten(fields).toString().getBytes(UTF_8);
    StoredItem copy = of(source(), content, first.takenAt());
    records.forEach(copy.records::putIfAbsent);
    copy.companions.putAll(companions);
    copy.ownedKeys.addAll(ownedKeys);
    copy.secretIds.putAll(secretIds);
    return copy;
  }

  /** Returns a copy without the secret IDs that are stored at these storage keys. */
  public StoredItem withoutSecretIds(Set<String> keys) {
    StoredItem copy = new StoredItem(first);
    copy.main = main;
    copy.records.putAll(records);
    copy.companions.putAll(companions);
    copy.ownedKeys.addAll(ownedKeys);
    secretIds.forEach((secretId, own) -> {
      if (keys.contains(secretId.source().key())) {
        own.forEach(copy.records::remove);
      } else {
        copy.secretIds.put(secretId, own);
      }
    });
    return copy;
  }

  /** Filters records without decrypting them, where the storage key reveals the item's path. */
  private static boolean mayBeWanted(RecordName name, BiPredicate<String, RecordName> wanted) {
    return switch (name.type().form()) {
      case NAMED_JSON, MFA_ENFORCEMENT, MFA_METHOD, ROLE_ID -> true;
      case NOISE, IDENTITIES, KV_METADATA, KV_SETTINGS, SECRET_ID, SECRET_ID_ACCESSOR -> false;
      default -> wanted.test(name.path(), name);
    };
  }

  private void add(ItemPart part, byte[] content) {
    records.put(part.source().key(), content);
    if (part.isMain()) {
      main = Optional.of(part);
    } else {
      companions.put(part.source().key(), part.fields());
    }
  }

  private static void addOwnedRecords(OpenSnapshot snapshot, Collection<StoredItem> items)
      throws IOException {
    Map<String, StoredItem> owners = new HashMap<>();
    for (StoredItem item : items) {
      item.main.ifPresent(part -> part.ownedRecords().forEach(key -> owners.put(key, item)));
    }
    snapshot.scan(
        owners.keySet(),
        (key, content) -> {
          String folder = key.substring(0, key.lastIndexOf('/') + 1);
          StoredItem owner = owners.getOrDefault(key, owners.get(folder));
          if (owner != null) {
            owner.records.put(key, content.read());
            owner.ownedKeys.add(key);
          }
        });
  }

  /**
   * Adds each AppRole's secret IDs and their accessors. This takes two passes: the role determines
   * where its secret IDs are stored, and each accessor is matched to a secret ID by HMAC.
   */
  private static void addSecretIds(
      OpenSnapshot snapshot, RecordNames names, Collection<StoredItem> items) throws IOException {
    Map<String, StoredItem> roles = new HashMap<>();
    items.forEach(item -> item.secretIdFolder().ifPresent(folder -> roles.put(folder, item)));
    Map<String, Map.Entry<StoredItem, List<String>>> byHmac = new HashMap<>();
    Set<String> accessorFolders = new HashSet<>();
    snapshot.scan(
        roles.keySet(),
        (key, encrypted) -> {
          RecordName name = names.of(key);
          StoredItem role = Objects.requireNonNull(roles.get(name.secretIdFolder()));
          byte[] content = encrypted.read();
          List<String> keys = new ArrayList<>(List.of(key));
          role.records.put(key, content);
          role.secretIds.put(
              RecordReader.read(name, content, role.first.takenAt()).getFirst(), keys);
          String hmac = key.substring(name.secretIdFolder().length());
          byHmac.put(name.folder() + hmac, Map.entry(role, keys));
          accessorFolders.add(name.folder() + "accessor");
        });
    snapshot.scan(
        accessorFolders,
        (key, encrypted) -> {
          byte[] content = encrypted.read();
          String hmac = Json.text(StoredJson.parse(key, content), "secret_id_hmac").orElse("");
          Map.Entry<StoredItem, List<String>> owner = byHmac.get(names.of(key).folder() + hmac);
          if (owner != null) {
            owner.getKey().records.put(key, content);
            owner.getValue().add(key);
          }
        });
  }

  /** Returns what identifies the item in all snapshots. */
  public String id() {
    return first.id();
  }

  /** Returns the path with its namespace. */
  public String path() {
    return main.orElse(first).path();
  }

  /** Returns the name of the item's main record, or else of any other. */
  public RecordName source() {
    return main.orElse(first).source();
  }

  /** Returns the item's main record, or nothing if only leftover secondary records are stored. */
  public Optional<ItemPart> main() {
    return main;
  }

  /** Returns the fields of the item's main record as they are compared. */
  public JsonObject fields() {
    return main.orElseThrow().fields();
  }

  /** Returns a copy of the item's main record as it is stored. */
  public JsonObject json() throws IOException {
    String key = source().key();
    return StoredJson.parse(key, Objects.requireNonNull(records.get(key)));
  }

  public Map<String, byte[]> records() {
    return Collections.unmodifiableMap(records);
  }

  /** Returns the keys of the records that the server adds and removes while the item is in use. */
  public Set<String> ownedKeys() {
    return Collections.unmodifiableSet(ownedKeys);
  }

  public Optional<String> secretIdFolder() {
    return main.flatMap(ItemPart::secretIdFolder);
  }

  public int secretIdCount() {
    return secretIds.size();
  }

  /** Returns the storage keys of the matching secret IDs and of their accessors. */
  public Set<String> secretIdKeys(Predicate<ItemPart> wanted) {
    return secretIds.entrySet().stream()
        .filter(secretId -> wanted.test(secretId.getKey()))
        .flatMap(secretId -> secretId.getValue().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the storage keys of the secret IDs that may have expired or been used up by the time of
   * a later state.
   */
  public Set<String> spentUntil(StoredItem later) {
    return secretIdKeys(secretId -> !secretId.lastsUntil(later.first.takenAt()));
  }

  /** Names the passwords, keys and secret IDs of this state that a later one doesn't have. */
  public List<String> credentialsLostIn(StoredItem later) {
    List<String> lost =
        new ArrayList<>(
            ItemComparison.forward(main.orElseThrow(), later.main.orElseThrow()).credentials());
    Set<String> secrets = secretIdKeys(_ -> true);
    Set<String> spent = spentUntil(later);
    if (secrets.stream().anyMatch(key -> !spent.contains(key) && !later.records.containsKey(key))) {
      lost.add("secret IDs");
    }
    boolean companionsDiffer = !later.companions.entrySet().containsAll(companions.entrySet());
    return lost.isEmpty() && companionsDiffer ? List.of("key material") : lost;
  }

  /** Returns whether a later item is the same item, and not one recreated under its name. */
  public boolean isSameItemAs(StoredItem later) {
    return !ItemComparison.forward(main.orElseThrow(), later.main.orElseThrow()).isCreatedAgain();
  }

  /** Returns whether the item is a config record, whose defaults apply if it is missing. */
  public boolean isSettings() {
    return source().type().form() == RecordType.Form.SETTINGS;
  }
}
