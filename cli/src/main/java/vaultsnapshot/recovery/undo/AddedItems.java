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
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The items that an incident created, and that its undo keeps. Users delete items by the listed
 * paths, so a revert lists current names, and omits deleted items.
 *
 * @param freshSnapshot a fresh snapshot of the cluster
 */
record AddedItems(List<ChangedItem> changes, ThreeStates states, OpenSnapshot freshSnapshot) {
  /** In these formats, each item has its own storage key, so a missing key means a deletion. */
  private static final Set<RecordFormat> FORMS_WITH_KEY_PER_ITEM =
      Set.of(RecordFormat.JSON, RecordFormat.APP_ROLE);

  /** Returns the current paths of the created items that match the selection. */
  List<FullPath> pathsSelectedBy(UndoSelection selection) throws IOException {
    boolean isRevert = states.mode.revertsEarlierRun();
    // What a run created can still grant access, even if it is excluded from the revert.
    UndoSelection selectionToList = isRevert ? selection.withoutExclusions() : selection;
    List<ChangedItem> createdItems =
        changes.stream()
            .filter(
                item -> item.change().kind() == Change.Kind.ADDED && !item.change().createdAgain())
            .toList();
    Set<String> deletedKeys = isRevert ? findDeletedKeys(createdItems) : Set.of();
    Map<FullPath, Optional<FullPath>> currentIdentityPaths = currentPathsOfIdentities();
    return createdItems.stream()
        .filter(item -> !deletedKeys.contains(item.parsedKey().storageKey()))
        .flatMap(item -> item.paths().stream().sorted().limit(1))
        .map(FullPath::new)
        .filter(path -> selectionToList.selects(ItemRef.of("", path)))
        .flatMap(path -> currentIdentityPaths.getOrDefault(path, Optional.of(path)).stream())
        .toList();
  }

  /**
   * Returns the storage keys of the items that were deleted. Omits damaged records, which still
   * exist, and items whose mount's storage prefix is gone, which may have moved.
   */
  private Set<String> findDeletedKeys(List<ChangedItem> items) throws IOException {
    Set<String> prefixes =
        states.now.mounts().values().stream()
            .map(MountState::storagePrefix)
            .collect(Collectors.toSet());
    Set<String> keys =
        items.stream()
            .map(ChangedItem::parsedKey)
            .filter(parsedKey -> FORMS_WITH_KEY_PER_ITEM.contains(parsedKey.type().form()))
            .filter(parsedKey -> prefixes.contains(parsedKey.mountStoragePrefix()))
            .map(ParsedStorageKey::storageKey)
            .collect(Collectors.toCollection(HashSet::new));
    KnownDamage.unfiltered(freshSnapshot).scan(Set.copyOf(keys), (key, _) -> keys.remove(key));
    return keys;
  }

  /**
   * Maps the path of each entity and group after the incident to its current path, which is empty
   * if it was deleted and not recreated. An identity that existed before the incident, and has
   * since taken the name, doesn't count as recreated.
   */
  private Map<FullPath, Optional<FullPath>> currentPathsOfIdentities() {
    Map<FullPath, Optional<FullPath>> paths = new HashMap<>();
    for (MountState mount : states.after.mounts().values()) {
      IdentityStore identitiesBefore = states.before.identitiesIn(mount.storagePrefix());
      IdentityStore identitiesNow = states.now.identitiesIn(mount.storagePrefix());
      for (Identity identity : states.after.identitiesIn(mount.storagePrefix()).all()) {
        paths.put(
            mount.path().resolve(identity.path()),
            identitiesNow
                .get(identity.id())
                .or(() ->
                    identitiesNow
                        .findWithSameName(identity)
                        .filter(other -> identitiesBefore.get(other.id()).isEmpty()))
                .map(currentIdentity -> mount.path().resolve(currentIdentity.path())));
      }
    }
    return paths;
  }
}
