package vaultsnapshot.recovery.write;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;

/**
 * Describes the writes to entities and groups for the plans of {@code recover} and {@code undo}:
 * the fields that change, and the side effects.
 */
public final class IdentityDifferences {
  private final ThreeStates states;
  private final StorageKeyParser oldNames;
  private final StorageKeyParser currentNames;

  /**
   * Creates a describer for the writes that result from merging these states.
   *
   * @param currentNames the record names of a fresh snapshot of the cluster, or {@code oldNames} if
   *     the run took no such snapshot
   */
  public IdentityDifferences(
      ThreeStates states, StorageKeyParser oldNames, StorageKeyParser currentNames) {
    this.states = states;
    this.oldNames = oldNames;
    this.currentNames = currentNames;
  }

  /**
   * Describes the write to one entity or group for the plan. If it is recreated, the description
   * includes its policies, memberships and aliases.
   */
  public Difference of(WantedWrite.EntityOrGroup write) {
    if (write.wanted().isEmpty()) {
      Identity removed = write.current().orElseThrow();
      return Difference.of(State.LOSES_VALUE, List.of(removalOf(removed)))
          .withRemarks(State.LOSES_VALUE, lostPolicies(removed, write))
          .withMark(Difference.Mark.DELETES)
          .withLiveValuesHashed(removed.id(), removed.settings());
    }
    List<FieldDiff> fields = changesOf(write).stream().map(FieldDiffs::of).toList();
    if (write.current().isEmpty()) {
      return Difference.MISSING
          .withFields(State.MISSING, fields)
          .withRemarks(
              State.MISSING,
              write.wanted().get().isDisabled()
                  ? List.of(SideEffect.RECREATED_DISABLED.note())
                  : List.of());
    }
    // Record the current values of only the changed sensitive fields, so that a saved plan detects
    // later edits to them. Leave out the members: logins change the members of external groups at
    // any time, and the plan already shows every membership that is written.
    JsonObject replaced = write.current().get().fields();
    replaced
        .keySet()
        .retainAll(
            fields.stream()
                .filter(FieldDiff.Sensitive.class::isInstance)
                .map(FieldDiff::name)
                .toList());
    return Difference.ofFields(State.LOSES_VALUE, fields)
        .withRemarks(
            State.LOSES_VALUE,
            write.revertsMfaSecrets() ? List.of(SideEffect.REVERTS_MFA_SECRETS.note()) : List.of())
        .withLiveValuesHashed(write.current().get().id(), replaced);
  }

  /**
   * Returns notes that list the entities that join or leave an external group because a pause
   * changes the group's alias.
   */
  public List<Note> ofAliasMembers(WantedWrite.EntityOrGroup write) {
    if (write
        .wanted()
        .filter(group -> group.kind() == Identity.Kind.EXTERNAL_GROUP)
        .filter(group ->
            !write.current().map(Identity::loginKeys).equals(Optional.of(group.loginKeys())))
        .isEmpty()) {
      return List.of();
    }
    IdentityStore now = states.now.identitiesIn(write.mount().storagePrefix());
    Set<String> before = write.current().map(now::memberNames).orElse(Set.of());
    Identity wanted = now.withCurrentMembers(write.wanted().get());
    Set<String> after = now.memberNames(wanted);
    Set<String> recoveredMountUuids =
        states
            .before
            .identitiesIn(write.mount().storagePrefix())
            .get(wanted.id())
            .map(old -> now.commonMemberNames(wanted, old))
            .orElse(Set.of());
    List<String> gained = after.stream().filter(name -> !before.contains(name)).toList();
    return Stream.of(
            SideEffect.GAINS_ALIAS_MEMBERS.noteIfAny(
                gained.stream().filter(name -> !recoveredMountUuids.contains(name)).toList()),
            SideEffect.REGAINS_ALIAS_MEMBERS.noteIfAny(
                gained.stream().filter(recoveredMountUuids::contains).toList()),
            SideEffect.LOSES_ALIAS_MEMBERS.noteIfAny(
                before.stream().filter(name -> !after.contains(name)).toList()))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Compares a recreated entity or group with the one that it replaces, if there is one.
   *
   * @param afterwards the entities and groups after all of the run's writes
   */
  public Optional<List<FieldDiff>> ofReplacement(
      WantedWrite.EntityOrGroup write, IdentityStore afterwards) {
    Optional<Identity> original = afterwards.get(write.item().id());
    if (write.current().isPresent() || original.isEmpty()) {
      return Optional.empty();
    }
    IdentityStore now = states.now.identitiesIn(write.mount().storagePrefix());
    return now.namesakeOf(original.get())
        .filter(current -> afterwards.get(current.id()).isEmpty())
        .map(current ->
            new IdentityReplacement(now, afterwards)
                .compare(current, original.get(), this::describeAlias));
  }

  private List<Note> lostPolicies(Identity removed, WantedWrite.EntityOrGroup write) {
    List<String> kept =
        states
            .before
            .identitiesIn(write.mount().storagePrefix())
            .namesakeOf(removed)
            .map(Identity::policies)
            .orElse(List.of());
    return SideEffect.LOSES_POLICIES.noteIfAny(
        removed.policies().stream().filter(policy -> !kept.contains(policy)).sorted().toList());
  }

  private static Note removalOf(Identity removed) {
    if (!removed.isEntity()) {
      return SideEffect.DELETES_GROUP.note();
    }
    return Identity.hasGeneratedName(removed.name())
        ? SideEffect.DELETES_LOGIN_ENTITY.note(removed.name())
        : SideEffect.DELETES_ENTITY.note();
  }

  /** Returns the fields that a write changes, with IDs replaced by readable names. */
  public List<FieldChange> changesOf(WantedWrite.EntityOrGroup write) {
    if (write.wanted().isEmpty()) {
      return List.of();
    }
    Identity old = write.wanted().get();
    JsonObject settingsWithoutPolicies = old.settings();
    settingsWithoutPolicies.remove("policies");
    Identity now =
        write
            .current()
            .orElseGet(() -> old.withoutLinks().withSettings(settingsWithoutPolicies, old));
    return old.compareWithLater(now).nonCredentialChanges().stream()
        .map(field ->
            field.withIdsAsNames(
                field.name().equals("aliases") ? this::describeAlias : id -> nameOf(write, id)))
        .toList();
  }

  private String describeAlias(String alias) {
    return oldNames
        .describeAlias(alias)
        .orElseGet(() -> currentNames.describeAliasOrAccessor(alias));
  }

  private String nameOf(WantedWrite.EntityOrGroup write, String id) {
    String prefix = write.mount().storagePrefix();
    return states
        .before
        .identitiesIn(prefix)
        .get(id)
        .or(() -> states.now.identitiesIn(prefix).get(id))
        .map(Identity::name)
        .orElse(id);
  }
}
