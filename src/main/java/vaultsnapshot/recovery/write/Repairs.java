package vaultsnapshot.recovery.write;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.pause.LibraryCheckIn;
import vaultsnapshot.recovery.pause.RestoredMount;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.LiveEngines;

/**
 * Finds and makes the requests that recovered items still need: a CRL for a CA, a rotation for a
 * static role, a check-in for an LDAP library. It judges by the cluster's state, so {@code recover}
 * and {@code undo} both finish what an interrupted run began.
 */
public final class Repairs {
  private static final String ISSUERS = "config/issuer/";

  private final Engines older;
  private final LiveEngines live;
  private final Optional<Engines> fresh;
  private final BiPredicate<Engine, ItemRef> isChosen;
  private final Predicate<StoredItem> wasLost;

  /**
   * @param fresh a snapshot of the cluster. Any run that can recover static roles or libraries has
   *     one
   * @param isChosen whether the command covers an item of the older snapshot
   * @param wasLost whether a static role is known to have been recovered, even without its mark
   */
  public Repairs(
      Engines older,
      LiveEngines live,
      Optional<Engines> fresh,
      BiPredicate<Engine, ItemRef> isChosen,
      Predicate<StoredItem> wasLost) {
    this.older = older;
    this.live = live;
    this.fresh = fresh;
    this.isChosen = isChosen;
    this.wasLost = wasLost;
  }

  /** Searches these engines of the older snapshot. */
  public List<Wanted.Repair> find(Collection<Engine> engines)
      throws IOException, InterruptedException {
    RecordNames names = new RecordNames(older.snapshot());
    List<Wanted.Repair> repairs = new ArrayList<>();
    for (Engine old : engines) {
      if (old.mount().type().equals("pki")) {
        repairs.addAll(findMissingCrls(old, readChosen(names, old, ISSUERS)));
      }
      Optional<Engine> current =
          fresh.flatMap(cluster ->
              cluster
                  .byUuid(old.uuid())
                  .filter(now -> cluster.folderOf(now).equals(older.folderOf(old))));
      if (current.isPresent() && StalePasswords.hasStaticRoles(old.mount())) {
        repairs.addAll(findStalePasswords(names, old, current.get()));
      }
      if (current.isPresent() && StalePasswords.hasLibraries(old.mount())) {
        repairs.addAll(findHeldAccounts(names, old, current.get()));
      }
    }
    return repairs;
  }

  /** Returns what a plan says about a repair. */
  public static Difference describe(Wanted.Repair repair) {
    SideEffect effect =
        switch (repair) {
          case Wanted.RevocationList _ -> SideEffect.REBUILDS_CRL;
          case Wanted.NewPassword _ -> SideEffect.ROTATES_PASSWORD;
          case Wanted.CheckIn _ -> SideEffect.CHECKS_IN_ACCOUNTS;
        };
    return Difference.of(Difference.State.DIFFERENT, List.of(effect.note()));
  }

  public static WriteStep step(Wanted.Repair repair, PlannedChange change, Task<DataApi> api) {
    return WriteStep.of(
        Phase.DATA, repair.namespace(), List.of(change), Probe.blind(() -> run(api.run(), repair)));
  }

  private static void run(DataApi cluster, Wanted.Repair repair)
      throws IOException, InterruptedException {
    LiveEngine live = LiveEngine.of(cluster, repair.engine());
    live.requireUnchanged();
    Optional<String> error =
        switch (repair) {
          case Wanted.RevocationList _ ->
              RestoredMount.buildRevocationLists(live.api(), live.path());
          case Wanted.NewPassword role ->
              RestoredMount.rotate(live.api(), live.path(), role.role());
          case Wanted.CheckIn library ->
              LibraryCheckIn.run(live.api(), live.path(), library.library());
        };
    if (error.isPresent()) {
      throw new ExplainedException(error.get());
    }
  }

  public static boolean hasSameRotation(StoredItem role, StoredItem later) {
    String field = "static_account.last_vault_rotation";
    return Json.text(role.fields(), field).equals(Json.text(later.fields(), field));
  }

  /** Asks the API, because {@code recover} compares CAs without a snapshot of the cluster. */
  private List<Wanted.Repair> findMissingCrls(Engine old, Map<String, StoredItem> issuers)
      throws IOException, InterruptedException {
    Optional<LiveEngine> engine = issuers.isEmpty() ? Optional.empty() : live.find(old);
    if (engine.isEmpty()) {
      return List.of();
    }
    Engine current =
        new Engine(engine.get().api().namespace(), old.mount().at(engine.get().path()));
    List<Wanted.Repair> repairs = new ArrayList<>();
    for (String id : issuersWithCrl(old)) {
      StoredItem issuer = issuers.get(id);
      if (issuer != null
          && serves(engine.get(), "issuer/" + id + "/json", "certificate")
          && !serves(engine.get(), "issuer/" + id + "/crl", "crl")) {
        repairs.add(new Wanted.RevocationList(refOf(issuer), current));
      }
    }
    return repairs;
  }

  /** These paths need no permission. A missing issuer or CRL gives status 500 or an empty field. */
  private static boolean serves(LiveEngine engine, String path, String field)
      throws IOException, InterruptedException {
    JsonObject response = engine.api().answerTo(engine.path() + path).json().orElse(Json.of());
    return Fields.isSet(Json.objectOrEmpty(response, "data").get(field));
  }

  private Set<String> issuersWithCrl(Engine old) throws IOException {
    String key = older.folderOf(old) + "crls/config";
    byte[] record = older.snapshot().getAll(Set.of(key)).get(key);
    return record == null
        ? Set.of()
        : Json.objectOrEmpty(StoredJson.parse(key, record), "issuer_id_crl_map").keySet();
  }

  private List<Wanted.Repair> findStalePasswords(RecordNames names, Engine old, Engine current)
      throws IOException {
    Map<String, StoredItem> roles =
        read(fresh.orElseThrow(), names, current, StalePasswords.STATIC_ROLES);
    List<Wanted.Repair> repairs = new ArrayList<>();
    readChosen(names, old, StalePasswords.STATIC_ROLES)
        .forEach((name, role) -> {
          StoredItem now = roles.get(name);
          if (now != null
              && (StalePasswords.isMarked(now)
                  || (wasLost.test(role) && hasSameRotation(role, now)))) {
            repairs.add(new Wanted.NewPassword(refOf(role), current, name));
          }
        });
    return repairs;
  }

  private List<Wanted.Repair> findHeldAccounts(RecordNames names, Engine old, Engine current)
      throws IOException {
    Set<String> held = StalePasswords.heldAccounts(fresh.orElseThrow(), current);
    Map<String, StoredItem> libraries =
        read(fresh.orElseThrow(), names, current, StalePasswords.LIBRARIES);
    List<Wanted.Repair> repairs = new ArrayList<>();
    readChosen(names, old, StalePasswords.LIBRARIES)
        .forEach((name, library) -> {
          StoredItem now = libraries.get(name);
          if (now != null
              && !Collections.disjoint(held, Json.texts(now.fields(), "service_account_names"))) {
            repairs.add(new Wanted.CheckIn(refOf(library), current, name));
          }
        });
    return repairs;
  }

  private Map<String, StoredItem> readChosen(RecordNames names, Engine old, String prefix)
      throws IOException {
    Map<String, StoredItem> items = read(older, names, old, prefix);
    items.values().removeIf(item -> !isChosen.test(old, refOf(item)));
    return items;
  }

  /** Returns an engine's items under a storage prefix, by the rest of their keys. */
  private static Map<String, StoredItem> read(
      Engines snapshot, RecordNames names, Engine engine, String prefix) throws IOException {
    Map<String, StoredItem> items = new TreeMap<>();
    StoredItem.find(
            snapshot.snapshot(), names, List.of(snapshot.folderOf(engine) + prefix), (_, _) -> true)
        .values()
        .forEach(item -> items.put(item.source().name().substring(prefix.length()), item));
    return items;
  }

  private static ItemRef refOf(StoredItem item) {
    return ItemRef.of(item.id(), new FullPath(item.path()));
  }
}
