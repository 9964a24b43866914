package vaultsnapshot.recovery.write;

import com.google.gson.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.merge.MergeInputs;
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
 * Describes the writes to entities and groups for a plan: the fields that change, and the side
 * effects (<i>remarks</i>). The state passed along with either applies only in place of SAME.
 */
public final class IdentityComparer {
  private final MergeInputs inputs;
  private final StorageKeyParser oldKeyParser;
  private final StorageKeyParser currentKeyParser;

  /** The parsers map an alias to its auth method. Without a fresh snapshot, pass the old twice. */
  public IdentityComparer(
      MergeInputs inputs, StorageKeyParser oldKeyParser, StorageKeyParser currentKeyParser) {
    this.inputs = inputs;
    this.oldKeyParser = oldKeyParser;
    this.currentKeyParser = currentKeyParser;
  }

  /**
   * Describes the write itself. A caller whose write can need a pause adds {@link
   * #externalMemberNotes} and {@link #compareWithReplaced}.
   */
  public Difference describe(WantedWrite.EntityOrGroup write) {
    if (write.wanted().isEmpty()) {
      return describeRemoval(write, write.current().orElseThrow());
    }
    if (write.current().isEmpty()) {
      return describeRecreation(write, write.wanted().get());
    }
    return describeUpdate(write, write.current().get());
  }

  private Difference describeRemoval(WantedWrite.EntityOrGroup write, Identity removed) {
    return Difference.of(State.WOULD_OVERWRITE, List.of(removalNote(removed)))
        .plusRemarks(State.WOULD_OVERWRITE, lostPoliciesNotes(removed, write))
        .plusFlag(Difference.WriteFlag.DELETES_CURRENT)
        .plusLiveValuesHash(removed.id(), removed.settings());
  }

  private Difference describeRecreation(WantedWrite.EntityOrGroup write, Identity wanted) {
    List<Note> remarks =
        wanted.isDisabled() ? List.of(SideEffect.RECREATED_DISABLED.note()) : List.of();
    return Difference.MISSING
        .plusFieldDiffs(/* stateIfDifferent= */ State.MISSING, fieldDiffsOf(write))
        .plusRemarks(State.MISSING, remarks);
  }

  /** An edit always loses a value, because Vault keeps no history of identities. */
  private Difference describeUpdate(WantedWrite.EntityOrGroup write, Identity current) {
    List<FieldDiff> fields = fieldDiffsOf(write);
    // Record the current values of only the changed sensitive fields, so that a saved plan detects
    // later edits to them. Leave out the members: logins change the members of external groups at
    // any time, and the plan already shows every membership that is written.
    List<String> sensitiveNames =
        fields.stream().filter(FieldDiff.Sensitive.class::isInstance).map(FieldDiff::name).toList();
    JsonObject replacedValues = current.comparedFields();
    replacedValues.keySet().retainAll(sensitiveNames);
    return Difference.ofFields(State.WOULD_OVERWRITE, fields)
        .plusRemarks(
            /* stateIfDifferent= */ State.WOULD_OVERWRITE,
            write.revertsMfaSecrets() ? List.of(SideEffect.REVERTS_MFA_SECRETS.note()) : List.of())
        .plusLiveValuesHash(current.id(), replacedValues);
  }

  private List<FieldDiff> fieldDiffsOf(WantedWrite.EntityOrGroup write) {
    return fieldChangesOf(write).stream().map(FieldDiffs::fromChange).toList();
  }

  /** Lists the entities that join or leave an external group because a pause changes its alias. */
  public List<Note> externalMemberNotes(WantedWrite.EntityOrGroup write) {
    if (!changesAliasOfExternalGroup(write)) {
      return List.of();
    }
    IdentityStore identitiesNow = inputs.now.identitiesIn(write.mountState().storagePrefix());
    Set<String> currentMembers = write.current().map(identitiesNow::memberNames).orElse(Set.of());
    Identity wanted = identitiesNow.fillExternalMembers(write.wanted().orElseThrow());
    Set<String> futureMembers = identitiesNow.memberNames(wanted);
    IdentityStore identitiesBefore = inputs.before.identitiesIn(write.mountState().storagePrefix());
    Set<String> formerMembers = // Only those that are future members too.
        identitiesBefore
            .get(wanted.id())
            .map(old -> identitiesNow.commonMemberNames(wanted, old))
            .orElse(Set.of());

    List<String> joiningMembers = namesNotIn(futureMembers, currentMembers);
    List<String> returningMembers =
        joiningMembers.stream().filter(formerMembers::contains).toList();
    return Stream.of(
            SideEffect.GAINS_ALIAS_MEMBERS.noteIfAny(namesNotIn(joiningMembers, formerMembers)),
            SideEffect.REGAINS_ALIAS_MEMBERS.noteIfAny(returningMembers),
            SideEffect.LOSES_ALIAS_MEMBERS.noteIfAny(namesNotIn(currentMembers, futureMembers)))
        .flatMap(List::stream)
        .toList();
  }

  private static boolean changesAliasOfExternalGroup(WantedWrite.EntityOrGroup write) {
    Optional<Identity> group =
        write.wanted().filter(wanted -> wanted.kind() == Identity.Kind.EXTERNAL_GROUP);
    if (group.isEmpty()) {
      return false;
    }
    return write.current().isEmpty()
        || !write.current().get().aliasKeys().equals(group.get().aliasKeys());
  }

  private static List<String> namesNotIn(Collection<String> names, Set<String> others) {
    return names.stream().filter(name -> !others.contains(name)).toList();
  }

  public Optional<List<FieldDiff>> compareWithReplaced(
      WantedWrite.EntityOrGroup write, IdentityStore afterRun) {
    Optional<Identity> recreated = afterRun.get(write.item().id());
    if (write.current().isPresent() || recreated.isEmpty()) {
      return Optional.empty();
    }
    IdentityStore identitiesNow = inputs.now.identitiesIn(write.mountState().storagePrefix());
    return identitiesNow
        .findWithSameName(recreated.get())
        .filter(current -> afterRun.get(current.id()).isEmpty())
        .map(current ->
            new IdentityReplacement(identitiesNow, afterRun)
                .compare(current, recreated.get(), this::describeAlias));
  }

  private List<Note> lostPoliciesNotes(Identity removed, WantedWrite.EntityOrGroup write) {
    IdentityStore identitiesBefore = inputs.before.identitiesIn(write.mountState().storagePrefix());
    List<String> keptPolicies =
        identitiesBefore.findWithSameName(removed).map(Identity::policies).orElse(List.of());
    return SideEffect.LOSES_POLICIES.noteIfAny(
        removed.policies().stream()
            .filter(policy -> !keptPolicies.contains(policy))
            .sorted()
            .toList());
  }

  private static Note removalNote(Identity removed) {
    if (!removed.isEntity()) {
      return SideEffect.DELETES_GROUP.note();
    }
    return Identity.isGeneratedName(removed.name())
        ? SideEffect.DELETES_LOGIN_ENTITY.note(removed.name())
        : SideEffect.DELETES_ENTITY.note();
  }

  /** Returns the fields that a write changes, with IDs replaced by readable names. */
  public List<FieldChange> fieldChangesOf(WantedWrite.EntityOrGroup write) {
    if (write.wanted().isEmpty()) {
      return List.of();
    }
    Identity wanted = write.wanted().get();
    Identity current = write.current().orElseGet(() -> baselineForRecreation(wanted));
    return wanted.changesNeededIn(current).nonCredentialChanges().stream()
        .map(field ->
            field.withIdsReplacedByNames(
                field.name().equals("aliases") ? this::describeAlias : id -> nameOf(write, id)))
        .toList();
  }

  /** Diffing against this copy lists only the policies, memberships and aliases that it lacks. */
  private static Identity baselineForRecreation(Identity identity) {
    JsonObject settings = identity.settings(); // This is a new object.
    settings.remove("policies");
    return identity.withoutAliasesAndMemberships().withSettings(settings, /* source= */ identity);
  }

  private String describeAlias(String alias) {
    return oldKeyParser
        .describeAlias(alias)
        .orElseGet(() -> currentKeyParser.describeAliasOrAccessor(alias));
  }

  private String nameOf(WantedWrite.EntityOrGroup write, String id) {
    String prefix = write.mountState().storagePrefix();
    Optional<Identity> old = inputs.before.identitiesIn(prefix).get(id);
    return old.or(() -> inputs.now.identitiesIn(prefix).get(id)).map(Identity::name).orElse(id);
  }
}
