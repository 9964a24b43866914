package vaultsnapshot.recovery.merge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/**
 * Merges the aliases of entities and groups, one at a time. An alias has an ID of its own, and ties
 * its owner, an entity or group, to an auth method. Two owners must never have an alias with the
 * same name and auth method: the server would merge the two at startup, and either one could lose
 * its ID.
 */
final class AliasMerge {
  private final IdentityDraft draft;
  private final UndoSelection selection;
  private final ThreeStates states;
  private final Set<String> recoveredMountUuids;

  /**
   * The aliases before the incident, by alias ID. The next two fields hold those after the incident
   * and now.
   */
  private final Map<String, OwnedAlias> from;

  private final Map<String, OwnedAlias> to;
  private final Map<String, OwnedAlias> now;

  /**
   * The auth methods by accessor. Each is taken from the first state that has it: before the
   * incident, after it, or now.
   */
  private final Map<String, MountState> methods = new HashMap<>();

  /** The IDs of the aliases that the incident added and that the merge removes. */
  private final Set<String> removed = new HashSet<>();

  private final Map<String, OwnedAlias> aliasesToRevert = new LinkedHashMap<>();

  private record OwnedAlias(Identity owner, Alias alias) {
    String id() {
      return alias.id();
    }

    String loginKey() {
      return owner.loginKey(alias);
    }

    /**
     * Returns a key that two aliases share if their owner can't have both. An entity can have one
     * alias per auth method, and a group only one in total.
     */
    String slot() {
      return owner.id() + (owner.isEntity() ? alias.accessor() : "");
    }

    boolean isSame(@Nullable OwnedAlias other) {
      return other != null
          && owner.id().equals(other.owner.id())
          && alias.accessorAndName().equals(other.alias.accessorAndName())
          && alias.customMetadata().equals(other.alias.customMetadata());
    }
  }

  /**
   * Creates the merge of one namespace's aliases.
   *
   * @param recoveredMountUuids the UUIDs of the deleted auth methods that this run recovers
   */
  AliasMerge(
      IdentityDraft draft,
      UndoSelection selection,
      ThreeStates states,
      Set<String> recoveredMountUuids) {
    this.draft = draft;
    this.selection = selection;
    this.states = states;
    this.recoveredMountUuids = recoveredMountUuids;
    this.from = aliasesIn(draft.before);
    this.to = aliasesIn(draft.after);
    this.now = aliasesIn(draft.now);
    for (ClusterState state : List.of(states.before, states.after, states.now)) {
      state
          .mountsNotBeingDisabled()
          .forEach(method -> methods.putIfAbsent(method.mount().accessor(), method));
    }
  }

  void run() {
    to.values().stream()
        .filter(added -> draft.options.overwrites() && !from.containsKey(added.id()))
        .forEach(this::revertAddition);
    from.values().stream().filter(old -> !old.isSame(to.get(old.id()))).forEach(this::revertChange);
    dropBlocked();
    apply();
  }

  /**
   * Removes an alias that the incident added. If the incident also added the alias's entity or
   * group, both are kept.
   */
  private void revertAddition(OwnedAlias added) {
    OwnedAlias current = now.get(added.id());
    if (current == null
        || draft.before.get(added.owner().id()).isEmpty()
        || !wants(added)
        || replacesDeadAlias(added)) {
      return;
    }
    if (isMethodExcluded(added)) {
      leaveOut(added);
    } else if (added.isSame(current)) {
      removed.add(added.id());
    } else {
      draft.reportUnreverted(added.owner().id(), MergeSkipReason.EDITED_LATER, List.of("aliases"));
    }
  }

  /**
   * Returns whether an alias that the incident added replaces an old alias of the same owner and
   * name, whose auth method is gone. The added alias is then kept, because the user needs it to log
   * in.
   */
  private boolean replacesDeadAlias(OwnedAlias added) {
    Identity owner = draft.before.get(added.owner().id()).orElseThrow();
    return owner.aliases().stream()
        .filter(old -> old.name().equals(added.alias().name()))
        .anyMatch(old -> !hasMethodAfterwards(new OwnedAlias(owner, old)));
  }

  private void revertChange(OwnedAlias old) {
    OwnedAlias after = to.get(old.id());
    OwnedAlias current = now.get(old.id());
    String owner = old.owner().id();
    if (old.isSame(current)
        || !isChosen(old, after)
        || ((current == null || !current.isSame(after)) && isRepairedByHand(old))) {
      return;
    }
    if (draft.get(owner).isEmpty()) {
      if (after != null && after.isSame(current) && wants(after)) {
        takeFromNewOwner(old, after);
      }
    } else if (isMethodExcluded(old) || !hasMethodAfterwards(old)) {
      leaveOut(old);
    } else if (after == null
        ? (current != null || hasDeletedSuccessor(old))
        : !after.isSame(current)) {
      draft.reportUnreverted(owner, MergeSkipReason.EDITED_LATER, List.of("aliases"));
    } else if (current != null && !draft.options.overwrites()) {
      reportConflict(old, current);
    } else if (current != null && selection.excludes(draft.refOf(current.owner().id()))) {
      draft.reportUnreverted(
          owner, MergeSkipReason.LINK_LEFT_OUT, List.of(draft.currentPathOf(current.owner().id())));
    } else {
      aliasesToRevert.put(old.id(), old);
    }
  }

  /**
   * Handles an alias that the incident moved to another entity or group, and whose old owner won't
   * exist after the merge. If the old owner was deleted after the incident, the alias is removed,
   * so that its logins don't keep the new owner's permissions. If the incident itself deleted the
   * old owner or created the new one, the alias stays where it is, and is reported as not reverted.
   */
  private void takeFromNewOwner(OwnedAlias old, OwnedAlias moved) {
    String owner = old.owner().id();
    if (draft.wasDeleted(owner) || draft.before.get(moved.owner().id()).isEmpty()) {
      draft.reportUnreverted(
          moved.owner().id(),
          MergeSkipReason.LINK_LEFT_OUT,
          List.of(draft.refOf(owner).path().text()));
    } else {
      removed.add(moved.id());
    }
  }

  /**
   * Returns whether the incident replaced this alias with a new one for the same name and auth
   * method, and somebody has deleted the new alias since.
   */
  private boolean hasDeletedSuccessor(OwnedAlias old) {
    return draft.after.get(old.owner().id()).stream()
        .flatMap(owner -> owner.aliases().stream())
        .anyMatch(alias ->
            alias.accessorAndName().equals(old.alias().accessorAndName())
                && !from.containsKey(alias.id())
                && !now.containsKey(alias.id()));
  }

  /**
   * Returns whether the user's selection includes the incident's change to an alias. An alias that
   * the incident moved is selected through either its old or its new owner.
   */
  private boolean isChosen(OwnedAlias old, @Nullable OwnedAlias after) {
    if (!draft.options.overwrites()) {
      // An alias of a local auth method is an item of its own, so it can be recovered even if its
      // entity was never deleted.
      return wants(old)
          && (draft.wasDeleted(old.owner().id())
              ? draft.get(old.owner().id()).isPresent()
              : old.alias().isLocal()
                  && after == null
                  && refsOf(old).skip(1).anyMatch(selection::wants));
    }
    boolean isImplied =
        methodOf(old)
            .filter(method -> states.after.mount(method.uuid()).isEmpty())
            .filter(method -> selection.wants(ItemRef.of(method.uuid(), method.path())))
            .isPresent();
    return (wants(old) || isImplied || (after != null && wants(after)))
        && refsOf(old).noneMatch(selection::excludes);
  }

  private boolean isRepairedByHand(OwnedAlias old) {
    return draft.now.get(old.owner().id()).stream()
        .flatMap(owner -> owner.aliases().stream())
        .anyMatch(alias -> !to.containsKey(alias.id()) && old.isSame(now.get(alias.id())));
  }

  /**
   * Gives up reverting each alias that would conflict with an alias that stays. This repeats until
   * nothing changes, because an alias that isn't reverted can block another one.
   */
  private void dropBlocked() {
    for (boolean hasChanged = true; hasChanged; ) {
      hasChanged = false;
      Map<String, OwnedAlias> staying = stayingByLoginAndSlot();
      for (OwnedAlias old : List.copyOf(aliasesToRevert.values())) {
        Optional<OwnedAlias> blocker =
            rivalsOf(old, staying).filter(rival -> !mayBeDisplaced(rival)).findFirst();
        if (blocker.isPresent()) {
          aliasesToRevert.remove(old.id());
          reportConflict(old, blocker.get());
          hasChanged = true;
        }
      }
    }
  }

  /**
   * Reports that an alias can't be reverted because of another alias. The report gives the other
   * alias's owner and auth method but not its name, which can be a secret AppRole role ID.
   */
  private void reportConflict(OwnedAlias old, OwnedAlias blocker) {
    draft.reportUnreverted(
        old.owner().id(),
        MergeSkipReason.ALIAS_TAKEN,
        List.of(draft.currentPathOf(blocker.owner().id()), methodPathOf(blocker)));
  }

  private void apply() {
    Map<String, OwnedAlias> staying = stayingByLoginAndSlot();
    for (OwnedAlias old : aliasesToRevert.values()) {
      for (OwnedAlias rival : rivalsOf(old, staying).toList()) {
        if (isUntouchedAutoCreatedEntity(rival.owner())) {
          draft.remove(rival.owner().id(), old.owner().id());
        } else {
          removed.add(rival.id());
        }
      }
    }
    for (OwnedAlias current : now.values()) {
      if (removed.contains(current.id()) || aliasesToRevert.containsKey(current.id())) {
        draft.change(current.owner().id(), owner -> owner.withoutAlias(current.id()));
      }
      OwnedAlias old = aliasesToRevert.get(current.id());
      if (old != null) {
        // The alias returns to its original entity, so take that entity off the current owner's
        // list of merged entities. Otherwise the server would treat it as part of the current
        // owner.
        List<String> merged = new ArrayList<>(current.owner().mergedIds());
        if (merged.remove(old.owner().id())) {
          draft.change(current.owner().id(), owner -> owner.withMergedIds(merged));
        }
      }
    }
    aliasesToRevert
        .values()
        .forEach(old -> draft.change(old.owner().id(), owner -> owner.withAlias(old.alias())));
  }

  private Map<String, OwnedAlias> stayingByLoginAndSlot() {
    Map<String, OwnedAlias> staying = new HashMap<>();
    for (OwnedAlias current : now.values()) {
      if (!removed.contains(current.id())
          && !aliasesToRevert.containsKey(current.id())
          && !draft.isRemoved(current.owner().id())) {
        staying.put(current.loginKey(), current);
        staying.put(current.slot(), current);
      }
    }
    return staying;
  }

  private static Stream<OwnedAlias> rivalsOf(OwnedAlias old, Map<String, OwnedAlias> staying) {
    return Stream.of(old.loginKey(), old.slot())
        .map(staying::get)
        .filter(Objects::nonNull)
        .distinct();
  }

  /**
   * Returns whether a conflicting alias may be removed, which requires that a login or the incident
   * created it, and that it wasn't edited since. If a login created its entity and somebody has
   * disabled that entity, the alias stays, because removing it would let the user log in again.
   */
  private boolean mayBeDisplaced(OwnedAlias rival) {
    String owner = rival.owner().id();
    if (selection.excludes(draft.refOf(owner))) {
      return false;
    }
    if (isUntouchedAutoCreatedEntity(rival.owner())) {
      return true;
    }
    boolean hasNewOwner = draft.before.get(owner).isEmpty();
    return draft.options.overwrites()
        && !from.containsKey(rival.id())
        && rival.isSame(to.get(rival.id()))
        && !(hasNewOwner
            && (Identity.hasGeneratedName(rival.owner().name())
                || IdentityMerge.isEditedLater(draft, owner)));
  }

  private boolean isUntouchedAutoCreatedEntity(Identity entity) {
    return entity.isAutoCreatedByLogin()
        && draft.before.get(entity.id()).isEmpty()
        && !entity.isDisabled()
        && entity.mfaMethods().isEmpty()
        && entity.aliases().size() == 1
        && draft.now.groupsReferencing(entity).isEmpty();
  }

  private void leaveOut(OwnedAlias owned) {
    draft.reportUnreverted(
        owned.owner().id(), MergeSkipReason.LINK_LEFT_OUT, List.of(methodPathOf(owned)));
  }

  private String methodPathOf(OwnedAlias owned) {
    return methodOf(owned).map(found -> found.path().text()).orElse(owned.alias().accessor());
  }

  private boolean isMethodExcluded(OwnedAlias owned) {
    return methodOf(owned)
        .filter(method -> selection.excludes(ItemRef.of(method.uuid(), method.path())))
        .isPresent();
  }

  private boolean hasMethodAfterwards(OwnedAlias owned) {
    return methodOf(owned)
        .map(MountState::uuid)
        .filter(uuid -> recoveredMountUuids.contains(uuid) || states.now.mount(uuid).isPresent())
        .isPresent();
  }

  private Optional<MountState> methodOf(OwnedAlias owned) {
    return Optional.ofNullable(methods.get(owned.alias().accessor()));
  }

  private boolean wants(OwnedAlias owned) {
    return refsOf(owned).anyMatch(selection::wants) && refsOf(owned).noneMatch(selection::excludes);
  }

  /**
   * Returns the items through which the user can select an alias: its entity or group and, if its
   * auth method is local, the alias itself. The {@code diff} command lists a local alias as an item
   * of its own.
   */
  private Stream<ItemRef> refsOf(OwnedAlias owned) {
    ItemRef owner = draft.refOf(owned.owner().id());
    return owned.alias().isLocal()
        ? Stream.of(owner, ItemRef.of(owned.id(), draft.pathOf(owned.alias().path())))
        : Stream.of(owner);
  }

  private static Map<String, OwnedAlias> aliasesIn(IdentityStore store) {
    Map<String, OwnedAlias> aliases = new LinkedHashMap<>();
    for (Identity owner : store.all()) {
      owner.aliases().forEach(alias -> aliases.put(alias.id(), new OwnedAlias(owner, alias)));
    }
    return aliases;
  }
}
