package vaultsnapshot.recovery.plan;

import vaultsnapshot.recovery.snapshot.damage.DamagedItems;

/**
 * Why the three-way merge doesn't revert a change that the incident made. A reason's details become
 * the paths or the values of its note in the plan. The names appear in the JSON output, so they
 * can't change. In them, {@code ENGINE} means any mount, and {@code LINK} a reference.
 */
public enum MergeSkipReason implements Note.Code {
  /** The item was edited again after the incident. The details are the unreverted fields. */
  EDITED_LATER(Kind.CONFLICT),
  /**
   * Accompanies {@link #EDITED_LATER} when the later edit changed other fields than the incident
   * did, and mixing them with the old values could be unsafe. The details are those other fields.
   */
  EDITED_BESIDE(Kind.CONFLICT),
  DELETED_LATER(Kind.CONFLICT),
  /**
   * A KV secret only changed outside the user's time range, and that range looks wrong: the user
   * has named the secret, or nothing else has changed. The details are the times of the writes.
   */
  WRITTEN_OUTSIDE(Kind.CONFLICT),
  /**
   * A KV secret was written again after the user's end time, but before the second snapshot. The
   * details are the times of those later writes.
   */
  WRITTEN_AFTER_END(Kind.CONFLICT),
  /**
   * Like {@link #DELETED_BEFORE_START}, but the deleted version is newer than the first snapshot.
   * The details are those of {@link ItemProblem#HAS_NEWER_VERSION}.
   */
  WRITTEN_BEFORE_START(Kind.CONFLICT),
  /**
   * The KV version that was current at the start time is destroyed, and newer than the first
   * snapshot. The details are its number, its time, and whether that snapshot has an older value.
   */
  START_VERSION_DESTROYED(Kind.CONFLICT),
  /**
   * A KV secret keeps its value because of when that was written, but its settings have changed
   * too, which Vault doesn't date. The details are the times of its writes outside the time range.
   */
  KEPT_WITH_OTHER_SETTINGS(Kind.CONFLICT),
  /**
   * A KV secret was soft-deleted between the first snapshot and the start time, and written within
   * the time range. The detail is the time of the deletion.
   */
  DELETED_BEFORE_START(Kind.CONFLICT),
  /**
   * A KV secret has a value again that it had before the version at the start time. The details are
   * those of {@link ItemProblem#HAS_NEWER_VERSION}, for that version.
   */
  ROLLED_BACK(Kind.CONFLICT),
  /** A KV secret has a new value, and {@code max_versions} left only writes from after the end. */
  RANGE_EVICTED(Kind.CONFLICT),
  /** Another item with the same name was created after the incident. */
  CREATED_AGAIN(Kind.CONFLICT),
  /** The incident created another item with the same name, and that one was edited afterwards. */
  SUCCESSOR_EDITED(Kind.CONFLICT),
  /** The incident replaced an engine. The details are the paths written later in the new one. */
  NEW_MOUNT_EDITED(Kind.CONFLICT),
  /** Like {@link #NEW_MOUNT_EDITED} for two KV engines, whose secrets can be combined. */
  NEW_KV_MOUNT_EDITED(Kind.CONFLICT),
  /** The item's mount was disabled after the incident. The detail is the mount's old path. */
  ENGINE_DISABLED(Kind.CONFLICT),
  /** The item's mount is in another namespace now. The detail is the mount's old path. */
  ENGINE_ELSEWHERE(Kind.CONFLICT),
  /**
   * The item isn't reverted because the incident moved its mount to another namespace, so the merge
   * can't tell the incident's changes from later edits.
   */
  NOT_COMPARED(Kind.CONFLICT),
  /**
   * Some fields, such as a username or URL, aren't reverted because their old values may not work
   * with the item's current password. The details are those fields.
   */
  BOUND_TO_PASSWORD(Kind.CONFLICT),
  /**
   * A user, role or auth method keeps its current policies, because its other settings aren't
   * reverted. The details name those settings.
   */
  BOUND_TO_SETTINGS(Kind.CONFLICT),
  /**
   * A user or role isn't reverted, because it keeps credentials that an earlier {@code recover} or
   * {@code undo} may have brought back, and their holders could gain access.
   */
  BOUND_TO_RUN_CREDENTIALS(Kind.CONFLICT),
  /**
   * An AppRole isn't reverted, because secret IDs that an earlier {@code recover} or {@code undo}
   * revived could gain access. The details are their accessors.
   */
  BOUND_TO_REVIVED_SECRET_IDS(Kind.CONFLICT),
  /** Reverting a CRL would make certificates valid again that the current CRL revokes. */
  LIFTS_REVOCATION(Kind.CONFLICT),
  /** The KV version with the old value was destroyed later. The detail is its number. */
  DESTROYED_LATER(Kind.CONFLICT),
  /** The transit key was permanently trimmed. The detail is its oldest remaining version. */
  TRIMMED(Kind.CONFLICT),
  /**
   * Another item or mount now has the old name or path. The details are that other one's path, and
   * for a mount that was moved, its current path.
   */
  NAME_TAKEN(Kind.CONFLICT),
  /**
   * An identity alias can't be reverted, because it would conflict with another alias. The details
   * are the paths of the other alias's entity or group, and of its auth method.
   */
  ALIAS_TAKEN(Kind.CONFLICT),
  /** Adding a group back to its former parent would create a cycle. The detail is the parent. */
  CYCLE(Kind.CONFLICT),
  /**
   * The group or member of a membership was deleted, and a different one now has its name. The
   * details are the paths of that replacement, of the group, and of the member.
   */
  LINK_TO_NAMESAKE(Kind.CONFLICT),

  /** A changed record of an unknown type is reverted only if the user gives its exact path. */
  UNKNOWN_RECORD(Kind.CONFLICT),

  /** An audit device is never recovered, because a broken one can block all requests. */
  AUDIT_DEVICE(Kind.IMPOSSIBLE),
  /** The item was in a deleted namespace, or is one. Only a namespace has a detail: its path. */
  NAMESPACE_DELETED(Kind.IMPOSSIBLE),
  /** A namespace's settings changed, which the user must revert manually. */
  NAMESPACE_CHANGED(Kind.IMPOSSIBLE),
  /** The item is a namespace that is now locked. The detail is its path. */
  NAMESPACE_LOCKED(Kind.IMPOSSIBLE),
  /** The item is a namespace with its own unseal keys. */
  OWN_KEYS(Kind.IMPOSSIBLE),
  /**
   * The item is a storage record that is never reverted by itself, because newer data may depend on
   * it: a salt, a mount's internal key, or an unknown record of a built-in mount.
   */
  FIXED_RECORD(Kind.IMPOSSIBLE),
  /** The earlier snapshot shows the mount being disabled, so its data may be incomplete. */
  INCOMPLETE_ENGINE(Kind.IMPOSSIBLE),
  /** The engine was upgraded from KV v1 to v2, which Vault can't revert. */
  KV_UPGRADED(Kind.IMPOSSIBLE),
  DAMAGED_IN_SNAPSHOT(Kind.IMPOSSIBLE),
  DAMAGED_IN_CLUSTER(Kind.IMPOSSIBLE),
  /** The item is a CA that was revoked, and revocations are never reverted. */
  REVOKED(Kind.IMPOSSIBLE),
  /**
   * An earlier {@code recover} or {@code undo} revived a soft-deleted KV secret and changed its
   * metadata, which was then edited. The details are the fields that aren't reverted.
   */
  METADATA_EDITED_AFTER_RUN(Kind.IMPOSSIBLE),

  /**
   * The incident added this way in. The detail, if there is one, is the path at which it can be
   * deleted safely.
   */
  ADDED_ACCESS(Kind.ADDED_ACCESS),

  /** The incident added this entity, group or mapping, and deleting it could widen access. */
  ADDED_WITH_RESTRICTION(Kind.ADDED_ACCESS),

  /** The incident added this auth method. The details are the roles and users added to it since. */
  ADDED_WITH_LATER_USERS(Kind.ADDED_ACCESS),

  /**
   * The incident didn't change a KV secret's value, which dates from between the first snapshot and
   * the start time. The details are the times of its writes outside the time range.
   */
  KEPT_FROM_BEFORE_START(Kind.INFO),
  /** Like {@link #KEPT_FROM_BEFORE_START}, but the current value dates from after the end time. */
  KEPT_FROM_AFTER_END(Kind.INFO),
  /** The item keeps its current passwords or keys. The details name them. */
  KEPT_CREDENTIALS(Kind.INFO),
  /**
   * An OIDC key keeps its current signing keys. None of its old ones is left, which suggests that
   * they were rotated out after a leak.
   */
  KEPT_SIGNING_KEYS(Kind.INFO),
  /** Reverting a {@code recover} or {@code undo} keeps OIDC signing keys, which may be newer. */
  KEPT_SIGNING_KEYS_AFTER_RUN(Kind.INFO),
  /**
   * An entity or group that an earlier {@code recover} or {@code undo} created stays in a group
   * that gives it a {@code deny} rule. The detail is that group's path.
   */
  KEPT_IN_DENYING_GROUP(Kind.INFO),
  /**
   * A reference, such as a membership or alias, isn't reverted because its target is excluded or no
   * longer exists. The detail is the target's path.
   */
  LINK_LEFT_OUT(Kind.INFO),
  /** A membership goes to a recreated copy of a deleted entity or group. The detail is its path. */
  LINKED_TO_COPY(Kind.INFO),
  /** The item is a KV secret that is already soft-deleted in the snapshot to recover from. */
  ALREADY_DELETED(Kind.INFO),
  /** The KV secret, CA or policy expired as was scheduled before the incident. */
  EXPIRED(Kind.INFO),
  /** Older KV versions that the incident destroyed stay lost. The details are their numbers. */
  DESTROYED_VERSIONS(Kind.INFO),
  /** A lower {@code max_versions} removed KV versions for good. The details are their numbers. */
  REMOVED_VERSIONS(Kind.INFO);

  public enum Kind {
    /** Reverting the change would lose later work. The user decides. */
    CONFLICT,
    /** No option of {@code undo} can revert the change. */
    IMPOSSIBLE,
    /** The item is kept like all added ones, but the user must remove or exclude it. */
    ADDED_ACCESS,

    /** The reason is only informational, and doesn't make the command fail. */
    INFO
  }

  private final Kind kind;

  MergeSkipReason(Kind kind) {
    this.kind = kind;
  }

  public static MergeSkipReason of(DamagedItems.DamagedItem item) {
    return item.isInCluster() ? DAMAGED_IN_CLUSTER : DAMAGED_IN_SNAPSHOT;
  }

  public Kind kind() {
    return kind;
  }

  public boolean hasPathsAsDetails() {
    return switch (this) {
      case ADDED_ACCESS,
          ADDED_WITH_LATER_USERS,
          NEW_MOUNT_EDITED,
          NEW_KV_MOUNT_EDITED,
          ENGINE_DISABLED,
          ENGINE_ELSEWHERE,
          NAME_TAKEN,
          ALIAS_TAKEN,
          CYCLE,
          LINK_TO_NAMESAKE,
          NAMESPACE_DELETED,
          NAMESPACE_LOCKED,
          KEPT_IN_DENYING_GROUP,
          LINK_LEFT_OUT,
          LINKED_TO_COPY ->
          true;
      default -> false;
    };
  }
}
