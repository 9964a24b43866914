package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Lists the items that an incident created, which its undo keeps. Users delete them by the listed
 * paths, so an entity or group appears under its current name, or not at all if it is gone. If the
 * incident is an earlier {@code recover} or {@code undo}, items in {@link #KEY_PER_ITEM_FORMATS}
 * that were deleted since are omitted too.
 */
record AddedItems(List<ChangedItem> changes, MergeInputs inputs, UnsealedSnapshot freshSnapshot) {
  /** In these formats, each item has its own storage key, so a missing key means a deletion. */
  private static final Set<RecordFormat> KEY_PER_ITEM_FORMATS =
      Set.of(RecordFormat.JSON, RecordFormat.APP_ROLE);

  List<FullPath> currentPathsSelectedBy(UndoSelection selection) throws IOException {
    boolean revertsEarlierRun = inputs.mode.revertsEarlierRun();
    // What a run created can still grant access, even if it is excluded from the revert.
    UndoSelection selectionToList = revertsEarlierRun ? selection.withNothingLeftOut() : selection;
    List<ChangedItem> createdItems =
        changes.stream()
            .filter(
                item -> item.change().kind() == Change.Kind.ADDED && !item.change().createdAgain())
            .toList();
    Set<String> deletedKeys = revertsEarlierRun ? findDeletedKeys(createdItems) : Set.of();
    Map<FullPath, Optional<FullPath>> currentIdentityPaths = currentPathsOfIdentities();
    return createdItems.stream()
        .filter(item -> !deletedKeys.contains(item.parsedKey().storageKey()))
        // List each item once, even if it has several paths.
        .flatMap(item -> item.fullPaths().stream().sorted().limit(1))
        .map(FullPath::new)
        // An ID only serves to exclude unwritable items, and these items aren't written.
        .filter(path -> selectionToList.selects(ItemRef.of(/* id= */ "", path)))
        .flatMap(path -> currentIdentityPaths.getOrDefault(path, Optional.of(path)).stream())
        .toList();
  }

  /**
   * Returns the storage keys of the items that were deleted. Omits damaged records, which still
   * exist, and items whose mount's storage prefix is gone, which may have moved.
   */
  private Set<String> findDeletedKeys(List<ChangedItem> items) throws IOException {
    Set<String> prefixes =
        inputs.now.mounts().values().stream()
            .map(MountState::storagePrefix)
            .collect(Collectors.toSet());
    Set<String> keys =
        items.stream()
            .map(ChangedItem::parsedKey)
            .filter(parsedKey -> KEY_PER_ITEM_FORMATS.contains(parsedKey.type().format()))
            .filter(parsedKey -> prefixes.contains(parsedKey.mountStoragePrefix()))
            .map(ParsedStorageKey::storageKey)
            .collect(Collectors.toSet());
    Set<String> existingKeys = new HashSet<>();
    DamagedRecords.unfilteredView(freshSnapshot).scan(keys, (key, _) -> existingKeys.add(key));
    return keys.stream().filter(key -> !existingKeys.contains(key)).collect(Collectors.toSet());
  }

  /** Maps each identity's path after the incident to its current one, or to empty if it is gone. */
  private Map<FullPath, Optional<FullPath>> currentPathsOfIdentities() {
    Map<FullPath, Optional<FullPath>> paths = new HashMap<>();
    for (MountState mount : inputs.after.mounts().values()) {
      for (Identity identity : inputs.after.identitiesIn(mount.storagePrefix()).all()) {
        Optional<String> currentPath = findCurrent(identity, mount).map(Identity::namePath);
        paths.put(mount.path().append(identity.namePath()), currentPath.map(mount.path()::append));
      }
    }
    return paths;
  }

  /** Looks up by ID, then by name. A match by name must not have existed before the incident. */
  private Optional<Identity> findCurrent(Identity identity, MountState mount) {
    IdentityStore before = inputs.before.identitiesIn(mount.storagePrefix());
    IdentityStore now = inputs.now.identitiesIn(mount.storagePrefix());
    return now.get(identity.id())
        .or(() -> now.findWithSameName(identity).filter(other -> before.get(other.id()).isEmpty()));
  }
}
