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
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * One item in a snapshot, such as a role or a transit key, with all its decrypted storage records,
 * which can contain secrets. The main record has the item's fields. Secondary records, such as a
 * transit key's archive, change with it. Extra records are those that the server changes by itself,
 * such as an OIDC key's public keys.
 */
public final class StoredItem {
  private final ItemRecord anyRecord; // All records of an item have the same item ID and time.
  private Optional<ItemRecord> mainRecord = Optional.empty();

  private final Map<String, byte[]> contentsByKey = new TreeMap<>();

  private final Map<String, JsonObject> secondaryFieldsByKey = new HashMap<>();

  private final Set<String> extraStorageKeys = new TreeSet<>();

  /** An AppRole's secret IDs, each with the storage keys of its record and of its accessor's. */
  private final Map<ItemRecord, List<String>> storageKeysBySecretId = new LinkedHashMap<>();

  private StoredItem(ItemRecord anyRecord) {
    this.anyRecord = anyRecord;
  }

  /**
   * Reads the items under these storage prefixes, and returns them by item ID. It doesn't find
   * identities or KV v2 metadata and settings, which have other readers.
   *
   * @param keyParser can come from an older snapshot, so that moved mounts keep their old paths
   * @param filter selects the records to read, given the item's Vault path and the parsed key
   */
  public static Map<String, StoredItem> find(
      UnsealedSnapshot snapshot,
      StorageKeyParser keyParser,
      Collection<String> prefixes,
      BiPredicate<String, ParsedStorageKey> filter)
      throws IOException {
    Map<String, StoredItem> items = new LinkedHashMap<>();
    Instant takenAt = snapshot.takenAt();
    snapshot.scan(
        prefixes,
        (key, lazyContent) -> {
          ParsedStorageKey parsedKey = keyParser.parse(key);
          if (mayMatch(parsedKey, filter)) {
            byte[] content = lazyContent.read();
            // Only identity buckets and tables in core/ hold several items.
            ItemRecord record = RecordParser.parse(parsedKey, content, takenAt).getFirst();
            if (filter.test(record.path(), parsedKey)) {
              items.computeIfAbsent(record.id(), _ -> new StoredItem(record)).add(record, content);
            }
          }
        });
    addSecretIds(snapshot, keyParser, items.values());
    addExtraRecords(snapshot, items.values());
    // An OIDC key's clients show whether it was recreated. A copy from withFields lacks them.
    OidcClients.attachToOidcKeys(
        snapshot, items.values().stream().flatMap(item -> item.mainRecord.stream()).toList());
    return items;
  }

  public static StoredItem of(ParsedStorageKey parsedKey, byte[] content, Instant takenAt) {
    ItemRecord record = RecordParser.parse(parsedKey, content, takenAt).getFirst();
    StoredItem item = new StoredItem(record);
    item.add(record, content);
    return item;
  }

  /** Returns a copy whose main record is rebuilt from these flattened {@link #fields}. */
  public StoredItem withFields(JsonObject fields) {
    byte[] content = fieldRules().unflatten(fields).toString().getBytes(UTF_8);
    StoredItem copy = of(parsedKey(), content, anyRecord.takenAt());
    contentsByKey.forEach(copy.contentsByKey::putIfAbsent);
    copy.secondaryFieldsByKey.putAll(secondaryFieldsByKey);
    copy.extraStorageKeys.addAll(extraStorageKeys);
    copy.storageKeysBySecretId.putAll(storageKeysBySecretId);
    return copy;
  }

  public StoredItem withoutSecretIds(Set<String> keys) {
    StoredItem copy = new StoredItem(anyRecord);
    copy.mainRecord = mainRecord;
    copy.contentsByKey.putAll(contentsByKey);
    copy.secondaryFieldsByKey.putAll(secondaryFieldsByKey);
    copy.extraStorageKeys.addAll(extraStorageKeys);
    storageKeysBySecretId.forEach((secretId, recordKeys) -> {
      if (keys.contains(secretId.parsedKey().storageKey())) {
        recordKeys.forEach(copy.contentsByKey::remove);
      } else {
        copy.storageKeysBySecretId.put(secretId, recordKeys);
      }
    });
    return copy;
  }

  /** Avoids decrypting a record if its storage key already rules it out. */
  private static boolean mayMatch(
      ParsedStorageKey parsedKey, BiPredicate<String, ParsedStorageKey> filter) {
    return switch (parsedKey.type().format()) {
      // The filter may need the item's name, which only the content has.
      case JSON_BY_ID, MFA_ENFORCEMENT, MFA_METHOD, ROLE_ID -> true;
      // These are added to their items later, or aren't read by this class.
      case ROUTINE, IDENTITIES, KV_METADATA, KV_SETTINGS, SECRET_ID, SECRET_ID_ACCESSOR -> false;
      default -> filter.test(parsedKey.path(), parsedKey);
    };
  }

  private void add(ItemRecord record, byte[] content) {
    contentsByKey.put(record.parsedKey().storageKey(), content);
    if (record.isMainRecord()) {
      mainRecord = Optional.of(record);
    } else {
      secondaryFieldsByKey.put(record.parsedKey().storageKey(), record.fields());
    }
  }

  private static void addExtraRecords(UnsealedSnapshot snapshot, Collection<StoredItem> items)
      throws IOException {
    Map<String, StoredItem> ownersByKeyOrPrefix = new HashMap<>();
    for (StoredItem item : items) {
      item.mainRecord.ifPresent(
          record -> record.extraStorageKeys().forEach(key -> ownersByKeyOrPrefix.put(key, item)));
    }
    snapshot.scan(
        ownersByKeyOrPrefix.keySet(),
        (key, content) -> {
          String prefix = key.substring(0, key.lastIndexOf('/') + 1);
          StoredItem owner = ownersByKeyOrPrefix.getOrDefault(key, ownersByKeyOrPrefix.get(prefix));
          if (owner != null) {
            owner.contentsByKey.put(key, content.read());
            owner.extraStorageKeys.add(key);
          }
        });
  }

  /**
   * Adds each AppRole's secret IDs and their accessors. This takes two passes: the role determines
   * where its secret IDs are stored, and each accessor is matched to a secret ID by HMAC.
   */
  private static void addSecretIds(
      UnsealedSnapshot snapshot, StorageKeyParser keyParser, Collection<StoredItem> items)
      throws IOException {
    Map<String, StoredItem> roles = new HashMap<>();
    items.forEach(item -> item.secretIdPrefix().ifPresent(prefix -> roles.put(prefix, item)));
    Map<String, Map.Entry<StoredItem, List<String>>> roleAndKeysByHmac = new HashMap<>();
    Set<String> accessorPrefixes = new HashSet<>();
    snapshot.scan(
        roles.keySet(),
        (key, lazyContent) -> {
          ParsedStorageKey parsedKey = keyParser.parse(key);
          StoredItem role = Objects.requireNonNull(roles.get(parsedKey.secretIdPrefix()));
          byte[] content = lazyContent.read();
          List<String> keys = new ArrayList<>(List.of(key)); // The second scan adds the accessor.
          role.contentsByKey.put(key, content);
          role.storageKeysBySecretId.put(
              RecordParser.parse(parsedKey, content, role.anyRecord.takenAt()).getFirst(), keys);
          String hmac = key.substring(parsedKey.secretIdPrefix().length());
          roleAndKeysByHmac.put(parsedKey.mountStoragePrefix() + hmac, Map.entry(role, keys));
          accessorPrefixes.add(parsedKey.mountStoragePrefix() + "accessor");
        });
    snapshot.scan(
        accessorPrefixes,
        (key, lazyContent) -> {
          byte[] content = lazyContent.read();
          String hmac = Json.text(StoredJson.parse(key, content), "secret_id_hmac").orElse("");
          Map.Entry<StoredItem, List<String>> owner =
              roleAndKeysByHmac.get(keyParser.parse(key).mountStoragePrefix() + hmac);
          if (owner != null) {
            owner.getKey().contentsByKey.put(key, content);
            owner.getValue().add(key);
          }
        });
  }

  /** Returns the item's ID, which is the same in all snapshots, even after its mount was moved. */
  public String id() {
    return anyRecord.id();
  }

  /** Returns the item's Vault path, including its namespace. */
  public String path() {
    return mainRecord.orElse(anyRecord).path();
  }

  /** Returns the main record's storage key, or a secondary record's if the main one is missing. */
  public ParsedStorageKey parsedKey() {
    return mainRecord.orElse(anyRecord).parsedKey();
  }

  /** Returns nothing if only leftover secondary records are stored. */
  public Optional<ItemRecord> mainRecord() {
    return mainRecord;
  }

  public FieldRules fieldRules() {
    return parsedKey().type().fieldRules();
  }

  /** Returns the fields of the item's main record, in the flattened form that comparisons use. */
  public JsonObject fields() {
    return mainRecord.orElseThrow().fields();
  }

  /** Returns the item's main record as a new JSON object, in its stored form and not flattened. */
  public JsonObject json() throws IOException {
    String key = parsedKey().storageKey();
    return StoredJson.parse(key, Objects.requireNonNull(contentsByKey.get(key)));
  }

  public Map<String, byte[]> contentsByKey() {
    return Collections.unmodifiableMap(contentsByKey);
  }

  public Set<String> extraStorageKeys() {
    return Collections.unmodifiableSet(extraStorageKeys);
  }

  public Optional<String> secretIdPrefix() {
    return mainRecord.flatMap(ItemRecord::secretIdPrefix);
  }

  public int secretIdCount() {
    return storageKeysBySecretId.size();
  }

  /** Returns the storage keys of the matching secret IDs and of their accessors. */
  public Set<String> secretIdStorageKeys(Predicate<ItemRecord> filter) {
    return storageKeysBySecretId.entrySet().stream()
        .filter(secretId -> filter.test(secretId.getKey()))
        .flatMap(secretId -> secretId.getValue().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the storage keys of this AppRole's secret IDs that may have expired or been used up by
   * the time of the later state's snapshot, and those of their accessors.
   */
  public Set<String> possiblySpentSecretIdKeys(StoredItem later) {
    return secretIdStorageKeys(
        secretId -> !secretId.isSecretIdSurelyValidAt(later.anyRecord.takenAt()));
  }

  /**
   * Returns the names of this item's credentials that are different or missing in a later state,
   * for messages. Besides field names, the list can contain "secret IDs" or "key material".
   */
  public List<String> credentialsLostIn(StoredItem later) {
    List<String> lost =
        new ArrayList<>(
            ItemComparison.forward(mainRecord.orElseThrow(), later.mainRecord.orElseThrow())
                .changedCredentialNames());
    Set<String> allSecretIdKeys = secretIdStorageKeys(_ -> true);
    Set<String> possiblySpentKeys = possiblySpentSecretIdKeys(later);
    if (allSecretIdKeys.stream()
        .anyMatch(
            key -> !possiblySpentKeys.contains(key) && !later.contentsByKey.containsKey(key))) {
      lost.add("secret IDs");
    }
    // Secondary records have only a hash, so name them only if nothing more specific was lost.
    boolean secondariesDiffer =
        !later.secondaryFieldsByKey.entrySet().containsAll(secondaryFieldsByKey.entrySet());
    return lost.isEmpty() && secondariesDiffer ? List.of("key material") : lost;
  }

  /**
   * Returns the accessors of this AppRole's secret IDs that an earlier state lacks, although they
   * had been issued by then. Only a recovery or a restore brings a secret ID back.
   */
  public List<String> accessorsRevivedSince(StoredItem earlier) {
    // A snapshot's time is rounded to the nearest second.
    Instant issueCutoff = earlier.anyRecord.takenAt().minusMillis(500);
    return storageKeysBySecretId.keySet().stream()
        .filter(secretId -> !earlier.contentsByKey.containsKey(secretId.parsedKey().storageKey()))
        .filter(secretId -> secretId.wasIssuedBefore(issueCutoff))
        .flatMap(secretId -> Json.text(secretId.fields(), "secret_id_accessor").stream())
        .sorted()
        .toList();
  }

  /** Returns whether a later item is the same item, and not one recreated under its name. */
  public boolean mayBeSameInstanceAs(StoredItem later) {
    return !ItemComparison.forward(mainRecord.orElseThrow(), later.mainRecord.orElseThrow())
        .isRecreated();
  }

  /** Returns whether the item is a config record, whose defaults apply if it is missing. */
  public boolean isSettings() {
    return parsedKey().type().format() == RecordType.RecordFormat.SETTINGS;
  }
}
