package vaultsnapshot.recovery.snapshot.items;

import java.util.ArrayList;
import java.util.List;

/**
 * The differences between an earlier and a later state of a stored item.
 *
 * @param isRecreated whether the item was deleted and recreated under the same name
 */
public record ItemComparison(List<FieldChange> fieldChanges, boolean isRecreated) {
  /** Each field change leads from the earlier state to the later one. */
  public static ItemComparison forward(ItemRecord earlier, ItemRecord later) {
    return of(earlier, later, earlier, later);
  }

  /** Each field change leads from the later state back to the earlier one. */
  public static ItemComparison backward(ItemRecord earlier, ItemRecord later) {
    return of(earlier, later, later, earlier);
  }

  private static ItemComparison of(
      ItemRecord earlier, ItemRecord later, ItemRecord from, ItemRecord to) {
    RecordType type = later.type();
    List<FieldChange> fieldChanges =
        new ArrayList<>(type.fieldRules().changesBetween(from.fields(), to.fields()));
    if (type.format() == RecordType.RecordFormat.IDENTITIES
        && Identity.hasRecreatedAliases(from, to)) {
      fieldChanges.add(FieldChange.of(Identity.ALIAS_IDS_FIELD, /* isCredential= */ false));
    }
    if (type.format() == RecordType.RecordFormat.OIDC_KEY
        && RecreationDetector.lostUnexpiredKeys(earlier, later)) {
      fieldChanges.add(FieldChange.of("keys", /* isCredential= */ true));
    }
    boolean isRecreated =
        !earlier.id().equals(later.id()) || type.recreationDetector().wasRecreated(earlier, later);
    return new ItemComparison(List.copyOf(fieldChanges), isRecreated);
  }

  /**
   * Returns whether the later state of a transit key is the same key without its newest versions,
   * as after restoring an older snapshot. Such a key counts as recreated, but replacing it with the
   * earlier state loses none of its current versions.
   */
  public static boolean isTransitKeyRolledBack(ItemRecord earlier, ItemRecord later) {
    return RecreationDetector.isTransitKeyRolledBack(earlier, later);
  }

  public boolean isSame() {
    return fieldChanges.isEmpty() && !isRecreated;
  }

  public List<String> changedCredentialNames() {
    return fieldChanges.stream().filter(FieldChange::credential).map(FieldChange::name).toList();
  }

  public List<FieldChange> nonCredentialChanges() {
    return fieldChanges.stream().filter(field -> !field.credential()).toList();
  }
}
