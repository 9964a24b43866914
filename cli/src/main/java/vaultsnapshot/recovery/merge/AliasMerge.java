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
  private final Set<String> returning;

  /**
   * The aliases before the incident, by alias ID. The next two fields hold those after the incident
   * and now.
   */
  private final Map<String, Owned> from;

  private final Map<String, Owned> to;
  private final Map<String, Owned> now;

  /**
   * The auth methods by accessor. Each is taken from the first state that has it: before the
   * incident, after it, or now.
   */
  private final Map<String, MountState> methods = new HashMap<>();

  /** The IDs of the aliases that the incident added and that the merge removes. */
  private final Set<String> removed = new HashSet<>();

  private final Map<String, Owned> goingBack = new LinkedHashMap<>();

  private record Owned(Identity owner, Alias alias) {
    String id() {
      return alias.id();
    }

    String login() {
      return owner.loginKey(alias);
    }

    /**
     * Returns a key that two aliases share if their owner can't have both. An entity can have one
     * alias per auth method, and a group only one in total.
     */
    String slot() {
      return owner.id() + (owner.isEntity() ? alias.accessor() : "");
    }

    boolean isSame(@Nullable Owned other) {
      return other != null
          && owner.id().equals(other.owner.id())
          && alias.login().equals(other.alias.login())
          && alias.customMetadata().equals(other.alias.customMetadata());
    }
  }

  /**
   * Creates the merge of one namespace's aliases.
   *
   * @param returning the UUIDs of the deleted auth methods that this run recovers
   */
  AliasMerge(
      IdentityDraft draft, UndoSelection selection, ThreeStates states, Set<String> returning) {
    this.draft = draft;
    this.selection = selection;
    this.states = states;
    this.returning = returning;
    this.from = aliasesIn(draft.from);
    this.to = aliasesIn(draft.to);
    this.now = aliasesIn(draft.now);
    for (ClusterState state : List.of(states.from, states.to, states.now)) {
      state
          .workingMounts()
          .forEach(method -> methods.putIfAbsent(method.mount().accessor(), method));
    }
  }

  void run() {
    to.values().stream()
        .filter(added -> draft.scope.overwrites() && !from.containsKey(added.id()))
        .forEach(this::revertAddition);
    from.values().stream().filter(old -> !old.isSame(to.get(old.id()))).forEach(this::revertChange);
    dropBlocked();
    apply();
  }

  /**
   * Removes an alias that the incident added. If the incident also added the alias's entity or
   * group, both are kept.
   */
  private void revertAddition(Owned added) {
    Owned current = now.get(added.id());
    if (current == null
        || draft.from.get(added.owner().id()).isEmpty()
        || !wants(added)
        || replacesDeadAlias(added)) {
      return;
    }
    if (isMethodExcluded(added)) {
      leaveOut(added);
    } else if (added.isSame(current)) {
      removed.add(added.id());
    } else {
      draft.leave(added.owner().id(), MergeSkipReason.EDITED_LATER, List.of("aliases"));
    }
  }

  /**
   * Returns whether an alias that the incident added replaces an old alias of the same owner and
   * name, whose auth method is gone. The added alias is then kept, because the user needs it to log
   * in.
   */
  private boolean replacesDeadAlias(Owned added) {
    Identity owner = draft.from.get(added.owner().id()).orElseThrow();
    return owner.aliases().stream()
        .filter(old -> old.name().equals(added.alias().name()))
        .anyMatch(old -> !hasMethodAfterwards(new Owned(owner, old)));
  }

  private void revertChange(Owned old) {
    Owned after = to.get(old.id());
    Owned current = now.get(old.id());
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
      draft.leave(owner, MergeSkipReason.EDITED_LATER, List.of("aliases"));
    } else if (current != null && !draft.scope.overwrites()) {
      reportConflict(old, current);
    } else if (current != null && selection.excludes(draft.refOf(current.owner().id()))) {
      draft.leave(
          owner, MergeSkipReason.LINK_LEFT_OUT, List.of(draft.currentPathOf(current.owner().id())));
    } else {
      goingBack.put(old.id(), old);
    }
  }

  /**
   * Handles an alias that the incident moved to another entity or group, and whose old owner won't
   * exist after the merge. If the old owner was deleted after the incident, the alias is removed,
   * so that its logins don't keep the new owner's permissions. If the incident itself deleted the
   * old owner or created the new one, the alias stays where it is, and is reported as not reverted.
   */
  private void takeFromNewOwner(Owned old, Owned moved) {
    String owner = old.owner().id();
    if (draft.wasDeleted(owner) || draft.from.get(moved.owner().id()).isEmpty()) {
      draft.leave(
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
  private boolean hasDeletedSuccessor(Owned old) {
    return draft.to.get(old.owner().id()).stream()
        .flatMap(owner -> owner.aliases().stream())
        .anyMatch(alias ->
            alias.login().equals(old.alias().login())
                && !from.containsKey(alias.id())
                && !now.containsKey(alias.id()));
  }

  /**
   * Returns whether the user's selection includes the incident's change to an alias. An alias that
   * the incident moved is selected through either its old or its new owner.
   */
  private boolean isChosen(Owned old, @Nullable Owned after) {
    if (!draft.scope.overwrites()) {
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
            .filter(method -> states.to.mount(method.uuid()).isEmpty())
            .filter(method -> selection.wants(ItemRef.of(method.uuid(), method.path())))
            .isPresent();
    return (wants(old) || isImplied || (after != null && wants(after)))
        && refsOf(old).noneMatch(selection::excludes);
  }

  private boolean isRepairedByHand(Owned old) {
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
      Map<String, Owned> staying = stayingByLoginAndSlot();
      for (Owned old : List.copyOf(goingBack.values())) {
        Optional<Owned> blocker =
            rivalsOf(old, staying).filter(rival -> !givesWay(rival)).findFirst();
        if (blocker.isPresent()) {
          goingBack.remove(old.id());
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
  private void reportConflict(Owned old, Owned blocker) {
    draft.leave(
        old.owner().id(),
        MergeSkipReason.ALIAS_TAKEN,
        List.of(draft.currentPathOf(blocker.owner().id()), methodPathOf(blocker)));
  }

  private void apply() {
    Map<String, Owned> staying = stayingByLoginAndSlot();
    for (Owned old : goingBack.values()) {
      for (Owned rival : rivalsOf(old, staying).toList()) {
        if (isOnlyFromLogin(rival.owner())) {
          draft.remove(rival.owner().id(), old.owner().id());
        } else {
          removed.add(rival.id());
        }
      }
    }
    for (Owned current : now.values()) {
      if (removed.contains(current.id()) || goingBack.containsKey(current.id())) {
        draft.change(current.owner().id(), owner -> owner.withoutAlias(current.id()));
      }
      Owned old = goingBack.get(current.id());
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
    goingBack
        .values()
        .forEach(old -> draft.change(old.owner().id(), owner -> owner.withAlias(old.alias())));
  }

  private Map<String, Owned> stayingByLoginAndSlot() {
    Map<String, Owned> staying = new HashMap<>();
    for (Owned current : now.values()) {
      if (!removed.contains(current.id())
          && !goingBack.containsKey(current.id())
          && !draft.isRemoved(current.owner().id())) {
        staying.put(current.login(), current);
        staying.put(current.slot(), current);
      }
    }
    return staying;
  }

  private static Stream<Owned> rivalsOf(Owned old, Map<String, Owned> staying) {
    return Stream.of(old.login(), old.slot()).map(staying::get).filter(Objects::nonNull).distinct();
  }

  /**
   * Returns whether a conflicting alias may be removed, which requires that a login or the incident
   * created it, and that it wasn't edited since. If a login created its entity and somebody has
   * disabled that entity, the alias stays, because removing it would let the user log in again.
   */
  private boolean givesWay(Owned rival) {
    String owner = rival.owner().id();
    if (selection.excludes(draft.refOf(owner))) {
      return false;
    }
    if (isOnlyFromLogin(rival.owner())) {
      return true;
    }
    boolean hasNewOwner = draft.from.get(owner).isEmpty();
    return draft.scope.overwrites()
        && !from.containsKey(rival.id())
        && rival.isSame(to.get(rival.id()))
        && !(hasNewOwner
            && (Identity.isGenerated(rival.owner().name())
                || IdentityMerge.isEditedLater(draft, owner)));
  }

  private boolean isOnlyFromLogin(Identity entity) {
    return entity.isFromLogin()
        && draft.from.get(entity.id()).isEmpty()
        && !entity.isDisabled()
        && entity.mfaMethods().isEmpty()
        && entity.aliases().size() == 1
        && draft.now.groupsNaming(entity).isEmpty();
  }

  private void leaveOut(Owned owned) {
    draft.leave(owned.owner().id(), MergeSkipReason.LINK_LEFT_OUT, List.of(methodPathOf(owned)));
  }

  private String methodPathOf(Owned owned) {
    return methodOf(owned).map(found -> found.path().text()).orElse(owned.alias().accessor());
  }

  private boolean isMethodExcluded(Owned owned) {
    return methodOf(owned)
        .filter(method -> selection.excludes(ItemRef.of(method.uuid(), method.path())))
        .isPresent();
  }

  private boolean hasMethodAfterwards(Owned owned) {
    return methodOf(owned)
        .map(MountState::uuid)
        .filter(uuid -> returning.contains(uuid) || states.now.mount(uuid).isPresent())
        .isPresent();
  }

  private Optional<MountState> methodOf(Owned owned) {
    return Optional.ofNullable(methods.get(owned.alias().accessor()));
  }

  private boolean wants(Owned owned) {
    return refsOf(owned).anyMatch(selection::wants) && refsOf(owned).noneMatch(selection::excludes);
  }

  /**
   * Returns the items through which the user can select an alias: its entity or group and, if its
   * auth method is local, the alias itself. The {@code diff} command lists a local alias as an item
   * of its own.
   */
  private Stream<ItemRef> refsOf(Owned owned) {
    ItemRef owner = draft.refOf(owned.owner().id());
    return owned.alias().isLocal()
        ? Stream.of(owner, ItemRef.of(owned.id(), draft.pathOf(owned.alias().path())))
        : Stream.of(owner);
  }

  private static Map<String, Owned> aliasesIn(IdentityStore store) {
    Map<String, Owned> aliases = new LinkedHashMap<>();
    for (Identity owner : store.all()) {
      owner.aliases().forEach(alias -> aliases.put(alias.id(), new Owned(owner, alias)));
    }
    return aliases;
  }
}
