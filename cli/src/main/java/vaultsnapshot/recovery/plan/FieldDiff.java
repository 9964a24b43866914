package vaultsnapshot.recovery.plan;

import java.util.List;

/** How a write changes one field. {@link FieldDiffs} decides which values a plan may contain. */
public sealed interface FieldDiff {
  /** Returns the field's name in Vault's API. */
  String name();

  record Value(String name, String before, String after) implements FieldDiff {}

  /**
   * A change to a list or a map, such as {@code token_policies}, shown as the removed and the added
   * elements.
   */
  record Elements(String name, List<String> removed, List<String> added) implements FieldDiff {}

  /** A change to a policy document. The text is empty for a policy that doesn't exist. */
  record PolicyDocument(String name, String before, String after) implements FieldDiff {}

  /**
   * A change that is shown without its values, because the field is secret or isn't known to be
   * safe to show.
   */
  record Sensitive(String name, Edit edit) implements FieldDiff {}

  enum Edit {
    ADD,
    CHANGE,
    REMOVE;

    /** Returns the names of the sensitive fields that get this edit. */
    public List<String> namesIn(List<FieldDiff> fields) {
      return fields.stream()
          .filter(field -> field instanceof Sensitive secret && secret.edit() == this)
          .map(FieldDiff::name)
          .toList();
    }
  }
}
