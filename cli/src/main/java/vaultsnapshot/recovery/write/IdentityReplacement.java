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

/**
 * Compares a recovered entity or group with the one of the same name that it replaces.
 *
 * @param now the cluster's entities and groups before the run
 * @param afterwards the same after all of the run's writes
 */
record IdentityReplacement(IdentityStore now, IdentityStore afterwards) {
  /** These fields hold IDs, which differ even if the members and groups have the same names. */
  private static final Set<String> ID_FIELDS =
      Set.of("members", "parent_groups", Identity.ALIAS_IDS);

  /**
   * Returns what the replacement takes away and what it adds.
   *
   * @param showAlias turns an alias into a text with its auth method's path
   */
  List<FieldDiff> compare(Identity current, Identity original, UnaryOperator<String> showAlias) {
    List<FieldDiff> fields = new ArrayList<>();
    for (FieldChange field : original.compareWithLater(current).fields()) {
      if (field.name().equals("aliases")) {
        FieldChange named = field.withIdsAsNames(showAlias);
        fields.add(new FieldDiff.Elements(field.name(), named.removed(), named.added()));
      } else if (!ID_FIELDS.contains(field.name())) {
        fields.add(FieldDiffs.of(field));
      }
    }

    addLinks(fields, "members", current.storedMembers(), original.storedMembers());
    addLinks(fields, "parent_groups", current.parents(), original.parents());
    addLinks(
        fields,
        original.isEntity() ? "groups" : "subgroups",
        idsOf(now.groupsReferencing(current)),
        idsOf(afterwards.groupsReferencing(original)));
    return fields;
  }

  private void addLinks(
      List<FieldDiff> fields, String name, List<String> before, List<String> after) {
    Set<String> gained = new HashSet<>(after);
    List<String> lost = new ArrayList<>();
    for (String id : before) {
      if (!gained.remove(idAfterwards(id))) {
        lost.add(id);
      }
    }
    List<String> removed = namesIn(now, lost);
    List<String> added = namesIn(afterwards, gained);
    if (!removed.isEmpty() || !added.isEmpty()) {
      fields.add(new FieldDiff.Elements(name, removed, added));
    }
  }

  /** The run can replace a member too. Its original then takes over the membership. */
  private String idAfterwards(String id) {
    if (afterwards.get(id).isPresent()) {
      return id;
    }
    return now.get(id).flatMap(afterwards::namesakeOf).map(Identity::id).orElse(id);
  }

  private static List<String> idsOf(List<Identity> identities) {
    return identities.stream().map(Identity::id).toList();
  }

  private static List<String> namesIn(IdentityStore store, Collection<String> ids) {
    return ids.stream().flatMap(id -> store.get(id).stream()).map(Identity::name).sorted().toList();
  }
}
