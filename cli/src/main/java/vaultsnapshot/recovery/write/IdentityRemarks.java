package vaultsnapshot.recovery.write;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.RecordNames;

/**
 * Describes the writes to entities and groups for the plans of {@code recover} and {@code undo}:
 * the fields that change, and the side effects.
 */
public final class IdentityRemarks {
  private final ThreeStates states;
  private final RecordNames oldNames;
  private final RecordNames currentNames;

  /**
   * Creates a describer for the writes that result from merging these states.
   *
   * @param currentNames the record names of a fresh snapshot of the cluster, or {@code oldNames} if
   *     the run took no such snapshot
   */
  public IdentityRemarks(ThreeStates states, RecordNames oldNames, RecordNames currentNames) {
    this.states = states;
    this.oldNames = oldNames;
    this.currentNames = currentNames;
  }

  /**
   * Describes the write to one entity or group for the plan. If it is recreated, the description
   * includes its policies, memberships and aliases.
   */
  public Difference of(Revert.EntityOrGroup write) {
    if (write.wanted().isEmpty()) {
      Identity removed = write.expected().orElseThrow();
      return Difference.of(State.LOSES_VALUE, List.of(removalOf(removed)))
          .plus(State.LOSES_VALUE, lostPolicies(removed, write))
          .marked(Difference.Mark.DELETES)
          .seeing(removed.id(), removed.settings());
    }
    List<FieldDiff> fields = changesOf(write).stream().map(FieldDiffs::of).toList();
    if (write.expected().isEmpty()) {
      return Difference.MISSING
          .changing(State.MISSING, fields)
          .plus(
              State.MISSING,
              write.wanted().get().isDisabled()
                  ? List.of(SideEffect.RECREATED_DISABLED.note())
                  : List.of());
    }
    // Record the current values of only the changed sensitive fields, so that a saved plan detects
    // later edits to them. Leave out the members: logins change the members of external groups at
    // any time, and the plan already shows every membership that is written.
    JsonObject replaced = write.expected().get().fields();
    replaced
        .keySet()
        .retainAll(
            fields.stream()
                .filter(FieldDiff.Sensitive.class::isInstance)
                .map(FieldDiff::name)
                .toList());
    return Difference.ofFields(State.LOSES_VALUE, fields)
        .plus(
            State.LOSES_VALUE,
            write.oldMfaSecrets() ? List.of(SideEffect.REVERTS_MFA_SECRETS.note()) : List.of())
        .seeing(write.expected().get().id(), replaced);
  }

  /**
   * Returns notes that list the entities that join or leave an external group because a pause
   * changes the group's alias.
   */
  public List<Note> ofAliasMembers(Revert.EntityOrGroup write) {
    if (write
        .wanted()
        .filter(group -> group.kind() == Identity.Kind.EXTERNAL_GROUP)
        .filter(group ->
            !write.expected().map(Identity::loginKeys).equals(Optional.of(group.loginKeys())))
        .isEmpty()) {
      return List.of();
    }
    IdentityStore now = states.now.identitiesIn(write.mount().folder());
    Set<String> before = write.expected().map(now::memberNames).orElse(Set.of());
    Identity wanted = now.withCurrentMembers(write.wanted().get());
    Set<String> after = now.memberNames(wanted);
    Set<String> returning =
        states
            .from
            .identitiesIn(write.mount().folder())
            .get(wanted.id())
            .map(old -> now.commonMemberNames(wanted, old))
            .orElse(Set.of());
    List<String> gained = after.stream().filter(name -> !before.contains(name)).toList();
    return Stream.of(
            SideEffect.GAINS_ALIAS_MEMBERS.ifAny(
                gained.stream().filter(name -> !returning.contains(name)).toList()),
            SideEffect.REGAINS_ALIAS_MEMBERS.ifAny(
                gained.stream().filter(returning::contains).toList()),
            SideEffect.LOSES_ALIAS_MEMBERS.ifAny(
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
      Revert.EntityOrGroup write, IdentityStore afterwards) {
    Optional<Identity> original = afterwards.get(write.item().id());
    if (write.expected().isPresent() || original.isEmpty()) {
      return Optional.empty();
    }
    IdentityStore now = states.now.identitiesIn(write.mount().folder());
    return now.namesakeOf(original.get())
        .filter(current -> afterwards.get(current.id()).isEmpty())
        .map(current ->
            new IdentityReplacement(now, afterwards)
                .compare(current, original.get(), this::showAlias));
  }

  private List<Note> lostPolicies(Identity removed, Revert.EntityOrGroup write) {
    List<String> kept =
        states
            .from
            .identitiesIn(write.mount().folder())
            .namesakeOf(removed)
            .map(Identity::policies)
            .orElse(List.of());
    return SideEffect.LOSES_POLICIES.ifAny(
        removed.policies().stream().filter(policy -> !kept.contains(policy)).sorted().toList());
  }

  private static Note removalOf(Identity removed) {
    if (!removed.isEntity()) {
      return SideEffect.DELETES_GROUP.note();
    }
    return Identity.isGenerated(removed.name())
        ? SideEffect.DELETES_LOGIN_ENTITY.note(removed.name())
        : SideEffect.DELETES_ENTITY.note();
  }

  /** Returns the fields that a write changes, with IDs replaced by readable names. */
  public List<FieldChange> changesOf(Revert.EntityOrGroup write) {
    if (write.wanted().isEmpty()) {
      return List.of();
    }
    Identity old = write.wanted().get();
    JsonObject blank = old.settings();
    blank.remove("policies");
    Identity now = write.expected().orElseGet(() -> old.withoutLinks().withSettings(blank, old));
    return old.compareWithLater(now).settings().stream()
        .map(field ->
            field.naming(
                field.name().equals("aliases") ? this::showAlias : id -> nameOf(write, id)))
        .toList();
  }

  private String showAlias(String alias) {
    return oldNames.describeAlias(alias).orElseGet(() -> currentNames.showAlias(alias));
  }

  private String nameOf(Revert.EntityOrGroup write, String id) {
    String folder = write.mount().folder();
    return states
        .from
        .identitiesIn(folder)
        .get(id)
        .or(() -> states.now.identitiesIn(folder).get(id))
        .map(Identity::name)
        .orElse(id);
  }
}
