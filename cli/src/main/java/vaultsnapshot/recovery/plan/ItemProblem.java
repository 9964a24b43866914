package vaultsnapshot.recovery.plan;

/**
 * The codes of the notes on why an item can't be written or won't work afterwards, on how a failed
 * write ended, and on what to do next. "The path" and "the value" are the note's arguments, and a
 * code without a comment has neither. "The token" runs the command. The names appear in the JSON
 * output, so they can't change. The three-way merge's reasons are in {@link MergeSkipReason}.
 */
public enum ItemProblem implements Note.Code {
  /** An error occurred, in Vault or while reading a snapshot. The value is its message. */
  ERROR,
  NOT_IN_SNAPSHOT,
  /** Tells the user how to type a path that wasn't found. */
  PATH_SYNTAX,
  /** The snapshot lacks the item. The paths are the closest ones, and the value counts the rest. */
  SIMILAR_PATHS,
  /** The snapshot lacks the requested item. The paths are items with the same last segment. */
  SAME_NAME_ELSEWHERE,
  /** The user requested only a part, such as a {@code role-id}. The path is the whole item. */
  PART_OF_ITEM,
  EMPTY_IN_SNAPSHOT,
  /** Only {@code restore} can bring back tokens and their cubbyholes. */
  TOKENS_NEED_RESTORE,
  /** All requested KV secrets are soft-deleted in the snapshot. The value is their number. */
  ONLY_DELETED_SECRETS,
  /**
   * The requested path is a whole namespace. If the cluster lacks it, the note's paths are what can
   * be recovered after recreating it.
   */
  IS_NAMESPACE,
  /** The path's namespace doesn't exist, or the token can't use it. */
  NAMESPACE_UNAVAILABLE,
  /** The storage record belongs to no mount, so only {@code restore} can bring it back. */
  OUTSIDE_MOUNTS,
  /** Nothing under the path can be recovered by itself, only with its whole mount. */
  NO_SINGLE_ITEMS,
  /** OpenBao stores an SSH CA as an issuer, not at {@code config/ca}. The path is the mount. */
  SSH_CA_IS_ISSUER,
  /** The write would replace a current value, and {@code --overwrite} wasn't given. */
  NEEDS_OVERWRITE,
  /**
   * Vault still has the wanted version of a KV secret, so the snapshot may not be needed. The
   * note's three values are the version number, whether that version must be undeleted, and whether
   * the secret must be rolled back to it.
   */
  VERSION_STILL_HELD,
  /**
   * The KV secret is deleted, but Vault still has a version that is newer than the snapshot's. The
   * values are those of {@link #VERSION_STILL_HELD}, and the time when that version was written.
   */
  HAS_NEWER_VERSION,
  /** The snapshot's KV secret lacks chosen fields. The note's values are their names. */
  FIELDS_NOT_IN_SNAPSHOT,
  /** The cluster's KV version lacks chosen fields. The note's values are their names. */
  FIELDS_NOT_IN_VERSION,
  /** Single fields can't be written, because the current KV value is deleted or unreadable. */
  NO_CURRENT_VALUE,
  /** The chosen KV version is soft-deleted. The note's value is its number. */
  LIVE_VERSION_DELETED,
  /**
   * The cluster has no data for the chosen KV version. The note's value is its number. If the
   * secret has no version at all, the note also has its path.
   */
  LIVE_VERSION_MISSING,
  /** The item needs a mount that no longer exists. The note's path is the mount. */
  MOUNT_MISSING,
  /**
   * The item can't be recovered by itself, because its original mount is gone, and a new mount at
   * the same path has other internal keys. The note's path is the mount.
   */
  MOUNT_REPLACED,
  /** The item's mount has moved to another namespace since the snapshot. */
  MOUNT_IN_OTHER_NAMESPACE,
  /** A moved mount's old path is taken. The note's path is the moved mount's current one. */
  MOUNT_PATH_TAKEN,
  /**
   * An auth method that would be moved aside for the recovered one has roles or users. The note's
   * paths are those items, starting with the ones that the snapshot lacks.
   */
  DISPLACES_LOGINS,
  /** Vault can't revert a mount's changed type. The values are the old and the current type. */
  MOUNT_TYPE_CHANGED,
  /** The mount's plugin isn't registered in the cluster. The value names the plugin. */
  PLUGIN_MISSING,
  PLUGINS_UNREADABLE,
  /** The snapshot was taken during a pause, so it lacks the real rate limit quotas. */
  QUOTA_FROM_PAUSE,
  /**
   * The quota can't be recovered, because its mount is no longer at the path in the quota's storage
   * record. The note's path is that outdated mount path.
   */
  QUOTA_MOUNT_MOVED,
  /** The item is a workflow, and the cluster doesn't run OpenBao. */
  NEEDS_OPENBAO,
  /** Only {@code --exact} can unset a field, because the API can't. The value is its name. */
  NEEDS_EXACT,
  /** A different transit key now has this key's name. The value may be {@link #IN_OTHER_MOUNT}. */
  DIFFERENT_KEY,
  /** The transit key was trimmed after the snapshot. The value is its oldest version now. */
  KEY_TRIMMED,
  /**
   * The item keeps its current account: fields such as a username or URL aren't reverted, because
   * their old values may not work with its current password or key. The values are their names.
   */
  ACCOUNT_KEPT,
  ROLE_ID_TAKEN,
  /** The LDAP library or static role at the path now manages one of this library's accounts. */
  LIBRARY_ACCOUNT_TAKEN,
  NAME_IN_USE,
  ISSUER_NAME_IN_USE,
  /** The item uses a PKI issuer that the cluster no longer has. The note's path is the issuer. */
  ISSUER_MISSING,
  /** The CA was revoked after the snapshot, and revocations are never reverted. */
  ISSUER_REVOKED,
  /** The token can't revoke a recovered CA's certificates. The values are the rules it lacks. */
  CANNOT_REVOKE,
  /** The parent CA has revoked the CA since the snapshot. The path is the parent's engine. */
  REVOKED_BY_PARENT,
  /** The entity or group was deleted, and a different one now has its name. */
  IDENTITY_RECREATED,
  /** The alias belongs to an entity that no longer exists. */
  ENTITY_MISSING,
  /**
   * The item would lack what restricted it in the snapshot: the policies, entities, groups and MFA
   * items at the paths. The values may be {@link #WITH_EXACT}, {@link #WITH_OVERWRITE}, and the
   * paths of those policies that also grant access, or else only {@link #UNLISTED_POLICIES}.
   */
  RESTRICTION_MISSING,
  /** The token can't tell whether the restrictions at the paths still exist. */
  RESTRICTION_UNREADABLE,
  /**
   * The MFA enforcements at the paths list the item's original ID, which it wouldn't get back. The
   * values are as for {@link #RESTRICTION_MISSING}.
   */
  NEEDS_ORIGINAL_ID,
  /**
   * The selected MFA enforcement is gone, and the run doesn't pause to recover it. The paths are
   * the enforcement and its missing methods, and the values as for {@link #RESTRICTION_MISSING}.
   */
  ENFORCEMENT_MISSING,
  /** The selected OIDC item or MFA method is gone, and the run doesn't pause to recover it. */
  MISSING_NEEDS_PAUSE,
  /** Only a person may accept what the item's other note says, and none reviews this plan. */
  NEEDS_REVIEW,
  /**
   * An identity alias can't be recovered, because it would conflict with another alias. The note's
   * paths are the other alias's entity or group, and its auth method.
   */
  ALIAS_IN_USE,
  /** Adding a group back to its former parent would create a cycle. The path is the parent. */
  GROUP_CYCLE,
  /**
   * The write is refused, because it would replace a working reference with an ID that no longer
   * exists. The note's path is the item that had this ID, and its value is that item's {@code
   * IdentifiedItem.Kind}.
   */
  BREAKS_REFERENCE,
  /**
   * The item refers to an ID that no longer exists, so the reference won't work. The note's path is
   * the item that had this ID, and its value is that item's {@code IdentifiedItem.Kind}.
   */
  DEAD_REFERENCE,
  /** The item needs another, which it refers to by name. The path is that missing item. */
  DEPENDENCY_MISSING,
  /** Restoring the original ID would break the items at the paths, which use the current ID. */
  ID_IN_USE,
  /** The run would delete or disable the token's entity. The value is the entity's name. */
  TOKEN_LOSES_ENTITY,
  /** Moving or replacing an auth method would revoke the token. The path is the auth method. */
  TOKEN_LOSES_MOUNT,
  /** The run would change the token's entity. The value is the entity's name. */
  TOKEN_ENTITY_CHANGES,
  /** The run would change one of the token's policies. The value is the policy's name. */
  TOKEN_POLICY_CHANGES,
  /** The token would lose a policy that it has through a group. The value is the policy's name. */
  TOKEN_LOSES_POLICY,
  /**
   * The token would gain a policy that restricts it, through a group or because the run recreates
   * it. The note's value is the policy's name.
   */
  TOKEN_GAINS_DENIAL,
  /** Writing the paths would leave the token only the default policy, with more writes to come. */
  TOKEN_LOCKED_OUT,
  /** Moving the auth method may revoke the token, whose parent is unknown. */
  TOKEN_PARENT_UNKNOWN,
  /** Advises a root or orphan token, after the notes on how the token would lose access. */
  NEEDS_OTHER_TOKEN,
  STILL_DIFFERS,
  /** The change wasn't written, because it is only safe after the failed write at the path. */
  BLOCKED,
  /** The item's write failed, and the run didn't change the item. */
  UNTOUCHED,
  PARTLY_WRITTEN,
  STATE_UNKNOWN,
  /** A write got no response from Vault, and may be applied after the run has read the item. */
  MAY_STILL_ARRIVE,
  /** Check-and-set refused a write, and the item has a version that the plan didn't see. */
  WRITTEN_MEANWHILE,
  /**
   * The user may have to cancel the scheduled deletion of KV versions manually. The note's path is
   * the secret's undelete endpoint, and its values are the version numbers.
   */
  UNDELETE_MANUALLY,
  /** A second run may skip this item unless it has {@code --overwrite}. */
  RETRY_WITH_OVERWRITE,
  CHANGED_SINCE_SAVED,
  NOT_IN_SAVED_PLAN,
  /** The item's write now depends on a change that the saved plan doesn't list. */
  NEEDS_UNLISTED_CHANGE,
  /** The item's write now needs a pause, but didn't when the plan was saved. */
  NEEDS_NEW_PAUSE;

  /** Says that a {@link #DIFFERENT_KEY} isn't in the original mount, so a pause can't help. */
  public static final String IN_OTHER_MOUNT = "other-mount";

  /** Says that recovering a restriction takes {@code --exact}. */
  public static final String WITH_EXACT = "exact";

  /** Says that recovering a restriction takes {@code --overwrite}. */
  public static final String WITH_OVERWRITE = "overwrite";

  /** Says that a missing deny rule may be harmless, which the token can't check. */
  public static final String UNLISTED_POLICIES = "unlisted-policies";
}
