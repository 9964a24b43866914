package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Merge;
import vaultsnapshot.recovery.merge.Reason;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.api.StoredIssuers;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.pause.RestoredMount;

/** Finds what deleted CAs and static roles need beyond their own records. */
record ReturnedItems(
    Engines older, RecordNames names, ThreeStates states, PresentCluster cluster, Choice choice) {
  private static final String ISSUERS = "config/issuer/";
  private static final String STATIC_ROLES = "static-role/";

  /** Says which CAs have a revocation list. */
  private static final String LISTS = "crls/config";

  /** Returns the deleted CAs that the CA above them has revoked. No write can change that. */
  List<Leftover> findRevokedCas() throws IOException, InterruptedException {
    return StoredIssuers.findRevoked(
            older,
            older.all(),
            this::isChosenAndDeleted,
            new LiveEngines(cluster.session().data("")))
        .keySet()
        .stream()
        .map(issuer -> new Leftover(issuer, Reason.REVOKED, List.of()))
        .toList();
  }

  private boolean isChosenAndDeleted(Engine engine, ItemRef item) {
    return states.to.engine(engine.uuid()).isEmpty()
        ? choice.wantsWith(engine.path(), item)
        : choice.wants(item)
            && states.from.items().containsKey(item.id())
            && !states.to.items().containsKey(item.id());
  }

  /** Returns the requests that are still missing for items that are back. */
  Merge findFollowUps() throws IOException {
    List<Wanted> wanted = new ArrayList<>();
    for (Engine old : older.all()) {
      Optional<Engine> present =
          cluster
              .engines()
              .byUuid(old.uuid())
              .filter(now -> cluster.engines().folderOf(now).equals(older.folderOf(old)));
      if (present.isPresent() && old.mount().type().equals("pki")) {
        wanted.addAll(findMissingLists(old, present.get()));
      } else if (present.isPresent() && RestoredMount.hasStaticRoles(old.mount())) {
        wanted.addAll(findOldPasswords(old, present.get()));
      }
    }
    return new Merge(wanted, List.of());
  }

  private List<Wanted> findMissingLists(Engine old, Engine present) throws IOException {
    Map<String, StoredItem> issuers = read(older, old, ISSUERS);
    issuers.values().removeIf(issuer -> !isChosenAndDeleted(old, refOf(issuer)));
    if (issuers.isEmpty()) {
      return List.of();
    }
    issuers.keySet().retainAll(read(cluster.engines(), present, ISSUERS).keySet());
    issuers.keySet().retainAll(issuersWithList(older, old));
    issuers.keySet().removeAll(issuersWithList(cluster.engines(), present));
    return issuers.values().stream()
        .<Wanted>map(issuer -> new Wanted.RevocationList(refOf(issuer), present))
        .toList();
  }

  private static Set<String> issuersWithList(Engines snapshot, Engine engine) throws IOException {
    String key = snapshot.folderOf(engine) + LISTS;
    byte[] record = snapshot.snapshot().getAll(Set.of(key)).get(key);
    return record == null
        ? Set.of()
        : Json.objectOrEmpty(StoredJson.parse(key, record), "issuer_id_crl_map").keySet();
  }

  /** The other system can have got a newer password between the snapshot and the accident. */
  private List<Wanted> findOldPasswords(Engine old, Engine present) throws IOException {
    Map<String, StoredItem> roles = read(older, old, STATIC_ROLES);
    roles
        .values()
        .removeIf(role -> !isChosenAndDeleted(old, refOf(role)) && !wasRotatedInAccident(role));
    if (roles.isEmpty()) {
      return List.of();
    }
    Map<String, StoredItem> now = read(cluster.engines(), present, STATIC_ROLES);
    return roles.entrySet().stream()
        .filter(role -> hasSameRotation(role.getValue(), now.get(role.getKey())))
        .<Wanted>map(role -> new Wanted.NewPassword(refOf(role.getValue()), present, role.getKey()))
        .toList();
  }

  private boolean wasRotatedInAccident(StoredItem role) {
    StoredItem damaged = states.to.items().get(role.id());
    return damaged != null && choice.wants(refOf(role)) && !hasSameRotation(role, damaged);
  }

  private static boolean hasSameRotation(StoredItem role, @Nullable StoredItem later) {
    String field = "static_account.last_vault_rotation";
    return later != null
        && Json.text(role.fields(), field).equals(Json.text(later.fields(), field));
  }

  /** Returns the items in a folder of an engine by the rest of their keys. */
  private Map<String, StoredItem> read(Engines snapshot, Engine engine, String folder)
      throws IOException {
    Map<String, StoredItem> items = new TreeMap<>();
    StoredItem.find(
            snapshot.snapshot(), names, List.of(snapshot.folderOf(engine) + folder), (_, _) -> true)
        .values()
        .forEach(item -> items.put(item.source().name().substring(folder.length()), item));
    return items;
  }

  private static ItemRef refOf(StoredItem item) {
    return ItemRef.of(item.id(), new FullPath(item.path()));
  }
}
