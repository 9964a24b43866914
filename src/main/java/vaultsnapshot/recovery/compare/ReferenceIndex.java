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
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
import vaultsnapshot.recovery.snapshot.items.RecordType;

/**
 * The IDs in a snapshot, and the items that name them. Tokens, leases and KV data don't count, and
 * neither does an entity that only a login has created.
 *
 * <p>The search matches whole values in settings and identities, and UUIDs and accessors in
 * policies. It doesn't depend on the kind of item, so it also covers plugins.
 */
public final class ReferenceIndex implements ClusterIds {
  /** What is searched of {@code sys/}. Its other folders can have millions of records. */
  private static final List<String> SYSTEM_FOLDERS =
      List.of("policy/", "login-mfa/", "token/roles/", "external-keys/");

  private final Map<String, IdOwner> owners = new HashMap<>();
  private final Map<String, List<Referrer>> referrers = new HashMap<>();
  private final Set<String> madeByLogins = new HashSet<>();

  public ReferenceIndex(Engines engines) throws IOException {
    Map<String, Engine> byFolder = new HashMap<>();
    List<String> searched = new ArrayList<>(engines.workflowFolders());
    for (Engine engine : engines.all()) {
      String folder = engines.folderOf(engine);
      byFolder.put(folder, engine);
      if (engine.mount().isLogin() && !engine.mount().isHalfRemoved()) {
        owners.put(
            engine.accessor(),
            new IdOwner(IdOwner.Kind.LOGIN_METHOD, engine.fullPath(), engine, ""));
      }
      switch (engine.mount().rootType()) {
        case "kv", "generic", "cubbyhole" -> {}
        case "system" -> SYSTEM_FOLDERS.forEach(name -> searched.add(folder + name));
        default -> searched.add(folder);
      }
    }
    RecordNames names = new RecordNames(engines.snapshot());
    Instant takenAt = engines.snapshot().takenAt();
    engines
        .snapshot()
        .scan(
            searched,
            (key, content) -> {
              RecordName name = names.of(key);
              Engine engine = byFolder.get(name.folder());
              if (engine != null && isConfiguration(name.type().form())) {
                RecordReader.read(name, content.read(), takenAt).forEach(item -> add(item, engine));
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

  private void add(ItemPart item, Engine engine) {
    for (String id : Ids.in(item)) {
      referrers
          .computeIfAbsent(id, _ -> new ArrayList<>())
          .add(new Referrer(item.id(), item.path()));
    }
    if (item.isAutomatic()) {
      madeByLogins.add(item.id());
    }
    idOf(item, engine).ifPresent(id -> owners.put(id, ownerOf(id, item, engine)));
  }

  /** Returns the ID by which other items can name an item. */
  public static Optional<String> idOf(ItemPart item, Engine engine) {
    String name = item.source().name();
    return switch (item.type().form()) {
      case IDENTITIES -> Optional.of(item.id());
      case NAMED_JSON, MFA_METHOD -> Optional.of(name.substring(name.lastIndexOf('/') + 1));
      case APP_ROLE -> Json.text(item.fields(), "role_id").map(id -> engine.accessor() + "/" + id);
      case JSON, OIDC_KEY -> Dependencies.idOf(item, engine);
      default -> Optional.empty();
    };
  }

  private static IdOwner ownerOf(String id, ItemPart item, Engine engine) {
    RecordName source = item.source();
    return switch (item.type().form()) {
      case IDENTITIES -> {
        String folder = source.name().startsWith("packer/group/") ? "group/id/" : "entity/id/";
        yield new IdOwner(IdOwner.Kind.IDENTITY, item.path(), engine, folder + id);
      }
      case APP_ROLE ->
          new IdOwner(IdOwner.Kind.ROLE, item.path(), engine, source.itemName() + "/role-id");
      default -> new IdOwner(IdOwner.Kind.OTHER, item.path(), engine, source.itemName());
    };
  }

  Optional<IdOwner> ownerOf(String id) {
    return Optional.ofNullable(owners.get(id));
  }

  /** Returns the IDs of an engine and of all its items. */
  public Set<String> idsIn(Engine engine) {
    return owners.entrySet().stream()
        .filter(owner -> owner.getValue().engine().uuid().equals(engine.uuid()))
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
