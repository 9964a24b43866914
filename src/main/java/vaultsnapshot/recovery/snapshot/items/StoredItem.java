package vaultsnapshot.recovery.snapshot.items;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** The records of one item in a snapshot. They contain secrets. */
public final class StoredItem {
  private final ItemPart first;
  private Optional<ItemPart> main = Optional.empty();

  /** The decrypted records by their keys. */
  private final Map<String, byte[]> records = new TreeMap<>();

  /** The secret IDs of an AppRole, each with the keys of its record and its accessor. */
  private final Map<ItemPart, List<String>> secretIds = new LinkedHashMap<>();

  private StoredItem(ItemPart first) {
    this.first = first;
  }

  /**
   * Reads items, and returns them by their IDs.
   *
   * @param names may be those of an older snapshot, so that moved engines keep their paths
   * @param folders of the engines to search
   * @param wanted gets the path of an item, and the key of one of its records
   */
  public static Map<String, StoredItem> find(
      OpenSnapshot snapshot,
      RecordNames names,
      Collection<String> folders,
      BiPredicate<String, String> wanted)
      throws IOException {
    Map<String, StoredItem> items = new LinkedHashMap<>();
    for (String folder : folders) {
      try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
        while (reader.next(folder)) {
          RecordName name = names.of(reader.key());
          if (mayBeWanted(name, wanted)) {
            byte[] content = snapshot.keyring().decrypt(name.key(), reader.value());
            ItemPart part = RecordReader.read(name, content, reader.archive().time()).getFirst();
            if (wanted.test(part.path(), name.key())) {
              items.computeIfAbsent(part.id(), _ -> new StoredItem(part)).add(part, content);
            }
          }
        }
      }
    }
    addSecretIds(snapshot, names, items.values());
    return items;
  }

  /** Decides without decrypting, where the key shows the path. */
  private static boolean mayBeWanted(RecordName name, BiPredicate<String, String> wanted) {
    return switch (name.type().form()) {
      case NAMED_JSON, NAMED_OPAQUE, ROLE_ID -> true;
      case NOISE, IDENTITIES, KV_METADATA, KV_SETTINGS, SECRET_ID, SECRET_ID_ACCESSOR -> false;
      default -> wanted.test(name.path(), name.key());
    };
  }

  private void add(ItemPart part, byte[] content) {
    records.put(part.source().key(), content);
    if (part.isMain()) {
      main = Optional.of(part);
    }
  }

  /** Only a role shows which secret IDs it has, and their accessors stand before it. */
  private static void addSecretIds(
      OpenSnapshot snapshot, RecordNames names, Collection<StoredItem> items) throws IOException {
    Map<String, StoredItem> roles = new HashMap<>();
    items.forEach(item -> item.secretIdFolder().ifPresent(folder -> roles.put(folder, item)));
    for (String engine :
        roles.values().stream().map(role -> role.source().folder()).distinct().toList()) {
      Map<String, Map.Entry<StoredItem, ItemPart>> byHmac = new HashMap<>();
      read(
          snapshot,
          names,
          engine + "secret_id",
          name -> roles.containsKey(name.secretIdFolder()),
          (part, content) -> {
            RecordName name = part.source();
            StoredItem role = Objects.requireNonNull(roles.get(name.secretIdFolder()));
            role.records.put(name.key(), content);
            role.secretIds.put(part, new ArrayList<>(List.of(name.key())));
            byHmac.put(name.key().substring(name.secretIdFolder().length()), Map.entry(role, part));
          });
      read(
          snapshot,
          names,
          engine + "accessor",
          _ -> !byHmac.isEmpty(),
          (part, content) ->
              Json.text(part.fields(), "secret_id_hmac")
                  .map(byHmac::get)
                  .ifPresent(owner -> {
                    owner.getKey().records.put(part.source().key(), content);
                    owner
                        .getKey()
                        .secretIds
                        .getOrDefault(owner.getValue(), new ArrayList<>())
                        .add(part.source().key());
                  }));
    }
  }

  private static void read(
      OpenSnapshot snapshot,
      RecordNames names,
      String prefix,
      Predicate<RecordName> wanted,
      BiConsumer<ItemPart, byte[]> receiver)
      throws IOException {
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.next(prefix)) {
        RecordName name = names.of(reader.key());
        if (wanted.test(name)) {
          byte[] content = snapshot.keyring().decrypt(name.key(), reader.value());
          receiver.accept(
              RecordReader.read(name, content, reader.archive().time()).getFirst(), content);
        }
      }
    }
  }

  /** Returns the path with its namespace. */
  public String path() {
    return main.orElse(first).path();
  }

  /** Returns the name of its main record, or else of any other. */
  public RecordName source() {
    return main.orElse(first).source();
  }

  /** Returns nothing if only leftovers of the item are stored. */
  public Optional<ItemPart> main() {
    return main;
  }

  public Map<String, byte[]> records() {
    return Collections.unmodifiableMap(records);
  }

  public Optional<String> secretIdFolder() {
    return main.flatMap(ItemPart::secretIdFolder);
  }

  public int secretIdCount() {
    return secretIds.size();
  }

  /** Returns the keys of the secret IDs and their accessors that match. */
  public Set<String> secretIdKeys(Predicate<ItemPart> wanted) {
    return secretIds.entrySet().stream()
        .filter(secretId -> wanted.test(secretId.getKey()))
        .flatMap(secretId -> secretId.getValue().stream())
        .collect(Collectors.toSet());
  }

  /** Returns whether the engine has default settings without it. */
  public boolean isSettings() {
    return source().type().form() == Form.SETTINGS;
  }
}
