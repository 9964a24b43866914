package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.restrictions.RestrictionsInSnapshots;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.AuthMethodKind;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Finds the ways in that an incident added and that still exist: auth methods, their roles, users
 * and mappings, and entities and groups that have policies. An undo keeps them, because they may be
 * good work, but isn't complete until the user has removed or excluded them.
 *
 * <p>An item that replaced a deleted one isn't among them, because the merge reverts or reports it.
 * The merge loses sight of an auth method once that has left the original's path, so it then is.
 */
final class AddedAccessFinder {

  private final SnapshotMounts mountsBefore;

  /** The paths of each added auth method's items at the end of the incident. */
  private final Map<NamespacedMount, Set<String>> itemsByAuthMethod = new HashMap<>();

  /** The UUIDs of the added auth methods that took the path of a deleted one. */
  private final Set<String> replacementUuids = new HashSet<>();

  /** The roles, users and mappings that were added to older auth methods, and those methods. */
  private final Map<StoredItem, NamespacedMount> authMethodsByItem = new HashMap<>();

  private final List<ChangedItem> identities = new ArrayList<>();

  /** Copies what it needs from {@code mountsAfter}, whose snapshot may be closed afterwards. */
  AddedAccessFinder(
      List<ChangedItem> changes, SnapshotMounts mountsBefore, SnapshotMounts mountsAfter)
      throws IOException {
    this.mountsBefore = mountsBefore;
    Map<String, NamespacedMount> authMethodsByKey = new HashMap<>();
    for (ChangedItem item : changes) {
      if (item.change().kind() != Change.Kind.ADDED
          || (item.change().createdAgain() && !item.change().isMount())) {
        continue;
      }
      FullPath path = pathOf(item);
      Optional<NamespacedMount> authMethod =
          mountsAfter.findMountOf(path.text()).filter(mount -> mount.tableEntry().isAuthMethod());
      if (item.parsedKey().type().format() == RecordFormat.IDENTITIES) {
        identities.add(item);
      } else if (authMethod.isPresent() && item.change().isMount()) {
        itemsByAuthMethod.put(
            authMethod.get(), new MountContents(mountsAfter, authMethod.get()).itemPaths());
        if (item.change().createdAgain()) {
          replacementUuids.add(authMethod.get().uuid());
        }
      } else if (authMethod.isPresent() && isRoleUserOrMapping(authMethod.get(), path)) {
        authMethodsByKey.put(item.parsedKey().storageKey(), authMethod.get());
      }
    }
    readItems(mountsAfter, authMethodsByKey.keySet())
        .forEach((key, item) ->
            authMethodsByItem.put(item, Objects.requireNonNull(authMethodsByKey.get(key))));
  }

  private static FullPath pathOf(ChangedItem item) {
    return new FullPath(Collections.min(item.fullPaths()));
  }

  private static boolean isRoleUserOrMapping(NamespacedMount authMethod, FullPath path) {
    return AuthMethodKind.isRoleUserOrMapping(
        authMethod.tableEntry().type(), path.text().substring(authMethod.fullPathText().length()));
  }

  /** Returns the items that have these storage keys, by key. */
  private static Map<String, StoredItem> readItems(SnapshotMounts mounts, Set<String> keys)
      throws IOException {
    if (keys.isEmpty()) {
      return Map.of();
    }
    UnsealedSnapshot snapshot = mounts.snapshot();
    StorageKeyParser keyParser = new StorageKeyParser(snapshot);
    Instant takenAt = snapshot.takenAt();
    Map<String, StoredItem> items = new HashMap<>();
    snapshot
        .readRecords(keys)
        .forEach((key, content) ->
            items.put(key, StoredItem.of(keyParser.parse(key), content, takenAt)));
    return items;
  }

  /**
   * Returns the selected ways in, under the paths that {@code diff} prints for them.
   *
   * @param writes the writes that the undo will make
   */
  List<UnrevertedChange> find(
      MergeInputs inputs, SnapshotMounts current, List<WantedWrite> writes, UndoSelection selection)
      throws IOException {
    // The undo may bring back the restrictions from before the incident.
    RestrictionsInSnapshots restrictions =
        new RestrictionsInSnapshots(List.of(mountsBefore, current));
    List<UnrevertedChange> found =
        new ArrayList<>(findItemsOfAuthMethods(current, writes, restrictions));
    found.addAll(findIdentities(inputs, current, writes, restrictions));
    found.removeIf(change -> !selection.selects(change.item()));
    found.addAll(findAuthMethods(current, selection));
    return found;
  }

  private List<UnrevertedChange> findAuthMethods(SnapshotMounts current, UndoSelection selection)
      throws IOException {
    List<UnrevertedChange> found = new ArrayList<>();
    for (Map.Entry<NamespacedMount, Set<String>> added : itemsByAuthMethod.entrySet()) {
      Optional<NamespacedMount> mount = current.byUuid(added.getKey().uuid());
      if (mount.isEmpty()) {
        continue;
      }
      FullPath path = mount.get().path();
      ItemRef item = refOf(added.getKey().path(), path);
      if (!selection.selects(item)) {
        continue;
      }
      if (replacementUuids.contains(mount.get().uuid())) {
        // Its former path now stands for the original, which the user must not disable by mistake.
        item = refOf(path, path);
        if (path.equals(added.getKey().path()) || selection.mustNotWrite(item)) {
          continue;
        }
      }

      List<String> laterUsers =
          new MountContents(current, mount.get())
              .itemPaths().stream()
                  .filter(name -> !added.getValue().contains(name))
                  .map(path::append)
                  .filter(later -> isRoleUserOrMapping(mount.get(), later))
                  .map(FullPath::text)
                  .toList();
      boolean hadOwner = mountsBefore.all().stream().anyMatch(old -> old.path().equals(path));
      found.add(
          laterUsers.isEmpty()
              ? removableUnless(hadOwner, item, path)
              : new UnrevertedChange(item, MergeSkipReason.ADDED_WITH_LATER_USERS, laterUsers));
    }
    return found;
  }

  private List<UnrevertedChange> findItemsOfAuthMethods(
      SnapshotMounts current, List<WantedWrite> writes, RestrictionsInSnapshots restrictions)
      throws IOException {
    Map<String, StoredItem> currentItems =
        readItems(
            current,
            authMethodsByItem.keySet().stream()
                .map(item -> item.parsedKey().storageKey())
                .collect(Collectors.toSet()));
    Set<String> movingUuids =
        writes.stream()
            .filter(WantedWrite.MountMove.class::isInstance)
            .map(move -> move.item().id())
            .collect(Collectors.toSet());

    List<UnrevertedChange> found = new ArrayList<>();
    for (Map.Entry<StoredItem, NamespacedMount> entry : authMethodsByItem.entrySet()) {
      StoredItem added = entry.getKey();
      StoredItem now = currentItems.get(added.parsedKey().storageKey());
      Optional<NamespacedMount> mount = current.byUuid(entry.getValue().uuid());
      if (now == null || mount.isEmpty() || !added.mayBeSameInstanceAs(now)) {
        continue;
      }
      FullPath path = new FullPath(now.path());
      ItemRef item = refOf(new FullPath(added.path()), path);
      Optional<AuthMethodKind> kind = AuthMethodKind.of(mount.get().tableEntry().type());
      if (kind.isEmpty() || movingUuids.contains(mount.get().uuid())) {
        // A plugin's storage key may not be its API path, and a path changes with its mount's.
        found.add(new UnrevertedChange(item, MergeSkipReason.ADDED_ACCESS, List.of()));
      } else if (isRestrictingMapping(now, kind.get(), mount.get().namespace(), restrictions)) {
        found.add(restricting(item));
      } else {
        found.add(removable(item, path));
      }
    }
    return found;
  }

  /** Unlike a role or user, a mapping isn't needed to log in, so its deletion can widen access. */
  private static boolean isRestrictingMapping(
      StoredItem item, AuthMethodKind kind, String namespace, RestrictionsInSnapshots restrictions)
      throws IOException {
    if (kind.policyMapPrefixes().isEmpty()) {
      return false;
    }
    // Without its entry, a RADIUS user gets the policies for unregistered users. An LDAP or Okta
    // user's entry can also assign groups, whose policies may deny something.
    return kind == AuthMethodKind.RADIUS
        || !Json.textList(item.fields(), "Groups").stream().allMatch(String::isBlank)
        || restrictions.anyDenies(namespace, AuthMethodKind.policiesIn(item.fields()));
  }

  private List<UnrevertedChange> findIdentities(
      MergeInputs inputs,
      SnapshotMounts current,
      List<WantedWrite> writes,
      RestrictionsInSnapshots restrictions)
      throws IOException {
    // An entity can replace a deleted one under another name, by taking its alias.
    Set<String> deletedIds = new HashSet<>();
    for (WantedWrite write : writes) {
      if (write instanceof WantedWrite.EntityOrGroup each && each.wanted().isEmpty()) {
        each.current().map(Identity::id).ifPresent(deletedIds::add);
      }
    }

    List<UnrevertedChange> found = new ArrayList<>();
    for (ChangedItem added : identities) {
      String prefix = added.parsedKey().mountStoragePrefix();
      IdentityStore before = inputs.before.identitiesIn(prefix);
      IdentityStore now = inputs.now.identitiesIn(prefix);
      Optional<Identity> identity =
          added.ids().stream()
              .flatMap(id -> now.get(id).stream())
              .filter(each -> !each.policies().isEmpty() && !deletedIds.contains(each.id()))
              .findFirst();
      if (identity.isEmpty()) {
        continue;
      }

      FullPath path = new FullPath(added.parsedKey().mountPath() + identity.get().namePath());
      ItemRef item = refOf(pathOf(added), path);
      List<Identity> sources = withGroups(identity.get(), before, now);
      boolean restricts =
          identity.get().isDisabled()
              || restrictions.anyNeedsMfa(sources)
              || restrictions.anyDenies(
                  current.namespacePathOf(path.text()),
                  PolicyName.setOf(
                      sources.stream().flatMap(each -> each.policies().stream()).toList()));
      boolean hadOwner = before.findWithSameName(identity.get()).isPresent();
      found.add(restricts ? restricting(item) : removableUnless(hadOwner, item, path));
    }
    return found;
  }

  /**
   * Returns an entity or group with all groups above it, which its deletion takes from its logins
   * too. Includes those groups' policies and parents from before the incident, which may return.
   */
  private static List<Identity> withGroups(
      Identity identity, IdentityStore before, IdentityStore now) {
    List<Identity> groups = now.withAncestors(now.directGroupsOf(identity));
    List<Identity> formerGroups =
        before.withAncestors(
            groups.stream().flatMap(group -> before.get(group.id()).stream()).toList());
    return Stream.of(List.of(identity), groups, formerGroups).flatMap(List::stream).toList();
  }

  /** An ID only serves to exclude unwritable items, and these items aren't written. */
  private static ItemRef refOf(FullPath shownPath, FullPath currentPath) {
    return new ItemRef(/* id= */ "", shownPath, List.of(currentPath));
  }

  private static UnrevertedChange removable(ItemRef item, FullPath currentPath) {
    return new UnrevertedChange(item, MergeSkipReason.ADDED_ACCESS, List.of(currentPath.text()));
  }

  /**
   * A path that belonged to another item before the incident gets no command. The user may give it
   * back to that item first, and the command would then delete the original.
   */
  private static UnrevertedChange removableUnless(
      boolean hadOwner, ItemRef item, FullPath currentPath) {
    return hadOwner
        ? new UnrevertedChange(item, MergeSkipReason.ADDED_ACCESS, List.of())
        : removable(item, currentPath);
  }

  private static UnrevertedChange restricting(ItemRef item) {
    return new UnrevertedChange(item, MergeSkipReason.ADDED_WITH_RESTRICTION, List.of());
  }
}
