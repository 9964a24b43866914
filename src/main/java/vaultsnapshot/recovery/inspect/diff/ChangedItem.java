package vaultsnapshot.recovery.inspect.diff;

import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.items.RecordName;

/**
 * A change, with the identifiers needed to find its item in other snapshots.
 *
 * @param source the item's main record, in the first snapshot if it is there
 * @param ids what identifies the item. One that was created again can have two
 * @param paths the item's complete paths in both snapshots, and that of the mount that it tunes
 * @param policy the old and new policy text, if the item is a policy
 */
public record ChangedItem(
    Change change,
    RecordName source,
    Set<String> ids,
    Set<String> paths,
    Optional<PolicyTexts> policy) {
  /** A policy that doesn't exist has an empty text. */
  public record PolicyTexts(String before, String after) {}

  public ChangedItem(Change change, RecordName source, Set<String> ids, Set<String> paths) {
    this(change, source, ids, paths, Optional.empty());
  }

  /** Returns a change that has only one record, and no fields. */
  static ChangedItem of(Change change, RecordName source) {
    return new ChangedItem(change, source, Set.of(source.key()), Set.of(source.path()));
  }

  /** Leaves out the record's key, which can contain the hash of a secret. */
  @Override
  public String toString() {
    return change.path();
  }
}
