package vaultsnapshot.recovery.plan;

import java.util.List;

/** How a write changes one field. {@link FieldDiffs} decides which values a plan may contain. */
public sealed interface FieldDiff {
  /** Returns the field's name in Vault's API. */
  String name();

  record Value(String name, String before, String after) implements FieldDiff {}

  /** The elements that a list or a map, such as {@code token_policies}, loses and gains. */
  record ListDiff(String name, List<String> removed, List<String> added) implements FieldDiff {}

  /** A change to a policy document. The text is empty for a policy that doesn't exist. */
  record PolicyDocument(String name, String before, String after) implements FieldDiff {}

  /** A change whose values are hidden, because they are secret or not known to be safe. */
  record Sensitive(String name, Edit edit) implements FieldDiff {}

  enum Edit {
    ADD,
    CHANGE,
    REMOVE;

    public List<String> fieldNamesIn(List<FieldDiff> fields) {
      return fields.stream()
          .filter(field -> field instanceof Sensitive secret && secret.edit() == this)
          .map(FieldDiff::name)
          .toList();
    }
  }
}
