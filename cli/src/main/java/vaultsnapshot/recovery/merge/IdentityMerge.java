package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Merges the entities and groups of a namespace. They are matched by ID, so a different entity or
 * group with the same name, a <i>successor</i>, inherits nothing from the original. The exception
 * is an exact {@link RecreatedIdentities copy}, which counts as the original, <i>recreated</i>.
 *
 * <p>This class decides which entities and groups exist, and their names, policies and metadata. It
 * then runs {@link MembershipMerge} and {@link AliasMerge} for their memberships and aliases.
 */
public final class IdentityMerge {
  private static final FieldRules FIELD_RULES =
      FieldRules.forApiJson().markVisibleAndUnordered("policies");

  /** If an entity's name can't be reverted, its disabled flag isn't reverted either. */
  private static final List<String> NAME_AND_DISABLED_FIELDS = List.of("name", "disabled");

  private final IdentityDraft draft;
  private final UndoSelection selection;
  private final UndoMode mode;

  private IdentityMerge(IdentityDraft draft, UndoSelection selection, UndoMode mode) {
    this.draft = draft;
    this.selection = selection;
    this.mode = mode;
  }

  public static MergedIdentities merge(
      MergeInputs inputs, MountState mount, UndoSelection selection, IdentityMergeOptions options) {
    return merge(inputs, mount, selection, options, Set.of(), DenyPolicies.NONE);
  }

  /**
   * Merges the entities and groups, and repeats that until it finds no more exact copies.
   *
   * @param recoveredMountUuids the UUIDs of the deleted auth methods that this run recovers
   * @param denyPolicies an added member stays in a group that gives it one of these
   */
  static MergedIdentities merge(
      MergeInputs inputs,
      MountState mount,
      UndoSelection selection,
      IdentityMergeOptions options,
      Set<String> recoveredMountUuids,
      DenyPolicies denyPolicies) {
    IdentityDraft initialDraft = new IdentityDraft(inputs, mount, options, Map.of());
    Map<String, String> recreatedIds =
        findRecreatedIds(
            inputs, initialDraft, initialDraft.now, selection, options.finishesCopies());
    while (true) {
      IdentityDraft draft = new IdentityDraft(inputs, mount, options, Map.copyOf(recreatedIds));
      Predicate<PolicyName> hasDenyRule = policy -> denyPolicies.contains(mount.mount(), policy);
      // Memberships and aliases come second, because they depend on which identities will exist.
      if (inputs.now.hasNamespaceOf(mount)) {
        new IdentityMerge(draft, selection, inputs.mode).run();
        new MembershipMerge(draft, selection, inputs.mode, hasDenyRule).run();
        new AliasMerge(draft, selection, inputs, recoveredMountUuids).run();
      } else {
        reportDeletedNamespace(draft, selection);
      }
      MergedIdentities merged = draft.result();

      // The merge's own changes can turn an entity or group into an exact copy of a deleted one
      // with the same name. Merge again in that case, or the copy would get the original's
      // memberships only in the next run.
      int previousCount = recreatedIds.size();
      findRecreatedIds(
              inputs,
              initialDraft,
              merged.identitiesAfterMerge(),
              selection,
              /* includesUnfinished= */ false)
          .forEach(recreatedIds::putIfAbsent);
      if (recreatedIds.size() == previousCount) {
        return merged;
      }
    }
  }

  private static void reportDeletedNamespace(IdentityDraft draft, UndoSelection selection) {
    for (Identity old : draft.before.all()) {
      if (selection.selects(draft.itemRefOf(old.id()))) {
        draft.addSkipNote(old.id(), MergeSkipReason.NAMESPACE_DELETED, List.of());
      }
    }
  }

  /**
   * Maps the IDs of deleted entities and groups to the IDs of exact copies that the merge accepts
   * in their place. No copy is accepted for an original that the user has excluded, or that will be
   * recovered with its own ID. An unfinished copy is accepted only if the merge finishes it.
   */
  private static Map<String, String> findRecreatedIds(
      MergeInputs inputs,
      IdentityDraft initialDraft,
      IdentityStore current,
      UndoSelection selection,
      boolean includesUnfinished) {
    IdentityMergeOptions options = initialDraft.options;
    Set<String> existingAccessors =
        inputs.now.activeMounts().stream()
            .map(method -> method.mount().accessor())
            .collect(Collectors.toSet());
    Predicate<Alias> hasAuthMethod = alias -> existingAccessors.contains(alias.mountAccessor());
    Map<String, String> recreatedIds =
        new HashMap<>(
            RecreatedIdentities.findRecreatedIds(
                initialDraft.before, current, options, hasAuthMethod, includesUnfinished));
    recreatedIds
        .entrySet()
        .removeIf(ids -> isCopyRejected(ids.getKey(), ids.getValue(), initialDraft, selection));
    if (includesUnfinished) {
      recreatedIds
          .entrySet()
          .removeIf(ids ->
              !selection.selects(initialDraft.itemRefOf(ids.getKey()))
                  && RecreatedIdentities.lacksAliases(
                      initialDraft.before.get(ids.getKey()).orElseThrow(),
                      current.get(ids.getValue()).orElseThrow(),
                      hasAuthMethod));
    }
    return recreatedIds;
  }

  private static boolean isCopyRejected(
      String originalId, String recreatedId, IdentityDraft draft, UndoSelection selection) {
    ItemRef original = draft.itemRefOf(originalId);
    if (selection.mustNotWrite(original)) {
      return true;
    }
    if (draft.wasDeletedByIncident(originalId)) {
      return draft.options.replacesSameNamed() && selection.selects(original);
    }
    // If both existed right after the incident, they are distinct identities.
    return draft.after.get(recreatedId).isPresent();
  }

  private void run() {
    for (Identity old : draft.before.all()) {
      if (!selection.selects(draft.itemRefOf(old.id()))) {
        continue;
      }
      Optional<Identity> after = draft.after.get(old.id());
      if (after.isPresent() && draft.options.overwritesExisting()) {
        revertEdit(old, after.get());
      } else if (after.isEmpty() && draft.now.get(old.id()).isEmpty()) {
        revertDeletion(old);
      }
    }
    keepNamesUnique();
  }

  private void revertEdit(Identity old, Identity after) {
    Optional<Identity> now = draft.now.get(old.id());
    boolean wereSettingsEdited =
        !FIELD_RULES.differingFields(old.settings(), after.settings()).isEmpty();
    if (now.isEmpty()) {
      if (wereSettingsEdited || !survivingMemberships(old).equals(survivingMemberships(after))) {
        draft.addSkipNote(old.id(), MergeSkipReason.DELETED_LATER, List.of());
      }
      return;
    }
    if (wereSettingsEdited) {
      FieldMerge.Result result =
          FieldMerge.mergeIdentity(
              FIELD_RULES, old.settings(), after.settings(), now.get().settings());
      if (result.needsWrite()) {
        draft.put(now.get().withSettings(result.fields(), /* source= */ old));
      }
      if (!result.conflicts().isEmpty()) {
        draft.addSkipNote(old.id(), MergeSkipReason.EDITED_LATER, result.conflicts());
      }
    }
    boolean areMfaSecretsStillLost =
        old.hasMfaSecretsNotIn(after) && old.hasMfaSecretsNotIn(now.get());
    if (areMfaSecretsStillLost) {
      boolean haveChangedLater =
          after.hasMfaSecretsNotIn(now.get()) || now.get().hasMfaSecretsNotIn(after);
      mergeMfaSecrets(old, haveChangedLater);
    }
  }

  /** Leaves out what the incident deleted, because deleting a member or parent isn't an edit. */
  private Set<Membership> survivingMemberships(Identity group) {
    return Membership.allStoredIn(group)
        .filter(membership -> draft.after.get(membership.referencedId()).isPresent())
        .collect(Collectors.toSet());
  }

  private void mergeMfaSecrets(Identity old, boolean haveSecretsChangedLater) {
    if (!mode.allowsOldCredentials(haveSecretsChangedLater)
        || !selection.wantsOldCredentials(draft.itemRefOf(old.id()))) {
      draft.addSkipNote(old.id(), MergeSkipReason.KEPT_CREDENTIALS, List.of("MFA secret"));
      return;
    }
    draft.markMfaReverted(old.id());
    draft.updateIfPresent(
        old.id(),
        current -> {
          Map<String, Identity> ownersByMethod = new TreeMap<>();
          current.mfaMethodIds().forEach(method -> ownersByMethod.put(method, current));
          old.mfaMethodIds().forEach(method -> ownersByMethod.put(method, old));
          return current.withMfaSecretsFrom(ownersByMethod);
        });
  }

  private void revertDeletion(Identity old) {
    Optional<Identity> successorAfter =
        draft.after.findWithSameName(old).filter(this::wasAbsentBefore);
    Optional<Identity> successorNow = draft.now.findWithSameName(old).filter(this::wasAbsentBefore);
    Optional<MergeSkipReason> conflict = findConflictReason(successorAfter, successorNow);
    if (conflict.isPresent()) {
      draft.addSkipNote(old.id(), conflict.get(), List.of());
      return;
    }
    if (successorNow.isPresent()
        && selection.mustNotWrite(draft.itemRefOf(successorNow.get().id()))) {
      return; // The successor is excluded, or the plan can't remove it.
    }
    successorNow.ifPresent(other -> draft.removeInFavorOf(other.id(), old.id()));
    draft.put(old.withoutAliasesAndMemberships());
    draft.markMfaReverted(old.id()); // A deleted entity has no current MFA secrets to keep.
  }

  /** Only an unedited successor from the incident is replaced. Deleting it later is a conflict. */
  private Optional<MergeSkipReason> findConflictReason(
      Optional<Identity> successorAfter, Optional<Identity> successorNow) {
    if (successorNow.isEmpty()) {
      return successorAfter
          .filter(successor -> draft.now.get(successor.id()).isEmpty())
          .map(_ -> MergeSkipReason.DELETED_LATER);
    }
    if (!draft.options.replacesSameNamed()
        || !successorAfter.map(Identity::id).equals(successorNow.map(Identity::id))) {
      return Optional.of(MergeSkipReason.CREATED_AGAIN);
    }
    return successorNow
        .filter(other -> isEditedLater(draft, other.id()))
        .map(_ -> MergeSkipReason.SUCCESSOR_EDITED);
  }

  private boolean wasAbsentBefore(Identity identity) {
    return draft.before.get(identity.id()).isEmpty();
  }

  static boolean isEditedLater(IdentityDraft draft, String id) {
    Identity after = draft.after.get(id).orElseThrow();
    Identity now = draft.now.get(id).orElseThrow();
    // Deleting a member or parent isn't an edit of this entity or group.
    Set<String> survivingRelatedIds = new HashSet<>(relatedIds(draft.after, after));
    survivingRelatedIds.removeIf(other -> draft.now.get(other).isEmpty());
    // Going back to the state after the incident would lose an MFA secret that was generated since.
    boolean hasNewMfaSecret = now.hasMfaSecretsNotIn(after);
    ItemComparison comparison = withoutMemberships(after).changesNeededIn(withoutMemberships(now));
    return !comparison.nonCredentialChanges().isEmpty()
        || hasNewMfaSecret
        || !survivingRelatedIds.equals(relatedIds(draft.now, now));
  }

  private static Identity withoutMemberships(Identity identity) {
    return identity.withMemberIds(List.of()).withParentIds(List.of());
  }

  private static Set<String> relatedIds(IdentityStore store, Identity identity) {
    return store.directlyRelatedTo(identity).stream().map(Identity::id).collect(Collectors.toSet());
  }

  /**
   * Gives up reverting a name that another entity or group still has. This repeats until no names
   * collide, because one that keeps its current name can block another's old name.
   */
  private void keepNamesUnique() {
    for (boolean hasChanged = true; hasChanged; ) {
      hasChanged = false;
      Map<String, List<Identity>> byName =
          draft.allMerged().stream().collect(Collectors.groupingBy(Identity::lowercasePath));
      for (List<Identity> sameNamed : byName.values()) {
        Optional<Identity> nameHolder =
            sameNamed.stream().filter(this::isNameUnchanged).findFirst();
        for (Identity other : sameNamed) {
          if (nameHolder.isPresent() && !isNameUnchanged(other)) {
            keepCurrentName(other, nameHolder.get());
            hasChanged = true;
          }
        }
      }
    }
  }

  private boolean isNameUnchanged(Identity identity) {
    Optional<String> currentName = draft.now.get(identity.id()).map(Identity::lowercasePath);
    return currentName.equals(Optional.of(identity.lowercasePath()));
  }

  private void keepCurrentName(Identity merged, Identity nameHolder) {
    Optional<Identity> now = draft.now.get(merged.id());
    if (now.isEmpty()) {
      draft.cancelRecovery(merged.id());
    } else {
      JsonObject settings = merged.settings();
      FieldRules.copyFields(NAME_AND_DISABLED_FIELDS, now.get().settings(), settings);
      draft.put(merged.withSettings(settings, /* source= */ now.get()));
    }
    draft.addSkipNote(
        merged.id(), MergeSkipReason.NAME_TAKEN, List.of(draft.currentPathOf(nameHolder.id())));
  }
}
