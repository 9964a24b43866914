package vaultsnapshot.recovery.merge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The working state of the merge for one namespace: its entities and groups before the incident,
 * after it and now, and the changes that the merge has decided on so far.
 */
final class IdentityDraft {
  final IdentityStore before;
  final IdentityStore after;
  final IdentityStore now;
  final IdentityMergeOptions options;

  /**
   * Maps the ID of each deleted entity or group to the ID of an exact copy that was created since,
   * and that the merge accepts in its place.
   */
  private final Map<String, String> recreatedIds;

  private final Set<String> idsOfRecreated;
  private final Set<String> idsWithFailures = new HashSet<>();
  private final MountState mount;

  /**
   * The entities and groups that the merge has changed, by ID. An empty value means that the merge
   * removes the entity or group.
   */
  private final Map<String, Optional<Identity>> changed = new LinkedHashMap<>();

  /**
   * Maps the ID of each entity or group that the merge removes to the ID of the original that
   * replaces it.
   */
  private final Map<String, String> replacedBy = new HashMap<>();

  /** The members and parents that each group regains under new IDs, by the group's ID. */
  private final Map<String, Set<String>> relinked = new HashMap<>();

  private final Set<String> idsWithOldMfaSecrets = new HashSet<>();
  private final Set<UnrevertedChange> unreverted = new LinkedHashSet<>();

  /**
   * Creates a draft without changes. Where a deleted entity or group has a recreated copy, the
   * copy's ID replaces the original's in the two past states, so that the merge rules only need to
   * compare IDs.
   */
  IdentityDraft(
      ThreeStates states,
      MountState mount,
      IdentityMergeOptions options,
      Map<String, String> recreatedIds) {
    this.mount = mount;
    this.options = options;
    this.recreatedIds = recreatedIds;
    this.idsOfRecreated = Set.copyOf(recreatedIds.values());
    this.before = withRecreatedIds(states.before.identitiesIn(mount.storagePrefix()), recreatedIds);
    this.after = withRecreatedIds(states.after.identitiesIn(mount.storagePrefix()), recreatedIds);
    this.now = states.now.identitiesIn(mount.storagePrefix());
  }

  /**
   * Replaces the IDs of a store's identities with those of their recreations. The ID of an identity
   * that the store lacks isn't replaced: a group that still lists it has no link to the recreation.
   */
  private static IdentityStore withRecreatedIds(
      IdentityStore store, Map<String, String> recreatedIds) {
    UnaryOperator<String> ids =
        id -> store.get(id).isPresent() ? recreatedIds.getOrDefault(id, id) : id;
    return recreatedIds.isEmpty() ? store : store.map(each -> each.withIds(ids));
  }

  boolean isRecreated(String id) {
    return idsOfRecreated.contains(id);
  }

  /**
   * Looks up the name that an entity or group had before the incident, and returns the different
   * entity or group, if any, that has this name after the merge.
   */
  Optional<Identity> namesakeOf(String id) {
    Identity old = before.get(id).orElseThrow();
    return now.namesakeOf(old)
        .flatMap(other -> get(other.id()))
        .filter(other -> other.nameKey().equals(old.nameKey()));
  }

  /** Returns an entity or group as it will be after the merge. */
  Optional<Identity> get(String id) {
    return changed.getOrDefault(id, now.get(id));
  }

  /** Returns all entities and groups as they will be after the merge. */
  List<Identity> all() {
    return Stream.concat(now.all().stream().map(Identity::id), changed.keySet().stream())
        .distinct()
        .flatMap(id -> get(id).stream())
        .toList();
  }

  void put(Identity identity) {
    changed.put(identity.id(), Optional.of(identity));
  }

  void change(String id, UnaryOperator<Identity> change) {
    get(id).map(change).ifPresent(this::put);
  }

  /**
   * Makes sure that a recovered membership is written. Vault can leave a deleted ID in a group,
   * which then seems to need no write, although the API recreates the other side with a new ID.
   */
  void forceMembershipWrite(Membership link) {
    if (!options.keepsOriginalIds() && now.get(link.referencedId()).isEmpty()) {
      relinked
          .computeIfAbsent(link.storingGroupId(), _ -> new HashSet<>())
          .add(link.referencedId());
    }
  }

  private Identity withoutRelinked(Identity group) {
    Set<String> ids = relinked.get(group.id());
    return ids == null
        ? group
        : group
            .withMembers(group.storedMembers().stream().filter(id -> !ids.contains(id)).toList())
            .withParents(group.parents().stream().filter(id -> !ids.contains(id)).toList());
  }

  /**
   * Removes an entity or group, so that the one with the ID {@code original} can take its place.
   */
  void remove(String id, String original) {
    changed.put(id, Optional.empty());
    replacedBy.put(id, original);
  }

  /** Discards the merge's changes to an entity or group. */
  void reset(String id) {
    changed.remove(id);
    idsWithOldMfaSecrets.remove(id);
  }

  boolean isRemoved(String id) {
    return replacedBy.containsKey(id);
  }

  void giveOldMfaSecrets(String id) {
    idsWithOldMfaSecrets.add(id);
  }

  boolean wasDeleted(String id) {
    return before.get(id).isPresent() && after.get(id).isEmpty();
  }

  ItemRef refOf(String id) {
    Identity first = before.get(id).or(() -> after.get(id)).or(() -> now.get(id)).orElseThrow();
    return ItemRef.of(id, pathOf(first.path()))
        .withAlternativePath(after.get(id).map(each -> pathOf(each.path())));
  }

  FullPath pathOf(String name) {
    return mount.path().resolve(name);
  }

  /**
   * Returns the path that an entity or group has in the running cluster, or its earlier path if it
   * no longer exists.
   */
  String currentPathOf(String id) {
    return now.get(id)
        .map(current -> pathOf(current.path()))
        .orElseGet(() -> refOf(id).path())
        .text();
  }

  void reportUnreverted(String id, MergeSkipReason reason, List<String> details) {
    UnrevertedChange unrevertedChange = new UnrevertedChange(refOf(id), reason, details);
    unreverted.add(unrevertedChange);
    if (unrevertedChange.isFailure()) {
      idsWithFailures.add(id);
    }
  }

  boolean hasFailure(String id) {
    return idsWithFailures.contains(id);
  }

  MergedIdentities result() {
    List<WantedWrite> wanted = new ArrayList<>();
    changed.forEach((id, after) -> {
      Optional<Identity> before = now.get(id).map(this::withoutRelinked);
      if (before.isEmpty()
          || after.isEmpty()
          || !before.get().compareWithLater(after.get()).isSame()) {
        ItemRef item = ItemRef.of(id, refOf(replacedBy.getOrDefault(id, id)).path());
        wanted.add(
            new WantedWrite.EntityOrGroup(
                item, mount, before, after, idsWithOldMfaSecrets.contains(id)));
      }
    });
    return new MergedIdentities(
        new MergeResult(wanted, List.copyOf(unreverted)),
        IdentityStore.of(all()),
        recreatedIds,
        replacedBy);
  }
}
