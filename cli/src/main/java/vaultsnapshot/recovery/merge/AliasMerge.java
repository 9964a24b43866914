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
 *
 * <p>{@code old} is an alias before the incident, {@code after} right after it, and {@code now} its
 * current state. The merge decides on all aliases before it changes the draft.
 *
 * <p>With {@link IdentityMergeOptions#overwritesExisting}, added and edited aliases are reverted
 * too. By default, {@code recover} only recovers those deleted since the snapshot. If a login has
 * meanwhile made Vault create a new entity for such an alias, that entity may be removed.
 */
final class AliasMerge {
  private final IdentityDraft draft;
  private final UndoSelection selection;
  private final MergeInputs inputs;
  private final Set<String> recoveredMountUuids;

  private final Map<String, OwnedAlias> oldById;
  private final Map<String, OwnedAlias> afterById;
  private final Map<String, OwnedAlias> nowById;

  /** Each is taken from the first state that has it: before the incident, after it, or now. */
  private final Map<String, MountState> authMethodsByAccessor = new HashMap<>();

  /** The IDs of the aliases that the incident added and that the merge removes. */
  private final Set<String> idsToRemove = new HashSet<>();

  /** The aliases that the merge writes back, as they were before the incident, by ID. */
  private final Map<String, OwnedAlias> aliasesToRevert = new LinkedHashMap<>();

  private record OwnedAlias(Identity owner, Alias alias) {
    String id() {
      return alias.id();
    }

    String loginKey() {
      return owner.aliasKey(alias);
    }

    /** Equal keys conflict: an entity can have one alias per auth method, a group one in total. */
    String ownerKey() {
      return owner.id() + (owner.isEntity() ? alias.mountAccessor() : "");
    }

    boolean isSame(@Nullable OwnedAlias other) {
      return other != null
          && owner.id().equals(other.owner.id())
          && alias.accessorAndName().equals(other.alias.accessorAndName())
          && alias.customMetadata().equals(other.alias.customMetadata());
    }
  }

  private record RemainingAliases(
      Map<String, OwnedAlias> byLogin, Map<String, OwnedAlias> byOwner) {
    List<OwnedAlias> conflictsWith(OwnedAlias alias) {
      return Stream.of(byLogin.get(alias.loginKey()), byOwner.get(alias.ownerKey()))
          .filter(Objects::nonNull)
          .distinct()
          .toList();
    }
  }

  /** {@code recoveredMountUuids} are the deleted auth methods that this run recovers. */
  AliasMerge(
      IdentityDraft draft,
      UndoSelection selection,
      MergeInputs inputs,
      Set<String> recoveredMountUuids) {
    this.draft = draft;
    this.selection = selection;
    this.inputs = inputs;
    this.recoveredMountUuids = recoveredMountUuids;
    this.oldById = aliasesIn(draft.before);
    this.afterById = aliasesIn(draft.after);
    this.nowById = aliasesIn(draft.now);
    for (ClusterState state : List.of(inputs.before, inputs.after, inputs.now)) {
      state
          .activeMounts()
          .forEach(method -> authMethodsByAccessor.putIfAbsent(method.mount().accessor(), method));
    }
  }

  void run() {
    decide();
    dropConflictingReverts();

    removeConflicting();
    detachFromCurrentOwners();
    for (OwnedAlias old : aliasesToRevert.values()) {
      draft.updateIfPresent(old.owner().id(), owner -> owner.withAlias(old.alias()));
    }
  }

  private void decide() {
    for (OwnedAlias after : afterById.values()) {
      if (draft.options.overwritesExisting() && !oldById.containsKey(after.id())) {
        decideOnAddition(after);
      }
    }
    for (OwnedAlias old : oldById.values()) {
      if (needsRevert(old)) {
        decideOnChange(old);
      }
    }
  }

  private void decideOnAddition(OwnedAlias added) {
    OwnedAlias now = nowById.get(added.id());
    if (now == null
        || draft.before.get(added.owner().id()).isEmpty()
        || !isSelected(added)
        || replacesUnusableAlias(added)) {
      return;
    }
    if (isAuthMethodExcluded(added)) {
      reportAuthMethodLeftOut(added);
    } else if (added.isSame(now)) {
      idsToRemove.add(added.id());
    } else {
      draft.addSkipNote(added.owner().id(), MergeSkipReason.EDITED_LATER, List.of("aliases"));
    }
  }

  /** An added alias stays if its owner's old one of that name has no auth method to log in with. */
  private boolean replacesUnusableAlias(OwnedAlias added) {
    Identity owner = draft.before.get(added.owner().id()).orElseThrow();
    return owner.aliases().stream()
        .filter(old -> old.name().equals(added.alias().name()))
        .anyMatch(old -> !willHaveAuthMethod(new OwnedAlias(owner, old)));
  }

  private boolean needsRevert(OwnedAlias old) {
    OwnedAlias after = afterById.get(old.id());
    if (old.isSame(after) || old.isSame(nowById.get(old.id())) || !isChangeSelected(old, after)) {
      return false;
    }
    return stillHasIncidentsEdit(old) || !hasOwnerGainedEqualAlias(old);
  }

  private boolean stillHasIncidentsEdit(OwnedAlias old) {
    OwnedAlias after = afterById.get(old.id());
    return after != null && after.isSame(nowById.get(old.id()));
  }

  /**
   * Decides on an alias that the incident deleted, edited, or moved to another owner. It can't
   * exist without its owner and its auth method, so those are checked before any later edit.
   */
  private void decideOnChange(OwnedAlias old) {
    String ownerId = old.owner().id();
    OwnedAlias now = nowById.get(old.id());
    if (draft.merged(ownerId).isEmpty()) {
      removeFromNewOwnerOrReport(old);
    } else if (isAuthMethodExcluded(old) || !willHaveAuthMethod(old)) {
      reportAuthMethodLeftOut(old);
    } else if (wasChangedAfterIncident(old)) {
      draft.addSkipNote(ownerId, MergeSkipReason.EDITED_LATER, List.of("aliases"));
    } else if (now == null) {
      aliasesToRevert.put(old.id(), old);
    } else {
      revertExistingOrReport(old, now);
    }
  }

  private boolean wasChangedAfterIncident(OwnedAlias old) {
    if (afterById.containsKey(old.id())) {
      return !stillHasIncidentsEdit(old);
    }
    return nowById.containsKey(old.id()) || wasRecreatedThenDeleted(old);
  }

  private void revertExistingOrReport(OwnedAlias old, OwnedAlias now) {
    String currentOwner = now.owner().id();
    if (!draft.options.overwritesExisting()) {
      reportConflict(old, now);
    } else if (selection.mustNotWrite(draft.itemRefOf(currentOwner))) {
      draft.addSkipNote(
          old.owner().id(),
          MergeSkipReason.LINK_LEFT_OUT,
          List.of(draft.currentPathOf(currentOwner)));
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
  private void removeFromNewOwnerOrReport(OwnedAlias old) {
    OwnedAlias moved = afterById.get(old.id());
    if (moved == null || !stillHasIncidentsEdit(old) || !isSelected(moved)) {
      return; // The alias is gone with its owner, was edited later, or isn't selected.
    }

    String owner = old.owner().id();
    if (draft.wasDeletedByIncident(owner) || draft.before.get(moved.owner().id()).isEmpty()) {
      draft.addSkipNote(
          moved.owner().id(),
          MergeSkipReason.LINK_LEFT_OUT,
          List.of(draft.itemRefOf(owner).path().text()));
    } else {
      idsToRemove.add(moved.id());
    }
  }

  private boolean wasRecreatedThenDeleted(OwnedAlias old) {
    return draft.after.get(old.owner().id()).stream()
        .flatMap(owner -> owner.aliases().stream())
        .anyMatch(alias ->
            alias.accessorAndName().equals(old.alias().accessorAndName())
                && !oldById.containsKey(alias.id())
                && !nowById.containsKey(alias.id()));
  }

  /** An alias that the incident moved is selected through either its old or its new owner. */
  private boolean isChangeSelected(OwnedAlias old, @Nullable OwnedAlias after) {
    if (!draft.options.overwritesExisting()) {
      return isSelected(old) && isDeletionToRecover(old);
    }
    boolean isSelected =
        isSelected(old)
            || belongsToSelectedDeletedMethod(old)
            || (after != null && isSelected(after));
    return isSelected && refsOf(old).noneMatch(selection::mustNotWrite);
  }

  /**
   * An alias is recovered with its deleted owner, for that owner's unfinished copy, or on its own
   * if its auth method is local.
   */
  private boolean isDeletionToRecover(OwnedAlias old) {
    String owner = old.owner().id();
    if (draft.wasDeletedByIncident(owner)) {
      return draft.merged(owner).isPresent();
    }
    if (draft.isIdOfRecreated(owner) && draft.options.finishesCopies()) {
      return willHaveAuthMethod(old)
          && !draft.now.get(owner).orElseThrow().aliasKeys().contains(old.loginKey());
    }
    boolean wasDeleted = !afterById.containsKey(old.id());
    return old.alias().isLocal() && wasDeleted && selection.selects(refOfLocalAlias(old));
  }

  private boolean belongsToSelectedDeletedMethod(OwnedAlias old) {
    return authMethodOf(old)
        .filter(method -> inputs.after.activeMount(method.uuid()).isEmpty())
        .filter(method -> selection.selects(ItemRef.of(method.uuid(), method.path())))
        .isPresent();
  }

  private boolean hasOwnerGainedEqualAlias(OwnedAlias old) {
    return draft.now.get(old.owner().id()).stream()
        .flatMap(owner -> owner.aliases().stream())
        .anyMatch(
            alias -> !afterById.containsKey(alias.id()) && old.isSame(nowById.get(alias.id())));
  }

  /**
   * Gives up reverting each alias that would conflict with an alias that stays. This repeats until
   * nothing changes, because an alias that isn't reverted can block another one.
   */
  private void dropConflictingReverts() {
    for (boolean hasChanged = true; hasChanged; ) {
      hasChanged = false;
      RemainingAliases remaining = findRemainingAliases();
      for (OwnedAlias old : List.copyOf(aliasesToRevert.values())) {
        Optional<OwnedAlias> conflict =
            remaining.conflictsWith(old).stream()
                .filter(conflicting -> !mayBeRemoved(conflicting))
                .findFirst();
        if (conflict.isPresent()) {
          aliasesToRevert.remove(old.id());
          reportConflict(old, conflict.get());
          hasChanged = true;
        }
      }
    }
  }

  /** Leaves out the alias's name, which can be a secret AppRole role ID. */
  private void reportConflict(OwnedAlias old, OwnedAlias conflict) {
    draft.addSkipNote(
        old.owner().id(),
        MergeSkipReason.ALIAS_TAKEN,
        List.of(draft.currentPathOf(conflict.owner().id()), authMethodPathOf(conflict)));
  }

  /** {@link #dropConflictingReverts} has left only conflicts with aliases that may be removed. */
  private void removeConflicting() {
    RemainingAliases remaining = findRemainingAliases();
    for (OwnedAlias old : aliasesToRevert.values()) {
      for (OwnedAlias conflicting : remaining.conflictsWith(old)) {
        if (isUntouchedLoginEntity(conflicting.owner())) {
          draft.removeInFavorOf(conflicting.owner().id(), old.owner().id());
        } else {
          idsToRemove.add(conflicting.id());
        }
      }
    }
  }

  private void detachFromCurrentOwners() {
    for (OwnedAlias now : nowById.values()) {
      if (isRemovedOrReverted(now)) {
        draft.updateIfPresent(now.owner().id(), owner -> owner.withoutAlias(now.id()));
      }
      OwnedAlias old = aliasesToRevert.get(now.id());
      if (old != null) {
        // The alias returns to its original entity. The server would treat that as part of the
        // current owner, as long as it is on the owner's list of merged entities.
        List<String> mergedIds = new ArrayList<>(now.owner().mergedEntityIds());
        if (mergedIds.remove(old.owner().id())) {
          draft.updateIfPresent(now.owner().id(), owner -> owner.withMergedEntityIds(mergedIds));
        }
      }
    }
  }

  private boolean isRemovedOrReverted(OwnedAlias now) {
    return idsToRemove.contains(now.id()) || aliasesToRevert.containsKey(now.id());
  }

  private RemainingAliases findRemainingAliases() {
    Map<String, OwnedAlias> byLogin = new HashMap<>();
    Map<String, OwnedAlias> byOwner = new HashMap<>();
    for (OwnedAlias now : nowById.values()) {
      if (!isRemovedOrReverted(now) && !draft.willBeRemoved(now.owner().id())) {
        byLogin.put(now.loginKey(), now);
        byOwner.put(now.ownerKey(), now);
      }
    }
    return new RemainingAliases(byLogin, byOwner);
  }

  /**
   * Returns whether a conflicting alias may be removed: either with its entity, if a login created
   * that and nobody has touched it, or alone, if the incident added it and nobody has edited it.
   */
  private boolean mayBeRemoved(OwnedAlias conflicting) {
    String owner = conflicting.owner().id();
    if (selection.mustNotWrite(draft.itemRefOf(owner))) {
      return false;
    }
    if (isUntouchedLoginEntity(conflicting.owner())) {
      return true;
    }
    boolean isUneditedAddition =
        !oldById.containsKey(conflicting.id())
            && conflicting.isSame(afterById.get(conflicting.id()));
    if (!draft.options.overwritesExisting() || !isUneditedAddition) {
      return false;
    }
    if (draft.before.get(owner).isPresent()) {
      return true;
    }
    // The owner is new. If a login created it, somebody has changed it since, and may have
    // disabled it. Removing the alias would then let the user log in again.
    return !Identity.isGeneratedName(conflicting.owner().name())
        && !IdentityMerge.isEditedLater(draft, owner);
  }

  private boolean isUntouchedLoginEntity(Identity entity) {
    return entity.isAutoCreatedByLogin()
        && draft.before.get(entity.id()).isEmpty()
        && !entity.isDisabled()
        && entity.mfaMethodIds().isEmpty()
        && entity.aliases().size() == 1
        && draft.now.groupsWithMemberOrParent(entity).isEmpty();
  }

  private void reportAuthMethodLeftOut(OwnedAlias owned) {
    draft.addSkipNote(
        owned.owner().id(), MergeSkipReason.LINK_LEFT_OUT, List.of(authMethodPathOf(owned)));
  }

  private String authMethodPathOf(OwnedAlias owned) {
    return authMethodOf(owned)
        .map(found -> found.path().text())
        .orElse(owned.alias().mountAccessor());
  }

  private boolean isAuthMethodExcluded(OwnedAlias owned) {
    return authMethodOf(owned)
        .filter(method -> selection.mustNotWrite(ItemRef.of(method.uuid(), method.path())))
        .isPresent();
  }

  private boolean willHaveAuthMethod(OwnedAlias owned) {
    return authMethodOf(owned)
        .map(MountState::uuid)
        .filter(
            uuid -> recoveredMountUuids.contains(uuid) || inputs.now.activeMount(uuid).isPresent())
        .isPresent();
  }

  private Optional<MountState> authMethodOf(OwnedAlias owned) {
    return Optional.ofNullable(authMethodsByAccessor.get(owned.alias().mountAccessor()));
  }

  private boolean isSelected(OwnedAlias owned) {
    return refsOf(owned).anyMatch(selection::selects)
        && refsOf(owned).noneMatch(selection::mustNotWrite);
  }

  /** An alias is selected through its owner. {@code diff} lists a local alias as an item too. */
  private Stream<ItemRef> refsOf(OwnedAlias owned) {
    ItemRef owner = draft.itemRefOf(owned.owner().id());
    return owned.alias().isLocal() ? Stream.of(owner, refOfLocalAlias(owned)) : Stream.of(owner);
  }

  private ItemRef refOfLocalAlias(OwnedAlias owned) {
    return ItemRef.of(owned.id(), draft.resolveInMount(owned.alias().path()));
  }

  private static Map<String, OwnedAlias> aliasesIn(IdentityStore store) {
    Map<String, OwnedAlias> aliases = new LinkedHashMap<>();
    for (Identity owner : store.all()) {
      owner.aliases().forEach(alias -> aliases.put(alias.id(), new OwnedAlias(owner, alias)));
    }
    return aliases;
  }
}
