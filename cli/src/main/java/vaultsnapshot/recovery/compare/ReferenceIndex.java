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
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * The item IDs in a snapshot, and the items that refer to them. References from tokens, leases and
 * KV data don't count. Neither do those from an entity that a login created automatically, unless
 * another item refers to that entity.
 *
 * <p>The search finds UUIDs, accessors and aliases in the values of settings, identities and
 * policies. It doesn't depend on the kind of item, so it also covers plugins.
 */
public final class ReferenceIndex implements ClusterIds {
  /**
   * The storage prefixes in {@code sys/} that are searched for references. The rest of {@code sys/}
   * is skipped, because it can have millions of records.
   */
  private static final List<String> SYSTEM_PREFIXES =
      List.of("policy/", "login-mfa/", "token/roles/", "external-keys/");

  private final Map<String, IdOwner> owners = new HashMap<>();
  private final Map<String, List<Referrer>> referrers = new HashMap<>();
  private final Set<String> madeByLogins = new HashSet<>();

  public ReferenceIndex(SnapshotMounts mounts) throws IOException {
    Map<String, NamespacedMount> byPrefix = new HashMap<>();
    List<String> searched = new ArrayList<>(mounts.workflowPrefixes());
    for (NamespacedMount mount : mounts.all()) {
      String prefix = mounts.storagePrefixOf(mount);
      byPrefix.put(prefix, mount);
      if (mount.entry().isAuthMethod() && !mount.entry().isTainted()) {
        owners.put(
            mount.accessor(), new IdOwner(IdOwner.Kind.LOGIN_METHOD, mount.pathText(), mount, ""));
      }
      switch (mount.entry().typeWithoutNsPrefix()) {
        case "kv", "generic", "cubbyhole" -> {}
        case "system" -> SYSTEM_PREFIXES.forEach(name -> searched.add(prefix + name));
        default -> searched.add(prefix);
      }
    }
    StorageKeyParser keyParser = new StorageKeyParser(mounts.snapshot());
    Instant takenAt = mounts.snapshot().takenAt();
    mounts
        .snapshot()
        .scan(
            searched,
            (key, content) -> {
              ParsedStorageKey parsedKey = keyParser.parse(key);
              NamespacedMount mount = byPrefix.get(parsedKey.mountStoragePrefix());
              if (mount != null && isConfiguration(parsedKey.type().form())) {
                RecordReader.read(parsedKey, content.read(), takenAt)
                    .forEach(item -> add(item, mount));
              }
            });
  }

  private static boolean isConfiguration(RecordType.Form form) {
    return form.isStoredById()
        || form == RecordType.Form.JSON
        || form == RecordType.Form.SETTINGS
        || form == RecordType.Form.OIDC_KEY
        || form == RecordType.Form.APP_ROLE;
  }

  private void add(ItemPart item, NamespacedMount mount) {
    for (String id : Ids.referencedBy(item)) {
      referrers
          .computeIfAbsent(id, _ -> new ArrayList<>())
          .add(new Referrer(item.id(), item.path()));
    }
    if (item.isCreatedByServer()) {
      madeByLogins.add(item.id());
    }
    idOf(item, mount).ifPresent(id -> owners.put(id, ownerOf(id, item, mount)));
  }

  /** Returns the ID by which other items can refer to an item. */
  public static Optional<String> idOf(ItemPart item, NamespacedMount mount) {
    String name = item.parsedKey().relativeKey();
    return switch (item.type().form()) {
      case IDENTITIES -> Optional.of(item.id());
      case NAMED_JSON, MFA_METHOD -> Optional.of(name.substring(name.lastIndexOf('/') + 1));
      case APP_ROLE -> Json.text(item.fields(), "role_id").map(id -> mount.accessor() + "/" + id);
      case JSON, OIDC_KEY -> Dependencies.idOf(item, mount);
      default -> Optional.empty();
    };
  }

  private static IdOwner ownerOf(String id, ItemPart item, NamespacedMount mount) {
    ParsedStorageKey parsedKey = item.parsedKey();
    return switch (item.type().form()) {
      case IDENTITIES -> {
        String prefix =
            parsedKey.relativeKey().startsWith("packer/group/") ? "group/id/" : "entity/id/";
        yield new IdOwner(IdOwner.Kind.IDENTITY, item.path(), mount, prefix + id);
      }
      case APP_ROLE ->
          new IdOwner(IdOwner.Kind.ROLE, item.path(), mount, parsedKey.itemName() + "/role-id");
      default -> new IdOwner(IdOwner.Kind.OTHER, item.path(), mount, parsedKey.itemName());
    };
  }

  Optional<IdOwner> ownerOf(String id) {
    return Optional.ofNullable(owners.get(id));
  }

  /** Returns the IDs of a mount and of all its items. */
  public Set<String> idsIn(NamespacedMount mount) {
    return owners.entrySet().stream()
        .filter(owner -> owner.getValue().mount().uuid().equals(mount.uuid()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  @Override
  public Optional<Boolean> has(String id, Optional<IdOwner> owner) {
    return Optional.of(owners.containsKey(id));
  }

  @Override
  public List<Referrer> referrersOf(String id) {
    return referrers.getOrDefault(id, List.of()).stream()
        .filter(item -> !madeByLogins.contains(item.id()) || referrers.containsKey(item.id()))
        .toList();
  }
}
