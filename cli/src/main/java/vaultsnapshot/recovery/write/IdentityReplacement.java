package vaultsnapshot.recovery.write;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/** Compares a recovered entity or group with the one of the same name that it replaces. */
record IdentityReplacement(IdentityStore currentIdentities, IdentityStore identitiesAfterRun) {
  /** These fields hold IDs, which differ even if the members and groups have the same names. */
  private static final Set<String> ID_FIELDS =
      Set.of("members", "parent_groups", Identity.ALIAS_IDS_FIELD);

  List<FieldDiff> compare(
      Identity current, Identity recovered, UnaryOperator<String> describeAlias) {
    List<FieldDiff> fields = new ArrayList<>();
    for (FieldChange field : recovered.changesNeededIn(current).fieldChanges()) {
      if (field.name().equals("aliases")) {
        FieldChange named = field.withIdsReplacedByNames(describeAlias);
        fields.add(new FieldDiff.ListDiff(field.name(), named.removed(), named.added()));
      } else if (!ID_FIELDS.contains(field.name())) {
        fields.add(FieldDiffs.fromChange(field));
      }
    }

    addMembershipDiff(fields, "members", current.storedMemberIds(), recovered.storedMemberIds());
    addMembershipDiff(fields, "parent_groups", current.parentIds(), recovered.parentIds());
    addMembershipDiff(
        fields,
        recovered.isEntity() ? "groups" : "subgroups", // A subgroup stores its parents' IDs.
        idsOf(currentIdentities.groupsWithMemberOrParent(current)),
        idsOf(identitiesAfterRun.groupsWithMemberOrParent(recovered)));
    return fields;
  }

  private void addMembershipDiff(
      List<FieldDiff> fields, String name, List<String> idsBefore, List<String> idsAfter) {
    Set<String> gainedIds = new HashSet<>(idsAfter);
    List<String> lostIds = new ArrayList<>();
    for (String id : idsBefore) {
      if (!gainedIds.remove(idAfterRun(id))) {
        lostIds.add(id);
      }
    }
    List<String> removedNames = namesIn(currentIdentities, lostIds);
    List<String> addedNames = namesIn(identitiesAfterRun, gainedIds);
    if (!removedNames.isEmpty() || !addedNames.isEmpty()) {
      fields.add(new FieldDiff.ListDiff(name, removedNames, addedNames));
    }
  }

  /** If the run replaces a member too, returns the ID of the recovered member. */
  private String idAfterRun(String id) {
    if (identitiesAfterRun.get(id).isPresent()) {
      return id;
    }
    return currentIdentities
        .get(id)
        .flatMap(identitiesAfterRun::findWithSameName)
        .map(Identity::id)
        .orElse(id);
  }

  private static List<String> idsOf(List<Identity> identities) {
    return identities.stream().map(Identity::id).toList();
  }

  private static List<String> namesIn(IdentityStore store, Collection<String> ids) {
    return ids.stream().flatMap(id -> store.get(id).stream()).map(Identity::name).sorted().toList();
  }
}
