package vaultsnapshot.recovery.snapshot.items;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A field that differs between two states of an item. The change includes values only if {@link
 * FieldRules} allows displaying them: {@code from} and {@code to} for a single value, {@code
 * removed} and {@code added} for a list.
 *
 * @param name the field's name in the API
 * @param credential whether the field is a credential, such as a password
 */
public record FieldChange(
    String name,
    boolean credential,
    Optional<String> from,
    Optional<String> to,
    List<String> removed,
    List<String> added) {
  /** Returns a change that names only the field, without its old and new values. */
  public static FieldChange of(String name, boolean isCredential) {
    return new FieldChange(
        name, isCredential, Optional.empty(), Optional.empty(), List.of(), List.of());
  }

  FieldChange withValues(String oldValue, String newValue) {
    return new FieldChange(
        name, credential, Optional.of(oldValue), Optional.of(newValue), removed, added);
  }

  FieldChange withElements(List<String> removedElements, List<String> addedElements) {
    return new FieldChange(name, credential, from, to, removedElements, addedElements);
  }

  public FieldChange withIdsReplacedByNames(UnaryOperator<String> idToName) {
    return withElements(
        removed.stream().map(idToName).sorted().toList(),
        added.stream().map(idToName).sorted().toList());
  }

  public FieldChange reversed() {
    return new FieldChange(name, credential, to, from, added, removed);
  }

  /** Returns this change as a line of a plan, such as {@code change token_ttl from 1m to 1h}. */
  public String describe() {
    StringBuilder text = new StringBuilder("change " + name);
    from.ifPresent(oldValue -> text.append(" from " + oldValue + " to " + to.orElseThrow()));
    removed.forEach(member -> text.append(" -").append(member));
    added.forEach(member -> text.append(" +").append(member));
    return text.toString();
  }
}
