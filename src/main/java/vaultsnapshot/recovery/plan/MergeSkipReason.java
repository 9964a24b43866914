package vaultsnapshot.recovery.plan;

import vaultsnapshot.recovery.snapshot.damage.UnreadableItems;

/** Why the merge doesn't revert something. */
public enum MergeSkipReason implements Note.Code {
  /** The details name the fields. */
  EDITED_LATER(Kind.CONFLICT),
  /** Explains an {@link #EDITED_LATER}. The details name the other fields that were edited. */
  EDITED_BESIDE(Kind.CONFLICT),
  DELETED_LATER(Kind.CONFLICT),
  /** Another item with the same name was created after the incident. */
  CREATED_AGAIN(Kind.CONFLICT),
  /** The incident created another item with the same name, and that one was edited afterwards. */
  SUCCESSOR_EDITED(Kind.CONFLICT),
  /** The detail is the mount's old path. */
  ENGINE_DISABLED(Kind.CONFLICT),
  /** The item's mount is in another namespace now. The detail is the mount's old path. */
  ENGINE_ELSEWHERE(Kind.CONFLICT),
  /** The item differs, and its mount was in another namespace, where its changes can't be seen. */
  NOT_COMPARED(Kind.CONFLICT),
  /** The details name the fields that would only work with the old password. */
  BOUND_TO_PASSWORD(Kind.CONFLICT),
  /**
   * A user, role or auth method keeps its current policies, because its other settings aren't
   * reverted. The details name those settings.
   */
  BOUND_TO_SETTINGS(Kind.CONFLICT),
  /** The old CRL lacks some certificates that the current one revokes. */
  LIFTS_REVOCATION(Kind.CONFLICT),
  /**
   * The version with a KV secret's old value was destroyed after the incident. The detail is its
   * number.
   */
  DESTROYED_LATER(Kind.CONFLICT),
  /**
   * Old versions of a transit key were permanently trimmed. The detail is its oldest remaining
   * version.
   */
  TRIMMED(Kind.CONFLICT),
  /** The detail is the path of the item or mount that now has the old name or path. */
  NAME_TAKEN(Kind.CONFLICT),
  /** The details are the paths of the conflicting alias's owner and auth method. */
  ALIAS_TAKEN(Kind.CONFLICT),
  /** The detail is the path of the group that it can't join without containing itself. */
  CYCLE(Kind.CONFLICT),
  /**
   * The group or member of a membership was deleted, and a different one now has its name. The
   * details are the paths of that replacement, of the group, and of the member.
   */
  LINK_TO_NAMESAKE(Kind.CONFLICT),

  /** An unrecognized record has changed, and its exact path wasn't typed. */
  UNKNOWN_RECORD(Kind.CONFLICT),

  AUDIT_DEVICE(Kind.IMPOSSIBLE),
  /** For the namespace itself, the detail is its path. */
  NAMESPACE_DELETED(Kind.IMPOSSIBLE),
  NAMESPACE_CHANGED(Kind.IMPOSSIBLE),
  /** The detail is the path of the namespace. */
  NAMESPACE_LOCKED(Kind.IMPOSSIBLE),
  /** The item is a namespace with its own unseal keys. */
  OWN_KEYS(Kind.IMPOSSIBLE),
  /** The item is a salt, a mount's own key, or an unknown record of a built-in mount. */
  FIXED_RECORD(Kind.IMPOSSIBLE),
  /** The server was already disabling the mount in the first snapshot. */
  INCOMPLETE_ENGINE(Kind.IMPOSSIBLE),
  KV_UPGRADED(Kind.IMPOSSIBLE),
  /** A snapshot has a record of the item that can't be decrypted. */
  DAMAGED_IN_SNAPSHOT(Kind.IMPOSSIBLE),
  DAMAGED_IN_CLUSTER(Kind.IMPOSSIBLE),
  /** The item is a CA that was revoked. */
  REVOKED(Kind.IMPOSSIBLE),

  /**
   * An {@link #EDITED_LATER} whose first edit was outside the requested time window. The details
   * are the times of that edit.
   */
  EDITED_OUTSIDE(Kind.NOTE),
  /** The details name the passwords and keys. */
  KEPT_CREDENTIALS(Kind.NOTE),
  /** An OIDC key has none of its old signing keys, as after rotations that follow a leak. */
  KEPT_SIGNING_KEYS(Kind.NOTE),
  /**
   * A reference, such as a membership or alias, isn't reverted because its target is excluded or no
   * longer exists. The detail is the target's path.
   */
  LINK_LEFT_OUT(Kind.NOTE),
  /**
   * A membership goes to a recreated copy of a deleted entity or group. The detail is the copy's
   * path.
   */
  LINKED_TO_COPY(Kind.NOTE),
  /** The item is a KV secret that was deleted before the first snapshot. */
  ALREADY_DELETED(Kind.NOTE),
  /** The item is a KV secret, CA or policy whose expiry was set before the first snapshot. */
  EXPIRED(Kind.NOTE),
  /** The details are the numbers of a KV secret's older versions. */
  DESTROYED_VERSIONS(Kind.NOTE),
  /** The details are the numbers of the versions that a lower {@code max_versions} has removed. */
  REMOVED_VERSIONS(Kind.NOTE);

  /** Whether a reason is a conflict, a limitation or only informational. */
  public enum Kind {
    /** Reverting the change would lose later work. The user decides. */
    CONFLICT,
    /** No option of {@code undo} can revert the change. */
    IMPOSSIBLE,
    /** The change is kept on purpose, which is no failure. */
    NOTE
  }

  private final Kind kind;

  MergeSkipReason(Kind kind) {
    this.kind = kind;
  }

  public static MergeSkipReason of(UnreadableItems.Unreadable item) {
    return item.isInCluster() ? DAMAGED_IN_CLUSTER : DAMAGED_IN_SNAPSHOT;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns whether this reason's details are paths. */
  public boolean hasPaths() {
    return switch (this) {
      case ENGINE_DISABLED,
          ENGINE_ELSEWHERE,
          NAME_TAKEN,
          ALIAS_TAKEN,
          CYCLE,
          LINK_TO_NAMESAKE,
          NAMESPACE_DELETED,
          NAMESPACE_LOCKED,
          LINK_LEFT_OUT,
          LINKED_TO_COPY ->
          true;
      default -> false;
    };
  }
}
