package vaultsnapshot.recovery.plan;

/**
 * Why an item can't be written, or won't work afterwards. Reasons that come from the three-way
 * merge are in {@link MergeSkipReason}.
 */
public enum Problem implements Note.Code {
  /** Value: the message of an error, from Vault or from reading a snapshot. */
  ERROR,
  NOT_IN_SNAPSHOT,
  PATH_SYNTAX,
  /** Paths: the most similar ones. Value: how many others there are. */
  SIMILAR_PATHS,
  /** Paths: the items with the same last segment. */
  SAME_NAME_ELSEWHERE,
  /** Path: the item. */
  PART_OF_ITEM,
  EMPTY_IN_SNAPSHOT,
  TOKENS_NEED_RESTORE,
  /** Value: how many. */
  ONLY_DELETED_SECRETS,
  IS_NAMESPACE,
  NAMESPACE_UNAVAILABLE,
  OUTSIDE_MOUNTS,
  NO_SINGLE_ITEMS,
  /** Path: the SSH mount. */
  SSH_CA_IS_ISSUER,
  NEEDS_OVERWRITE,
  /** Values: the version, and whether it must be undeleted and rolled back. */
  VERSION_STILL_HELD,
  /** Path: the mount. */
  MOUNT_MISSING,
  /** Path: the mount. */
  MOUNT_REPLACED,
  MOUNT_IN_OTHER_NAMESPACE,
  /** Path: where it is now. */
  MOUNT_PATH_TAKEN,
  /** Values: the old and the current type. */
  MOUNT_TYPE_CHANGED,
  /** Value: the plugin. */
  PLUGIN_MISSING,
  PLUGINS_UNREADABLE,
  QUOTA_FROM_PAUSE,
  /** Path: the mount's stored path. */
  QUOTA_MOUNT_MOVED,
  NEEDS_OPENBAO,
  /** Values: the fields. */
  NEEDS_EXACT,
  DIFFERENT_KEY,
  /** Value: its oldest version now. */
  KEY_TRIMMED,
  /** Values: the fields. */
  ACCOUNT_KEPT,
  ROLE_ID_TAKEN,
  /** Path: what manages the account now. */
  LIBRARY_ACCOUNT_TAKEN,
  NAME_IN_USE,
  ISSUER_NAME_IN_USE,
  /** Path: the issuer. */
  ISSUER_MISSING,
  ISSUER_REVOKED,
  /** Path: the engine that signed it. */
  REVOKED_BY_PARENT,
  IDENTITY_RECREATED,
  ENTITY_MISSING,
  /** Paths: the conflicting alias's owner and auth method. */
  ALIAS_IN_USE,
  /** Path: the group. */
  GROUP_CYCLE,
  /** Path: the item whose ID is gone. Value: the kind of that item. */
  BREAKS_REFERENCE,
  /** Path: the item whose ID is gone. Value: the kind of that item. */
  DEAD_REFERENCE,
  /** Path: the item that it refers to by name. */
  DEPENDENCY_MISSING,
  /** Paths: the items that refer to its current ID. */
  ID_IN_USE,
  /** Value: its name. */
  TOKEN_LOSES_ENTITY,
  /** Path: the auth method. */
  TOKEN_LOSES_MOUNT,
  /** Value: its name. */
  TOKEN_ENTITY_CHANGES,
  /** Value: its name. */
  TOKEN_POLICY_CHANGES,
  /** Value: its name. */
  TOKEN_LOSES_POLICY,
  /** Value: the policy's name. */
  TOKEN_GAINS_DENIAL,
  /** Paths: the change that takes its last policy. */
  TOKEN_LOCKED_OUT,
  TOKEN_PARENT_UNKNOWN,
  NEEDS_OTHER_TOKEN,
  STILL_DIFFERS,
  /** Path: the failed write that had to come first. */
  BLOCKED,
  UNTOUCHED,
  PARTLY_WRITTEN,
  STATE_UNKNOWN,
  /** Path: the partly created entity or group. */
  DELETE_AND_RETRY,
  /** Path: the secret's undelete endpoint. Values: the versions. */
  UNDELETE_MANUALLY,
  RETRY_WITH_OVERWRITE,
  CHANGED_SINCE_SAVED,
  NOT_IN_SAVED_PLAN,
  NEEDS_UNLISTED_CHANGE,
  NEEDS_NEW_PAUSE
}
