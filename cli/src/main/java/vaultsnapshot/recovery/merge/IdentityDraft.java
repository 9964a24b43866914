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

  /** Maps each deleted entity or group to an exact copy that the merge accepts in its place. */
  private final Map<String, String> recreatedIdByOriginalId;

  private final Set<String> recreatedIds;
  private final Set<String> idsWithFailures = new HashSet<>();
  private final MountState identityMount;

  /** The merge's changes, by ID. An empty value means that it removes the entity or group. */
  private final Map<String, Optional<Identity>> changedIdentities = new LinkedHashMap<>();

  private final Map<String, String> originalIdByRemovedId = new HashMap<>();

  /** By group ID, the IDs that {@link #markMembershipIfStale} has marked. */
  private final Map<String, Set<String>> staleIdsByGroup = new HashMap<>();

  private final Set<String> idsToRevertMfa = new HashSet<>();
  private final Set<UnrevertedChange> unrevertedChanges = new LinkedHashSet<>();

  /**
   * Where a deleted entity or group has a recreated copy, the copy's ID replaces the original's in
   * the two past states, so that the merge rules only need to compare IDs.
   */
  IdentityDraft(
      MergeInputs inputs,
      MountState identityMount,
      IdentityMergeOptions options,
      Map<String, String> recreatedIdByOriginalId) {
    this.identityMount = identityMount;
    this.options = options;
    this.recreatedIdByOriginalId = recreatedIdByOriginalId;
    this.recreatedIds = Set.copyOf(recreatedIdByOriginalId.values());
    this.before = withRecreatedIds(inputs.before.identitiesIn(identityMount.storagePrefix()));
    this.after = withRecreatedIds(inputs.after.identitiesIn(identityMount.storagePrefix()));
    this.now = inputs.now.identitiesIn(identityMount.storagePrefix());
  }

  /** A group may still list a deleted ID. Mapping that one would invent a membership. */
  private IdentityStore withRecreatedIds(IdentityStore store) {
    UnaryOperator<String> ids =
        id -> store.get(id).isPresent() ? recreatedIdByOriginalId.getOrDefault(id, id) : id;
    return recreatedIdByOriginalId.isEmpty() ? store : store.map(each -> each.withMappedIds(ids));
  }

  boolean isIdOfRecreated(String id) {
    return recreatedIds.contains(id);
  }

  Optional<Identity> otherHolderOfOldName(String id) {
    Identity old = before.get(id).orElseThrow();
    return now.findWithSameName(old)
        .flatMap(other -> merged(other.id()))
        .filter(other -> other.lowercasePath().equals(old.lowercasePath()));
  }

  /** Returns an entity or group as it will be after the merge. */
  Optional<Identity> merged(String id) {
    return changedIdentities.getOrDefault(id, now.get(id));
  }

  List<Identity> allMerged() {
    return Stream.concat(now.all().stream().map(Identity::id), changedIdentities.keySet().stream())
        .distinct()
        .flatMap(id -> merged(id).stream())
        .toList();
  }

  void put(Identity identity) {
    changedIdentities.put(identity.id(), Optional.of(identity));
  }

  void updateIfPresent(String id, UnaryOperator<Identity> change) {
    merged(id).map(change).ifPresent(this::put);
  }

  /**
   * Forces a write of a recovered membership, if the API recreates its member or parent with a new
   * ID. Vault can leave the deleted, <i>stale</i> ID in the group, which would then seem to need no
   * write. So {@link #result} compares with the group as if it lacked that ID.
   */
  void markMembershipIfStale(Membership membership) {
    if (!options.keepsOriginalIds() && now.get(membership.referencedId()).isEmpty()) {
      staleIdsByGroup
          .computeIfAbsent(membership.storingGroupId(), _ -> new HashSet<>())
          .add(membership.referencedId());
    }
  }

  private Identity withoutStaleIds(Identity group) {
    Set<String> ids = staleIdsByGroup.get(group.id());
    return ids == null
        ? group
        : group
            .withMemberIds(
                group.storedMemberIds().stream().filter(id -> !ids.contains(id)).toList())
            .withParentIds(group.parentIds().stream().filter(id -> !ids.contains(id)).toList());
  }

  void removeInFavorOf(String removedId, String originalId) {
    changedIdentities.put(removedId, Optional.empty());
    originalIdByRemovedId.put(removedId, originalId);
  }

  /** Gives up recovering a deleted entity or group. What was reported about it stays. */
  void cancelRecovery(String id) {
    changedIdentities.remove(id);
    idsToRevertMfa.remove(id);
  }

  boolean willBeRemoved(String id) {
    return originalIdByRemovedId.containsKey(id);
  }

  void markMfaReverted(String id) {
    idsToRevertMfa.add(id);
  }

  boolean wasDeletedByIncident(String id) {
    return before.get(id).isPresent() && after.get(id).isEmpty();
  }

  /** The user can select it by its earliest path, or by its path after the incident. */
  ItemRef itemRefOf(String id) {
    Identity earliest = before.get(id).or(() -> after.get(id)).or(() -> now.get(id)).orElseThrow();
    return ItemRef.of(id, resolveInMount(earliest.namePath()))
        .withOtherPath(after.get(id).map(each -> resolveInMount(each.namePath())));
  }

  FullPath resolveInMount(String name) {
    return identityMount.path().append(name);
  }

  /** Falls back to the earlier path of an entity or group that no longer exists. */
  String currentPathOf(String id) {
    return now.get(id)
        .map(current -> resolveInMount(current.namePath()))
        .orElseGet(() -> itemRefOf(id).path())
        .text();
  }

  void addSkipNote(String id, MergeSkipReason reason, List<String> details) {
    UnrevertedChange change = new UnrevertedChange(itemRefOf(id), reason, details);
    unrevertedChanges.add(change);
    if (change.failsCommand()) {
      idsWithFailures.add(id);
    }
  }

  boolean hasFailure(String id) {
    return idsWithFailures.contains(id);
  }

  MergedIdentities result() {
    List<WantedWrite> wantedWrites = new ArrayList<>();
    changedIdentities.forEach((id, target) -> {
      Optional<Identity> current = now.get(id).map(this::withoutStaleIds);
      boolean isUnchanged =
          current.isPresent()
              && target.isPresent()
              && current.get().changesNeededIn(target.get()).isSame();
      if (!isUnchanged) {
        // A removal is listed under the path of the original that takes its place.
        ItemRef item = ItemRef.of(id, itemRefOf(originalIdByRemovedId.getOrDefault(id, id)).path());
        wantedWrites.add(
            new WantedWrite.EntityOrGroup(
                item, identityMount, current, target, idsToRevertMfa.contains(id)));
      }
    });
    return new MergedIdentities(
        new MergeResult(wantedWrites, List.copyOf(unrevertedChanges)),
        IdentityStore.of(allMerged()),
        recreatedIdByOriginalId,
        originalIdByRemovedId);
  }
}
