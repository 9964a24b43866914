package vaultsnapshot.recovery.snapshot.items;

import java.util.ArrayList;
import java.util.List;

/**
 * How the two states of a stored item differ.
 *
 * @param fields what differs, from the first state to the second
 * @param isCreatedAgain whether the item was deleted and recreated under the same name
 */
public record ItemComparison(List<FieldChange> fields, boolean isCreatedAgain) {
  /** Compares an item with a later state of it. The fields say what has happened. */
  public static ItemComparison forward(ItemPart earlier, ItemPart later) {
    return of(earlier, later, earlier, later);
  }

  /** Compares in the same way, but the fields say how to get back to the earlier state. */
  public static ItemComparison backward(ItemPart earlier, ItemPart later) {
    return of(earlier, later, later, earlier);
  }

  private static ItemComparison of(ItemPart earlier, ItemPart later, ItemPart from, ItemPart to) {
    RecordType type = later.type();
    List<FieldChange> fields = new ArrayList<>(type.fields().between(from.fields(), to.fields()));
    if (type.form() == RecordType.Form.IDENTITIES && Identity.hasOtherAliasIds(from, to)) {
      fields.add(FieldChange.of(Identity.ALIAS_IDS, false));
    }
    if (type.form() == RecordType.Form.OIDC_KEY && Recreation.lostOidcKeysEarly(earlier, later)) {
      fields.add(FieldChange.of("keys", true));
    }
    boolean isCreatedAgain =
        !earlier.id().equals(later.id()) || type.recreation().happened(earlier, later);
    return new ItemComparison(List.copyOf(fields), isCreatedAgain);
  }

  /**
   * Returns whether a transit key has only lost its newest versions, as after a restore. It must be
   * replaced like a recreated key, but replacing it loses none of its current versions.
   */
  public static boolean isSetBack(ItemPart earlier, ItemPart later) {
    return Recreation.isTransitKeySetBack(earlier, later);
  }

  public boolean isSame() {
    return fields.isEmpty() && !isCreatedAgain;
  }

  /** Returns the names of the credentials that differ. */
  public List<String> credentials() {
    return fields.stream().filter(FieldChange::credential).map(FieldChange::name).toList();
  }

  /** Returns the changes of all other fields. */
  public List<FieldChange> settings() {
    return fields.stream().filter(field -> !field.credential()).toList();
  }
}
