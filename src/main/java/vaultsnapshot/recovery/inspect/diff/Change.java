package vaultsnapshot.recovery.inspect.diff;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.items.FieldChange;

/**
 * An item that differs. It contains no secret.
 *
 * @param path the item's path in the first snapshot, if it is there
 * @param fields what differs, if both snapshots have the item
 * @param entries how many entries an added or deleted engine has, or how many records differ in a
 *     locked namespace
 * @param secretIds how many secret IDs an added or deleted AppRole has, or how many of a changed
 *     one were destroyed
 * @param createdAgain whether an item or engine was deleted, and then created again under the same
 *     name
 * @param at when it changed, if the snapshot says so
 */
public record Change(
    Kind kind,
    String path,
    Subject subject,
    List<FieldChange> fields,
    Optional<Long> entries,
    Optional<Long> secretIds,
    boolean createdAgain,
    Optional<Instant> at) {
  /** Returns a change without counts or a time. */
  static Change of(Kind kind, String path, Subject subject, FieldChange... fields) {
    return new Change(
        kind,
        path,
        subject,
        List.of(fields),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  /** Returns whether a whole mount was enabled, disabled or moved. */
  public boolean isMount() {
    return subject == Subject.ENGINE || subject == Subject.LOGIN_METHOD;
  }

  /** Returns whether only passwords, keys or secret IDs of an existing item have changed. */
  public boolean isOnlyOfCredentials() {
    return kind == Kind.CHANGED
        && subject == Subject.ITEM
        && !createdAgain
        && fields.stream().allMatch(FieldChange::credential);
  }

  /** What happened. */
  public enum Kind {
    ADDED,
    CHANGED,
    DELETED
  }

  /** The kind of object at the path. */
  public enum Subject {
    ITEM,
    /** A KV secret whose deletion time passed between the snapshots, without any write. */
    EXPIRED_SECRET,
    /** A whole secrets engine. */
    ENGINE,
    LOGIN_METHOD,
    /**
     * A storage record that {@code ItemTable} doesn't recognize. The path ends with its name in
     * storage.
     */
    RECORD,
    /** A namespace with its own unseal keys. */
    LOCKED_NAMESPACE
  }

  /** Returns whether the passwords or keys of an item that still exists have changed. */
  public boolean hasCredentials() {
    return !createdAgain
        && (isOnlyOfCredentials() || fields.stream().anyMatch(FieldChange::credential));
  }
}
