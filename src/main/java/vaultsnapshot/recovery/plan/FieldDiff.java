package vaultsnapshot.recovery.plan;

import java.util.List;

/** How a write changes one field. {@link FieldDiffs} decides which values a plan may contain. */
public sealed interface FieldDiff {
  /** Returns the field's name in Vault's API. */
  String name();

  record Value(String name, String before, String after) implements FieldDiff {}

  /** A list or a map, such as {@code token_policies}. */
  record Members(String name, List<String> removed, List<String> added) implements FieldDiff {}

  /** A policy document. A policy that doesn't exist is an empty text. */
  record Document(String name, String before, String after) implements FieldDiff {}

  /** A secret, or a field that isn't known to be safe. */
  record Sensitive(String name, Edit edit) implements FieldDiff {}

  enum Edit {
    ADD,
    CHANGE,
    REMOVE
  }
}
