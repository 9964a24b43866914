package vaultsnapshot.recovery.snapshot.items;

import java.util.ArrayList;
import java.util.List;

/**
 * The differences between an earlier and a later state of a stored item.
 *
 * @param fields the changed fields, from the earlier to the later state for {@code forward}, and
 *     the reverse for {@code backward}
 * @param isRecreated whether the item was deleted and recreated under the same name
 */
public record ItemComparison(List<FieldChange> fields, boolean isRecreated) {
  /**
   * Compares an item with a later state of it. Each field change leads from the earlier state to
   * the later one.
   */
  public static ItemComparison forward(ItemPart earlier, ItemPart later) {
    return of(earlier, later, earlier, later);
  }

  /**
   * Compares an item with a later state of it. Each field change leads from the later state back to
   * the earlier one.
   */
  public static ItemComparison backward(ItemPart earlier, ItemPart later) {
    return of(earlier, later, later, earlier);
  }

  private static ItemComparison of(ItemPart earlier, ItemPart later, ItemPart from, ItemPart to) {
    RecordType type = later.type();
    List<FieldChange> fields =
        new ArrayList<>(type.fieldRules().changesBetween(from.fields(), to.fields()));
    if (type.form() == RecordType.Form.IDENTITIES && Identity.hasOtherAliasIds(from, to)) {
      fields.add(FieldChange.of(Identity.ALIAS_IDS, false));
    }
    if (type.form() == RecordType.Form.OIDC_KEY
        && RecreationRule.lostOidcKeysEarly(earlier, later)) {
      fields.add(FieldChange.of("keys", true));
    }
    boolean isCreatedAgain =
        !earlier.id().equals(later.id()) || type.recreation().happened(earlier, later);
    return new ItemComparison(List.copyOf(fields), isCreatedAgain);
  }

  /**
   * Returns whether the later state of a transit key is the same key without its newest versions,
   * as after restoring an older snapshot. Such a key counts as recreated, but replacing it with the
   * earlier state loses none of its current versions.
   */
  public static boolean isTransitKeyRolledBack(ItemPart earlier, ItemPart later) {
    return RecreationRule.isTransitKeyRolledBack(earlier, later);
  }

  public boolean isSame() {
    return fields.isEmpty() && !isRecreated;
  }

  /** Returns the names of the credentials that differ. */
  public List<String> credentials() {
    return fields.stream().filter(FieldChange::credential).map(FieldChange::name).toList();
  }

  /** Returns the changes of the fields that aren't credentials. */
  public List<FieldChange> nonCredentialChanges() {
    return fields.stream().filter(field -> !field.credential()).toList();
  }
}
