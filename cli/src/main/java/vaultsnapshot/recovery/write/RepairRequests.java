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
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.LdapCheckIn;
import vaultsnapshot.recovery.pause.MountRepair;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.vault.LogicalApi;

/**
 * Finds and sends the requests that recovered items still need in order to work: a CRL rebuild for
 * a CA, a password rotation for a static role, and a check-in for an LDAP library. The need is
 * determined from the cluster's current state, so {@code recover} and {@code undo} both finish what
 * an interrupted run began.
 *
 * @param liveMounts the running cluster's mounts, as the API lists them
 * @param currentSnapshot a snapshot of the running cluster, if the run took one. Every run that can
 *     recover static roles or LDAP libraries does
 * @param hasOutdatedPassword tests whether a static role's password in the snapshot is known to be
 *     outdated. Such a role is rotated even if it lacks the marker that a pause adds
 */
public record RepairRequests(
    SnapshotMounts oldMounts,
    LiveMounts liveMounts,
    Optional<SnapshotMounts> currentSnapshot,
    BiPredicate<NamespacedMount, ItemRef> isSelected,
    Predicate<StoredItem> hasOutdatedPassword) {
  private static final String ISSUER_PREFIX = "config/issuer/";

  public List<WantedWrite.Repair> find(Collection<NamespacedMount> mounts)
      throws IOException, InterruptedException {
    StorageKeyParser keyParser = new StorageKeyParser(oldMounts.snapshot());
    List<WantedWrite.Repair> repairs = new ArrayList<>();
    for (NamespacedMount oldMount : mounts) {
      if (oldMount.tableEntry().type().equals("pki")) {
        repairs.addAll(
            findCrlRebuilds(oldMount, readSelectedItems(keyParser, oldMount, ISSUER_PREFIX)));
      }
      Optional<NamespacedMount> currentMount =
          currentSnapshot.flatMap(now -> findSameMount(now, oldMount));
      if (currentMount.isPresent() && StalePasswords.supportsRotateRole(oldMount.tableEntry())) {
        repairs.addAll(findPasswordRotations(keyParser, oldMount, currentMount.get()));
      }
      if (currentMount.isPresent() && StalePasswords.supportsLibraries(oldMount.tableEntry())) {
        repairs.addAll(findLibraryCheckIns(keyParser, oldMount, currentMount.get()));
      }
    }
    return repairs;
  }

  private Optional<NamespacedMount> findSameMount(SnapshotMounts current, NamespacedMount old) {
    String oldPrefix = oldMounts.storagePrefixOf(old);
    return current.byUuid(old.uuid()).filter(now -> current.storagePrefixOf(now).equals(oldPrefix));
  }

  public static Difference differenceOf(WantedWrite.Repair repair) {
    SideEffect effect =
        switch (repair) {
          case WantedWrite.RebuildCrl _ -> SideEffect.REBUILDS_CRL;
          case WantedWrite.RotatePassword _ -> SideEffect.ROTATES_PASSWORD;
          case WantedWrite.CheckIn _ -> SideEffect.CHECKS_IN_ACCOUNTS;
        };
    return Difference.of(Difference.State.DIFFERENT, List.of(effect.note()));
  }

  public static WriteStep step(
      WantedWrite.Repair repair, PlannedChange change, IoSupplier<LogicalApi> api) {
    return WriteStep.of(
        Phase.DATA,
        repair.namespace(),
        List.of(change),
        WriteProbe.ofUnverifiableRequest(() -> run(api.get(), repair)));
  }

  private static void run(LogicalApi cluster, WantedWrite.Repair repair)
      throws IOException, InterruptedException {
    MountClient client = MountClient.of(cluster, repair.mount());
    client.requireSameMount();
    Optional<String> error =
        switch (repair) {
          case WantedWrite.RebuildCrl _ -> MountRepair.rebuildCrls(client.api(), client.path());
          case WantedWrite.RotatePassword role ->
              MountRepair.rotatePassword(client.api(), client.path(), role.roleName());
          case WantedWrite.CheckIn library ->
              LdapCheckIn.run(client.api(), client.path(), library.libraryName());
        };
    if (error.isPresent()) {
      throw new ExplainedException(error.get());
    }
  }

  public static boolean hasSameLastRotation(StoredItem role, StoredItem laterRole) {
    String field = "static_account.last_vault_rotation";
    return Json.text(role.fields(), field).equals(Json.text(laterRole.fields(), field));
  }

  /**
   * Finds the issuers that had a CRL in the snapshot, and now exist without one. This queries the
   * API, because {@code recover} may have no fresh snapshot of the cluster.
   */
  private List<WantedWrite.Repair> findCrlRebuilds(
      NamespacedMount oldMount, Map<String, StoredItem> issuers)
      throws IOException, InterruptedException {
    Optional<MountClient> client =
        issuers.isEmpty() ? Optional.empty() : liveMounts.findByUuid(oldMount);
    if (client.isEmpty()) {
      return List.of();
    }
    NamespacedMount currentMount =
        new NamespacedMount(
            client.get().api().namespace(), oldMount.tableEntry().withPath(client.get().path()));
    List<WantedWrite.Repair> repairs = new ArrayList<>();
    for (String id : issuersWithCrl(oldMount)) {
      StoredItem issuer = issuers.get(id);
      if (issuer != null
          && responseHasField(client.get(), "issuer/" + id + "/json", "certificate")
          && !responseHasField(client.get(), "issuer/" + id + "/crl", "crl")) {
        repairs.add(new WantedWrite.RebuildCrl(refOf(issuer), currentMount));
      }
    }
    return repairs;
  }

  /** For a missing issuer or CRL, these unauthenticated endpoints return 500 or an empty field. */
  private static boolean responseHasField(MountClient mount, String path, String field)
      throws IOException, InterruptedException {
    JsonObject response = mount.api().readResponse(mount.path() + path).json().orElse(Json.of());
    return FieldRules.isNonZero(Json.objectOrEmpty(response, "data").get(field));
  }

  private Set<String> issuersWithCrl(NamespacedMount oldMount) throws IOException {
    String key = oldMounts.storagePrefixOf(oldMount) + "crls/config";
    byte[] record = oldMounts.snapshot().readRecords(Set.of(key)).get(key);
    return record == null
        ? Set.of()
        : Json.objectOrEmpty(StoredJson.parse(key, record), "issuer_id_crl_map").keySet();
  }

  private List<WantedWrite.Repair> findPasswordRotations(
      StorageKeyParser keyParser, NamespacedMount oldMount, NamespacedMount currentMount)
      throws IOException {
    Map<String, StoredItem> roles =
        readItems(
            currentSnapshot.orElseThrow(),
            keyParser,
            currentMount,
            StalePasswords.STATIC_ROLE_PREFIX);
    List<WantedWrite.Repair> repairs = new ArrayList<>();
    readSelectedItems(keyParser, oldMount, StalePasswords.STATIC_ROLE_PREFIX)
        .forEach((name, role) -> {
          StoredItem currentRole = roles.get(name);
          if (currentRole != null
              && (StalePasswords.isMarkedForRotation(currentRole)
                  || (hasOutdatedPassword.test(role) && hasSameLastRotation(role, currentRole)))) {
            repairs.add(new WantedWrite.RotatePassword(refOf(role), currentMount, name));
          }
        });
    return repairs;
  }

  /** A pause blocks a recovered library's accounts until a check-in rotates their passwords. */
  private List<WantedWrite.Repair> findLibraryCheckIns(
      StorageKeyParser keyParser, NamespacedMount oldMount, NamespacedMount currentMount)
      throws IOException {
    Set<String> blockedAccounts =
        StalePasswords.blockedAccounts(currentSnapshot.orElseThrow(), currentMount);
    Map<String, StoredItem> libraries =
        readItems(
            currentSnapshot.orElseThrow(), keyParser, currentMount, StalePasswords.LIBRARY_PREFIX);
    List<WantedWrite.Repair> repairs = new ArrayList<>();
    readSelectedItems(keyParser, oldMount, StalePasswords.LIBRARY_PREFIX)
        .forEach((name, library) -> {
          StoredItem current = libraries.get(name);
          if (current != null
              && !Collections.disjoint(
                  blockedAccounts, Json.textList(current.fields(), "service_account_names"))) {
            repairs.add(new WantedWrite.CheckIn(refOf(library), currentMount, name));
          }
        });
    return repairs;
  }

  private Map<String, StoredItem> readSelectedItems(
      StorageKeyParser keyParser, NamespacedMount oldMount, String prefix) throws IOException {
    Map<String, StoredItem> items = readItems(oldMounts, keyParser, oldMount, prefix);
    items.values().removeIf(item -> !isSelected.test(oldMount, refOf(item)));
    return items;
  }

  /** Returns all of a mount's items under a storage prefix, by the rest of their storage key. */
  private static Map<String, StoredItem> readItems(
      SnapshotMounts mounts, StorageKeyParser keyParser, NamespacedMount mount, String prefix)
      throws IOException {
    Map<String, StoredItem> items = new TreeMap<>();
    List<String> prefixes = List.of(mounts.storagePrefixOf(mount) + prefix);
    for (StoredItem item :
        StoredItem.find(mounts.snapshot(), keyParser, prefixes, (_, _) -> true).values()) {
      items.put(item.parsedKey().relativeKey().substring(prefix.length()), item);
    }
    return items;
  }

  private static ItemRef refOf(StoredItem item) {
    return ItemRef.of(item.id(), new FullPath(item.path()));
  }
}
