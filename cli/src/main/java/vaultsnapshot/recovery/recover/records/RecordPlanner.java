package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.compare.IrreversibleSettings;
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * Plans the recovery of items by comparing their storage records in the older snapshot and in a
 * fresh snapshot of the running cluster. All results go into the draft. The number of passes over
 * each snapshot doesn't grow with the number of paths or mounts. Several entities or groups share
 * one storage record, so they have a separate planner.
 */
final class RecordPlanner {
  private final PausePlanner pausePlanner;
  private final RecoveryRequest request;
  private final SnapshotMounts oldMounts;
  private final PlanDraft draft;
  private final Map<RequestedPath, NamespacedMount> paths;
  private final Selection selection;

  /**
   * Maps storage keys to Vault paths with the older snapshot's mount table. It is used for the
   * fresh snapshot too, so that an item has the same path in both even if its mount was moved.
   */
  private final StorageKeyParser keyParser;

  private final Map<String, NamespacedMount> mountsByStoragePrefix = new HashMap<>();

  RecordPlanner(PausePlanner pausePlanner, Map<RequestedPath, NamespacedMount> paths)
      throws IOException {
    this.pausePlanner = pausePlanner;
    this.request = pausePlanner.request;
    this.draft = pausePlanner.draft;
    this.paths = paths;
    this.selection = request.selection().withPaths(paths.keySet());
    this.oldMounts = pausePlanner.oldMounts;
    this.keyParser = new StorageKeyParser(oldMounts.snapshot());
    Set<String> prefixes = new HashSet<>();
    paths.values().forEach(mount -> prefixes.addAll(oldMounts.itemPrefixesOf(mount)));
    for (NamespacedMount mount : oldMounts.all()) {
      if (prefixes.contains(oldMounts.storagePrefixOf(mount))) {
        mountsByStoragePrefix.put(oldMounts.storagePrefixOf(mount), mount);
      }
    }
  }

  /** Takes a fresh snapshot only if settings, or a recoverable item, are requested. */
  void planPathsRoutedToPause() throws IOException, InterruptedException {
    Set<String> settingsPaths = requestedSettingsPaths();
    Map<String, StoredItem> oldItems = readOldItems();
    List<StoredItem> requestedItems = markFoundAndListRequested(oldItems);
    refuseUnrecoverablePrefixes(requestedItems);

    // Refusing a named record that can never be recovered, like a salt, needs no fresh snapshot.
    List<StoredItem> itemsToCompare = new ArrayList<>();
    for (StoredItem item : requestedItems) {
      if (!isRecoverable(item) && selection.hasExactPath(item.path())) {
        refuseUnrecoverable(item);
      } else {
        itemsToCompare.add(item);
      }
    }
    if (itemsToCompare.stream().anyMatch(this::isRecoverable) || !settingsPaths.isEmpty()) {
      planItems(itemsToCompare, readCurrentItems(oldItems));
    }
    settingsPaths.forEach(this::markSettingsFound);
  }

  private Set<String> requestedSettingsPaths() {
    Set<String> settings = new HashSet<>();
    paths.forEach((path, mount) -> {
      String name = path.path().substring(mount.fullPathText().length());
      if (ItemTable.isSettingsPath(mount.tableEntry(), name)) {
        settings.add(path.path());
      }
    });
    return settings;
  }

  /** Settings have defaults, so they always exist. If nothing planned them, they are unchanged. */
  private void markSettingsFound(String path) {
    draft.pathMatches().markFound(selection, path);
    if (!draft.isAssignedToPause(path)) {
      draft.add(path, Difference.SAME, /* hasExactPath= */ true, IdChanges.NONE);
    }
  }

  /** Must follow {@link #markFoundAndListRequested}, which marks the prefixes as found. */
  private void refuseUnrecoverablePrefixes(List<StoredItem> requestedItems) {
    for (RequestedPath path : selection.paths()) {
      if (path.isPrefix()
          && draft.pathMatches().isFound(path)
          && requestedItems.stream()
              .noneMatch(item -> item.path().startsWith(path.path()) && isRecoverable(item))) {
        draft.refuse(path.path(), ItemProblem.NO_SINGLE_ITEMS.note());
      }
    }
  }

  /** Runs second, on the paths routed to the API. Plans the items that it can't recover exactly. */
  void planApiItemsNeedingPause() throws IOException, InterruptedException {
    Map<String, StoredItem> oldItems = readOldItems();
    List<StoredItem> requestedItems = markFoundAndListRequested(oldItems);
    OldAndCurrentItems items = readCurrentItems(oldItems);

    // If a PKI engine lacks a requested issuer or key, all its requested items go into the pause,
    // because its roles and settings refer to its issuers.
    Set<NamespacedMount> mountsLackingCaRecords = new HashSet<>();
    for (StoredItem item : requestedItems) {
      if (CaRecords.keyMaterialOf(item).isPresent()
          && !items.currentItems().containsKey(item.id())) {
        mountsLackingCaRecords.add(mountOf(item));
      }
    }

    List<StoredItem> itemsForPause = new ArrayList<>();
    for (StoredItem item : requestedItems) {
      if (!isWritableByApi(item)
          || mountsLackingCaRecords.contains(mountOf(item))
          || needsPauseToRevert(item, items)) {
        itemsForPause.add(item);
      }
    }
    planItems(itemsForPause, items);
  }

  private boolean isWritableByApi(StoredItem item) {
    return pausePlanner.apiSupportsRecord.test(mountOf(item), item.parsedKey());
  }

  /** For example, Vault's API can't make an exportable transit key unexportable again. */
  private boolean needsPauseToRevert(StoredItem item, OldAndCurrentItems items) {
    StoredItem current = items.currentItems().get(item.id());
    if (current == null || current.mainRecord().isEmpty()) {
      return false;
    }
    boolean isRecreatedTransitKey =
        item.parsedKey().isTransitKey() && !item.mayBeSameInstanceAs(current);
    if (isRecreatedTransitKey) {
      // A pause would replace the new key's material, so it needs --old-credentials. Otherwise the
      // key is left to the API planner, which refuses it.
      return request.oldCredentialsSelection().selects(item.path());
    }
    return IrreversibleSettings.needsPause(item.parsedKey(), item.fields(), current.fields());
  }

  /** Reads the older snapshot's requested items, and those that a CA may need, by item ID. */
  private Map<String, StoredItem> readOldItems() throws IOException {
    Map<String, StoredItem> oldItems =
        StoredItem.find(
            oldMounts.snapshot(),
            keyParser,
            mountsByStoragePrefix.keySet(),
            (path, parsedKey) ->
                trySelectToRead(path, parsedKey) || CaRecords.isCaRecord(parsedKey));
    oldItems.values().removeIf(item -> item.mainRecord().isEmpty());
    return oldItems;
  }

  /** Marks the user's paths that match an item as found. Omits items that the pause already has. */
  private List<StoredItem> markFoundAndListRequested(Map<String, StoredItem> oldItems) {
    List<StoredItem> requestedItems = new ArrayList<>();
    for (StoredItem item : oldItems.values()) {
      if (trySelectToRead(item.path(), item.parsedKey())) {
        draft.pathMatches().markFound(selection, item.path());
        if (!draft.isAssignedToPause(item.path())) {
          requestedItems.add(item);
        }
      }
    }
    return requestedItems;
  }

  /** Also notes which exclusions match, to report typos. Repeating that changes nothing. */
  private boolean trySelectToRead(String path, ParsedStorageKey parsedKey) {
    return draft.pathMatches().trySelect(selection, path)
        && (!parsedKey.type().isRevocation() || selection.hasExactPath(path));
  }

  /** Reads the counterparts of the old items. Takes a fresh snapshot if the run has none yet. */
  private OldAndCurrentItems readCurrentItems(Map<String, StoredItem> oldItems)
      throws IOException, InterruptedException {
    UnsealedSnapshot current = pausePlanner.loadCluster().snapshot();
    Set<String> keys = new HashSet<>();
    oldItems.values().forEach(item -> keys.addAll(item.contentsByKey().keySet()));
    Map<String, byte[]> currentRecords = new HashMap<>(current.readRecords(keys));
    // Also read all items stored by ID: a renamed or recreated one has another path or key.
    Map<String, StoredItem> currentItems =
        StoredItem.find(
            current,
            keyParser,
            mountsByStoragePrefix.keySet(),
            (path, parsedKey) ->
                keys.contains(parsedKey.storageKey())
                    || selection.selects(path)
                    || parsedKey.type().format().isStoredById()
                    || CaRecords.isCaRecord(parsedKey));
    return new OldAndCurrentItems(oldItems, currentItems, currentRecords);
  }

  /** Plans the requested items, those that their issuers need, and then the settings to reset. */
  private void planItems(List<StoredItem> requestedItems, OldAndCurrentItems items)
      throws IOException, InterruptedException {
    Set<String> idsNeededByIssuers = new HashSet<>();
    Map<String, StoredItem> itemsToPlan = new LinkedHashMap<>();
    for (StoredItem item : requestedItems) {
      itemsToPlan.put(item.id(), item);
      for (StoredItem needed : items.caRecords().itemsNeededBy(item)) {
        if (!selection.excludes(needed.path()) && !draft.isAssignedToPause(needed.path())) {
          itemsToPlan.put(needed.id(), needed);
          idsNeededByIssuers.add(needed.id());
        }
      }
    }

    PauseItemPlanner planner = new PauseItemPlanner(pausePlanner, selection, items);
    for (StoredItem item : itemsToPlan.values()) {
      if (isRecoverable(item)) {
        planner.plan(item, mountOf(item), idsNeededByIssuers.contains(item.id()));
      } else if (items.hasChangedRecord(item)) {
        // A prefix selected an unrecoverable record. Report it only if it differs, as 'diff' does.
        refuseUnrecoverable(item);
      }
    }

    for (StoredItem item : items.currentItems().values()) {
      if (needsPauseToResetSettings(item, items)
          && trySelectToRead(item.path(), item.parsedKey())
          && !draft.isAssignedToPause(item.path())) {
        draft.pathMatches().markFound(selection, item.path());
        planner.planResetToDefaults(item, mountOf(item));
      }
    }
  }

  /** Settings that the snapshot lacks must be unset, which the API can't always do. */
  private boolean needsPauseToResetSettings(StoredItem current, OldAndCurrentItems items) {
    boolean wasUnset =
        current.mainRecord().isPresent()
            && current.isSettings()
            && !items.oldItems().containsKey(current.id());
    return wasUnset
        && (!isWritableByApi(current)
            || IrreversibleSettings.needsPause(current.parsedKey(), Json.of(), current.fields()));
  }

  private boolean isRecoverable(StoredItem item) {
    return keyParser.isRecoverable(item.parsedKey());
  }

  private void refuseUnrecoverable(StoredItem item) {
    PauseItemPlanner.refuse(draft, item.path(), MergeSkipReason.FIXED_RECORD.note());
  }

  private NamespacedMount mountOf(StoredItem item) {
    return Objects.requireNonNull(mountsByStoragePrefix.get(item.parsedKey().mountStoragePrefix()));
  }
}
