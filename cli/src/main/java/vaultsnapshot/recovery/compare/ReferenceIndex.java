package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * The item IDs in a snapshot, and the items that refer to them. References from tokens, leases and
 * KV data don't count. Neither do those from an entity that a login created automatically, unless
 * another item refers to that entity.
 *
 * <p>The search finds UUIDs, accessors and aliases in the values of settings, identities and
 * policies. It doesn't depend on the kind of item, so it also covers plugins.
 */
public final class ReferenceIndex implements ItemIdLookup {
  /** The only parts of {@code sys/} that are searched. The rest can have millions of records. */
  private static final List<String> SYSTEM_PREFIXES =
      List.of("policy/", "login-mfa/", "token/roles/", "external-keys/");

  private final Map<String, IdentifiedItem> itemsById = new HashMap<>();
  private final Map<String, List<Referrer>> referrersById = new HashMap<>();
  private final Set<String> loginCreatedIds = new HashSet<>();

  public ReferenceIndex(SnapshotMounts mounts) throws IOException {
    Map<String, NamespacedMount> mountsByPrefix = new HashMap<>();
    // OpenBao stores its workflows outside all mounts, but the parser assigns them to sys/.
    List<String> prefixes = new ArrayList<>(mounts.workflowPrefixes());
    for (NamespacedMount mount : mounts.all()) {
      String prefix = mounts.storagePrefixOf(mount);
      mountsByPrefix.put(prefix, mount);
      if (mount.tableEntry().isAuthMethod() && !mount.tableEntry().isTainted()) {
        itemsById.put(
            mount.accessor(),
            new IdentifiedItem(
                IdentifiedItem.Kind.LOGIN_METHOD, mount.fullPathText(), mount, /* apiPath= */ ""));
      }
      switch (mount.tableEntry().baseType()) {
        case "kv", "generic", "cubbyhole" -> {}
        case "system" -> SYSTEM_PREFIXES.forEach(name -> prefixes.add(prefix + name));
        default -> prefixes.add(prefix);
      }
    }

    UnsealedSnapshot snapshot = mounts.snapshot();

    Instant takenAt = snapshot.takenAt();
    ItemScan.visit(
        snapshot,
        prefixes,
        (parsedKey, content) -> {
          NamespacedMount mount = mountsByPrefix.get(parsedKey.mountStoragePrefix());
          if (mount != null && isIndexed(parsedKey.type().format())) {
            RecordParser.parse(parsedKey, content.read(), takenAt)
                .forEach(item -> add(item, mount));
          }
        });
  }

  /** Selects the formats that can refer to an ID, or have one (see {@link #vaultIdOf}). */
  private static boolean isIndexed(RecordType.RecordFormat format) {
    return switch (format) {
      case JSON, SETTINGS, OIDC_KEY, APP_ROLE -> true;
      default -> format.isStoredById();
    };
  }

  private void add(ItemRecord item, NamespacedMount mount) {
    for (String id : IdScanner.referencesIn(item)) {
      referrersById
          .computeIfAbsent(id, _ -> new ArrayList<>())
          .add(new Referrer(item.id(), item.path()));
    }
    if (item.isAutoCreated()) {
      loginCreatedIds.add(item.id());
    }
    vaultIdOf(item, mount).ifPresent(id -> itemsById.put(id, toIdentifiedItem(id, item, mount)));
  }

  /** Returns the ID by which Vault refers to an item. It can differ from {@link ItemRecord#id}. */
  public static Optional<String> vaultIdOf(ItemRecord item, NamespacedMount mount) {
    String name = item.parsedKey().relativeKey();
    return switch (item.type().format()) {
      case IDENTITIES -> Optional.of(item.id());
      case JSON_BY_ID, MFA_METHOD -> Optional.of(name.substring(name.lastIndexOf('/') + 1));
      case APP_ROLE -> Json.text(item.fields(), "role_id").map(id -> mount.accessor() + "/" + id);
      case JSON, OIDC_KEY -> ItemDependencies.idOf(item, mount);
      default -> Optional.empty();
    };
  }

  private static IdentifiedItem toIdentifiedItem(
      String id, ItemRecord item, NamespacedMount mount) {
    ParsedStorageKey parsedKey = item.parsedKey();
    return switch (item.type().format()) {
      case IDENTITIES -> {
        String prefix =
            parsedKey.relativeKey().startsWith("packer/group/") ? "group/id/" : "entity/id/";
        yield new IdentifiedItem(IdentifiedItem.Kind.IDENTITY, item.path(), mount, prefix + id);
      }
      case APP_ROLE ->
          new IdentifiedItem(
              IdentifiedItem.Kind.ROLE, item.path(), mount, parsedKey.relativePath() + "/role-id");
      default ->
          new IdentifiedItem(
              IdentifiedItem.Kind.OTHER, item.path(), mount, parsedKey.relativePath());
    };
  }

  Optional<IdentifiedItem> itemWithId(String id) {
    return Optional.ofNullable(itemsById.get(id));
  }

  /** Returns the IDs of a mount and of all its items. */
  public Set<String> idsIn(NamespacedMount mount) {
    return itemsById.entrySet().stream()
        .filter(entry -> entry.getValue().mount().uuid().equals(mount.uuid()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Always knows, and needs no old item to look for, because the index has all IDs. */
  @Override
  public Optional<Boolean> checkExists(String id, Optional<IdentifiedItem> oldItem) {
    return Optional.of(itemsById.containsKey(id));
  }

  @Override
  public List<Referrer> referrersOf(String id) {
    return referrersById.getOrDefault(id, List.of()).stream()
        .filter(
            item -> !loginCreatedIds.contains(item.id()) || referrersById.containsKey(item.id()))
        .toList();
  }
}
