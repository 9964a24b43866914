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
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;

/**
 * The items that an incident created, and that its undo keeps. A user may delete what a revert
 * lists, so the list follows later renames and deletions.
 *
 * @param current a fresh snapshot of the cluster
 */
record AddedItems(List<ChangedItem> changes, ThreeStates states, OpenSnapshot current) {
  /**
   * The forms of the items that exist as long as their storage key does, such as policies and
   * users.
   */
  private static final Set<Form> WITH_OWN_RECORD = Set.of(Form.JSON, Form.APP_ROLE);

  List<FullPath> selectedBy(UndoSelection selection) throws IOException {
    boolean isRevert = states.mode.revertsRun();
    // What a run created can still grant access if it is excluded from the revert.
    UndoSelection listed = isRevert ? selection.withoutExclusions() : selection;
    List<ChangedItem> created =
        changes.stream()
            .filter(
                item -> item.change().kind() == Change.Kind.ADDED && !item.change().createdAgain())
            .toList();
    Set<String> deleted = isRevert ? findDeletedKeys(created) : Set.of();
    Map<FullPath, Optional<FullPath>> identities = currentPathsOfIdentities();
    return created.stream()
        .filter(item -> !deleted.contains(item.source().key()))
        .flatMap(item -> item.paths().stream().sorted().limit(1))
        .map(FullPath::new)
        .filter(path -> listed.wants(ItemRef.of("", path)))
        .flatMap(path -> identities.getOrDefault(path, Optional.of(path)).stream())
        .toList();
  }

  /**
   * Returns the storage keys of the items that are certain to be gone. If a mount's storage prefix
   * is gone too, its items may now have other keys. A damaged record isn't gone either.
   */
  private Set<String> findDeletedKeys(List<ChangedItem> items) throws IOException {
    Set<String> folders =
        states.now.mounts().values().stream().map(MountState::folder).collect(Collectors.toSet());
    Set<String> keys =
        items.stream()
            .map(ChangedItem::source)
            .filter(source -> WITH_OWN_RECORD.contains(source.type().form()))
            .filter(source -> folders.contains(source.folder()))
            .map(RecordName::key)
            .collect(Collectors.toCollection(HashSet::new));
    KnownDamage.reveal(current).scan(Set.copyOf(keys), (key, _) -> keys.remove(key));
    return keys;
  }

  /**
   * Maps the path of each entity and group after the incident to its current path, which is empty
   * if it was deleted and not recreated. An older one that took its name doesn't count.
   */
  private Map<FullPath, Optional<FullPath>> currentPathsOfIdentities() {
    Map<FullPath, Optional<FullPath>> paths = new HashMap<>();
    for (MountState mount : states.to.mounts().values()) {
      IdentityStore before = states.from.identitiesIn(mount.folder());
      IdentityStore now = states.now.identitiesIn(mount.folder());
      for (Identity identity : states.to.identitiesIn(mount.folder()).all()) {
        paths.put(
            mount.path().resolve(identity.path()),
            now.get(identity.id())
                .or(() ->
                    now.namesakeOf(identity).filter(other -> before.get(other.id()).isEmpty()))
                .map(found -> mount.path().resolve(found.path())));
      }
    }
    return paths;
  }
}
