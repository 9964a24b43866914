package vaultsnapshot.recovery.write;

import com.google.gson.JsonObject;
import java.util.Collection;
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
      return describeRemoval(write, write.current().orElseThrow());
    }
    if (write.current().isEmpty()) {
      return describeRecreation(write, write.wanted().get());
    }
    return describeUpdate(write, write.current().get());
  }

  private Difference describeRemoval(WantedWrite.EntityOrGroup write, Identity removed) {
    return Difference.of(State.LOSES_VALUE, List.of(removalOf(removed)))
        .withRemarks(State.LOSES_VALUE, lostPolicies(removed, write))
        .withMark(Difference.Mark.DELETES)
        .withLiveValuesHashed(removed.id(), removed.settings());
  }

  private Difference describeRecreation(WantedWrite.EntityOrGroup write, Identity wanted) {
    List<Note> remarks =
        wanted.isDisabled() ? List.of(SideEffect.RECREATED_DISABLED.note()) : List.of();
    return Difference.MISSING
        .withFields(State.MISSING, fieldDiffsOf(write))
        .withRemarks(State.MISSING, remarks);
  }

  /**
   * Describes an edit, which always loses a value, because Vault keeps no history of identities.
   */
  private Difference describeUpdate(WantedWrite.EntityOrGroup write, Identity current) {
    List<FieldDiff> fields = fieldDiffsOf(write);
    // Record the current values of only the changed sensitive fields, so that a saved plan detects
    // later edits to them. Leave out the members: logins change the members of external groups at
    // any time, and the plan already shows every membership that is written.
    JsonObject replaced = current.fields();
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
        .withLiveValuesHashed(current.id(), replaced);
  }

  private List<FieldDiff> fieldDiffsOf(WantedWrite.EntityOrGroup write) {
    return changesOf(write).stream().map(FieldDiffs::of).toList();
  }

  /**
   * Returns notes that list the entities that join or leave an external group because a pause
   * changes the group's alias.
   */
  public List<Note> ofAliasMembers(WantedWrite.EntityOrGroup write) {
    if (!changesAliasOfExternalGroup(write)) {
      return List.of();
    }
    IdentityStore now = states.now.identitiesIn(write.mount().storagePrefix());
    Set<String> currentMembers = write.current().map(now::memberNames).orElse(Set.of());
    Identity wanted = now.withCurrentMembers(write.wanted().orElseThrow());
    Set<String> futureMembers = now.memberNames(wanted);
    Set<String> membersBeforeIncident =
        states
            .before
            .identitiesIn(write.mount().storagePrefix())
            .get(wanted.id())
            .map(old -> now.commonMemberNames(wanted, old))
            .orElse(Set.of());

    List<String> joining = except(futureMembers, currentMembers);
    List<String> returning = joining.stream().filter(membersBeforeIncident::contains).toList();
    return Stream.of(
            SideEffect.GAINS_ALIAS_MEMBERS.noteIfAny(except(joining, membersBeforeIncident)),
            SideEffect.REGAINS_ALIAS_MEMBERS.noteIfAny(returning),
            SideEffect.LOSES_ALIAS_MEMBERS.noteIfAny(except(currentMembers, futureMembers)))
        .flatMap(List::stream)
        .toList();
  }

  /** Returns whether the write recreates an external group, or gives it another alias. */
  private static boolean changesAliasOfExternalGroup(WantedWrite.EntityOrGroup write) {
    Optional<Identity> group =
        write.wanted().filter(wanted -> wanted.kind() == Identity.Kind.EXTERNAL_GROUP);
    if (group.isEmpty()) {
      return false;
    }
    return write.current().isEmpty()
        || !write.current().get().loginKeys().equals(group.get().loginKeys());
  }

  private static List<String> except(Collection<String> names, Set<String> others) {
    return names.stream().filter(name -> !others.contains(name)).toList();
  }

  /**
   * Compares a recreated entity or group with the one that it replaces, if there is one.
   *
   * @param afterwards the entities and groups after all of the run's writes
   */
  public Optional<List<FieldDiff>> ofReplacement(
      WantedWrite.EntityOrGroup write, IdentityStore afterwards) {
    Optional<Identity> recreated = afterwards.get(write.item().id());
    if (write.current().isPresent() || recreated.isEmpty()) {
      return Optional.empty();
    }
    IdentityStore now = states.now.identitiesIn(write.mount().storagePrefix());
    return now.namesakeOf(recreated.get())
        .filter(current -> afterwards.get(current.id()).isEmpty())
        .map(current ->
            new IdentityReplacement(now, afterwards)
                .compare(current, recreated.get(), this::describeAlias));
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
    Identity wanted = write.wanted().get();
    Identity current = write.current().orElseGet(() -> withoutPoliciesAndLinks(wanted));
    return wanted.compareWithLater(current).nonCredentialChanges().stream()
        .map(field ->
            field.withIdsAsNames(
                field.name().equals("aliases") ? this::describeAlias : id -> nameOf(write, id)))
        .toList();
  }

  /**
   * Returns the stand-in with which a recreated entity or group is compared, so that the plan lists
   * its policies, memberships and aliases, but not its name or metadata.
   */
  private static Identity withoutPoliciesAndLinks(Identity identity) {
    JsonObject settings = identity.settings(); // This is a new object.
    settings.remove("policies");
    return identity.withoutLinks().withSettings(settings, identity);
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
