package vaultsnapshot.recovery.recover.pause;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.ApiLimits;
import vaultsnapshot.recovery.compare.Dependencies;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.RecordComparison;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.merge.Successors;
import vaultsnapshot.recovery.pause.MergedItem;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Compares the items at some paths as their stored records. It reads each snapshot once, however
 * many paths and mounts there are. Entities and groups share their records, so they have a planner
 * of their own.
 */
final class RecordPlanner {

  private final PausePlanner pause;
  private final RecoveryRequest request;
  private final Findings findings;
  private final Map<WantedPath, NamespacedMount> paths;
  private final Selection selection;

  /** The record names of the older snapshot, so that items of moved mounts keep their paths. */
  private final RecordNames names;

  /** The mounts to search, by their folders. */
  private final Map<String, NamespacedMount> mounts = new HashMap<>();

  private final Map<String, StoredItem> old = new LinkedHashMap<>();
  private final Map<String, StoredItem> now = new LinkedHashMap<>();

  /** What the cluster has at the keys of the old records. */
  private final Map<String, byte[]> currentRecords = new HashMap<>();

  private final CaRecords cas = new CaRecords(old, now);

  /**
   * @param paths each with its mount
   */
  RecordPlanner(PausePlanner pause, Map<WantedPath, NamespacedMount> paths) throws IOException {
    this.pause = pause;
    this.request = pause.request;
    this.findings = pause.findings;
    this.paths = paths;
    this.selection = request.selection().with(paths.keySet());
    this.names = new RecordNames(pause.older.snapshot());
    Set<String> folders = new HashSet<>();
    paths.values().forEach(mount -> folders.addAll(pause.older.storesOf(mount)));
    for (NamespacedMount mount : pause.older.all()) {
      if (folders.contains(pause.older.folderOf(mount))) {
        mounts.put(pause.older.folderOf(mount), mount);
      }
    }
  }

  /** Plans all items. The cluster is only read if the snapshot has any. */
  void planAll() throws IOException, InterruptedException {
    // Settings have defaults even without a stored record.
    Set<String> settings = new HashSet<>();
    paths.forEach((path, mount) -> {
      if (ItemTable.namesSettings(
          mount.entry(), path.path().substring(mount.pathText().length()))) {
        settings.add(path.path());
      }
    });
    List<StoredItem> wanted = readOld();
    for (WantedPath folder : selection.paths()) {
      if (folder.isFolder()
          && findings.isFound(folder)
          && wanted.stream()
              .noneMatch(item -> item.path().startsWith(folder.path()) && canGoBack(item))) {
        findings.refuse(folder.path(), Problem.NO_SINGLE_ITEMS.note());
      }
    }
    // A salt can never be recovered, so refusing it needs no snapshot of the cluster.
    List<StoredItem> compared = new ArrayList<>();
    for (StoredItem item : wanted) {
      if (!canGoBack(item) && selection.names(item.path())) {
        refuseFixed(item);
      } else {
        compared.add(item);
      }
    }
    if (compared.stream().anyMatch(this::canGoBack) || !settings.isEmpty()) {
      readCurrent();
      plan(compared);
    }
    for (String path : settings) {
      findings.markFound(selection, path);
      if (!findings.isInPause(path)) {
        findings.add(path, Difference.SAME, true, ReferenceChange.NONE);
      }
    }
  }

  /**
   * Plans only the items that Vault's API can't bring back exactly, and leaves the others to it.
   */
  void planWhereApiIsNotExact() throws IOException, InterruptedException {
    List<StoredItem> wanted = readOld();
    readCurrent();
    // A PKI engine's roles and settings refer to its issuers, so they take the same route.
    Set<NamespacedMount> withCas = new HashSet<>();
    for (StoredItem item : wanted) {
      if (CaRecords.materialOf(item).isPresent() && !now.containsKey(item.id())) {
        withCas.add(mountOf(item));
      }
    }
    plan(
        wanted.stream()
            .filter(item -> !hasApi(item) || withCas.contains(mountOf(item)) || needsRecords(item))
            .toList());
  }

  private boolean hasApi(StoredItem item) {
    return pause.isWritableByApi.test(mountOf(item), item.source());
  }

  private boolean needsRecords(StoredItem item) {
    StoredItem current = now.get(item.id());
    if (current == null || current.main().isEmpty()) {
      return false;
    }
    return (item.source().isTransitKey() && !item.isSameItemAs(current))
        ? request.oldCredentials().contains(item.path())
        : ApiLimits.needsPause(item.source(), item.fields(), current.fields());
  }

  /** Returns the wanted items of the older snapshot that nothing has compared yet. */
  private List<StoredItem> readOld() throws IOException {
    old.putAll(
        StoredItem.find(
            pause.older.snapshot(),
            names,
            mounts.keySet(),
            (path, name) -> isWanted(path, name) || CaRecords.isNeeded(name)));
    old.values().removeIf(item -> item.main().isEmpty());
    List<StoredItem> wanted = new ArrayList<>();
    for (StoredItem item : old.values()) {
      if (isWanted(item.path(), item.source())) {
        findings.markFound(selection, item.path());
        if (!findings.isInPause(item.path())) {
          wanted.add(item);
        }
      }
    }
    return wanted;
  }

  private boolean isWanted(String path, RecordName name) {
    return findings.wants(selection, path)
        && (!name.type().isOnlyByName() || selection.names(path));
  }

  private void readCurrent() throws IOException, InterruptedException {
    OpenSnapshot current = pause.current().snapshot();
    Set<String> keys = new HashSet<>();
    old.values().forEach(item -> keys.addAll(item.records().keySet()));
    currentRecords.putAll(current.getAll(keys));
    now.putAll(
        StoredItem.find(
            current,
            names,
            mounts.keySet(),
            (path, name) ->
                keys.contains(name.key())
                    || selection.contains(path)
                    || name.type().form().isStoredById()
                    || CaRecords.isNeeded(name)));
  }

  private void plan(List<StoredItem> wanted) throws IOException, InterruptedException {
    Set<String> broughtAlong = new HashSet<>();
    Map<String, StoredItem> items = new LinkedHashMap<>();
    for (StoredItem item : wanted) {
      items.put(item.id(), item);
      for (StoredItem needed : cas.neededBy(item)) {
        if (!selection.excludes(needed.path()) && !findings.isInPause(needed.path())) {
          items.put(needed.id(), needed);
          broughtAlong.add(needed.id());
        }
      }
    }
    Successors successors = new Successors(old, now);
    for (StoredItem item : items.values()) {
      if (canGoBack(item)) {
        plan(item, successors, broughtAlong.contains(item.id()));
      } else if (item.records().keySet().stream()
          .anyMatch(key -> !Arrays.equals(item.records().get(key), currentRecords.get(key)))) {
        // In a folder, salts and the like count only if they differ, as in 'diff'.
        refuseFixed(item);
      }
    }
    for (StoredItem item : now.values()) {
      boolean wasUnset =
          item.main().isPresent() && item.isSettings() && !old.containsKey(item.id());
      if (wasUnset
          && (!hasApi(item) || ApiLimits.needsPause(item.source(), Json.of(), item.fields()))
          && isWanted(item.path(), item.source())
          && !findings.isInPause(item.path())) {
        planDefaults(item);
      }
    }
  }

  private boolean canGoBack(StoredItem item) {
    return names.canGoBack(item.source());
  }

  private void refuseFixed(StoredItem item) {
    refuse(item.path(), MergeSkipReason.FIXED_RECORD.note());
  }

  private NamespacedMount mountOf(StoredItem item) {
    return Objects.requireNonNull(mounts.get(item.source().folder()));
  }

  /** Plans settings that had their defaults in the older snapshot. */
  private void planDefaults(StoredItem current) throws IOException, InterruptedException {
    findings.markFound(selection, current.path());
    RecordComparison comparison =
        new RecordComparison(Optional.empty(), Optional.of(current), false);
    decide(current, comparison, comparison.difference(), List.of());
  }

  private void plan(StoredItem item, Successors successors, boolean isBroughtAlong)
      throws IOException, InterruptedException {
    Optional<StoredItem> current = successors.inPlaceOf(item);
    Optional<StoredItem> namesake = successors.namesakeOf(item);
    // A different key may have encrypted or signed data, so it is never replaced.
    boolean givesWay =
        namesake.equals(current)
            && namesake
                .filter(other ->
                    !item.source().type().isKey() || CaRecords.haveSameMaterial(item, other))
                .isPresent();
    if (namesake.isPresent() && !givesWay) {
      refuse(item.path(), Problem.NAME_IN_USE.note());
      return;
    }
    if (current.isPresent() && CaRecords.isRevokedSince(item, current.get())) {
      refuse(item.path(), Problem.ISSUER_REVOKED.note());
      return;
    }
    RecordComparison comparison =
        new RecordComparison(
            Optional.of(item), current, request.oldCredentials().contains(item.path()));
    Difference difference = comparison.difference();
    if (item.source().type().form() == RecordType.Form.UNKNOWN
        && difference.state() == State.LOSES_VALUE
        && (request.overwrite() || selection.names(item.path()))
        && !request.typed().names(item.path())) {
      difference = Difference.because(MergeSkipReason.UNKNOWN_RECORD.note());
    }
    if (isBroughtAlong && item.isSettings()) {
      difference = Difference.MISSING;
    }
    decide(item, comparison, difference, cas.chainsWith(item, item.path(), mountOf(item).uuid()));
  }

  /**
   * @param alongside changes of other items' records, unless those are recovered themselves
   */
  private void decide(
      StoredItem item,
      RecordComparison comparison,
      Difference planned,
      List<RecordChange> alongside)
      throws IOException, InterruptedException {
    String path = item.path();
    NamespacedMount mount = mountOf(item);
    Optional<NamespacedMount> live = pause.currentMounts().byUuid(mount.uuid());
    if (live.isEmpty()
        && !MountConflicts.hasNamespaceOf(mount, pause.older, pause.currentMounts())) {
      refuse(path, MergeSkipReason.NAMESPACE_DELETED.note());
      return;
    }
    if (live.isEmpty() || !live.get().namespace().equals(mount.namespace())) {
      refuse(
          path,
          live.isPresent()
              ? Problem.MOUNT_IN_OTHER_NAMESPACE.note()
              : Problem.MOUNT_REPLACED.about(mount.path()));
      return;
    }
    if (comparison.takesFromOthers(currentRecords)) {
      refuse(path, Problem.ROLE_ID_TAKEN.note());
      return;
    }
    Difference difference = planned;
    if (difference.state() != State.SAME && !live.get().pathText().equals(mount.pathText())) {
      difference =
          difference.plus(
              difference.state(), List.of(SideEffect.IN_MOVED_MOUNT.about(live.get().path())));
    }
    MergedItem merged = MergedItem.of(path, live.get(), item, comparison);
    ReferenceChange references = comparison.references(mount);
    if (difference.state() == State.MISSING) {
      references =
          references.needing(Dependencies.deletedWith(item.source(), pause.older.snapshot()));
    }
    findings.add(path, difference, selection.names(path), references);
    findings.putInPause(path, PauseContent.of(merged, alongside), hasApi(item));
  }

  private void refuse(String path, Note reason) {
    findings.refuse(path, reason);
    findings.putInPause(path, PauseContent.NOTHING, false);
  }
}
