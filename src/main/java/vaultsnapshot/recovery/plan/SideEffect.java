package vaultsnapshot.recovery.plan;

/** What a write does beyond changing fields. */
public enum SideEffect implements Note.Code {
  /** A different item has the original's name now. */
  RECREATED,
  LOSES_VALUE,
  /** Value: the current version of a KV secret. */
  KEEPS_VERSION,
  /** Values: how many writes of a KV secret it reverts, and the times of the last ones. */
  REVERTS_WRITES,
  DESTROYS_VERSIONS,
  /** Values: the versions that the new one pushes out of the history. */
  EVICTS_VERSIONS,
  /** Value: the current version of a KV secret. */
  UNDELETES,
  /** Value: its {@code delete_version_after}. */
  DELETED_AFTER,
  REPLACES_EXPIRING_VERSION,
  /** Value: its version in the snapshot. */
  RENUMBERED,
  METADATA_ONLY,
  /** The KV secret has the wanted metadata and no version, as an interrupted run leaves it. */
  HAS_NO_VERSION,
  /** Value: the version. */
  FROM_DESTROYED_VERSION,
  /** Values: the versions. */
  UNDELETES_VERSIONS,
  /** The write also goes to a second item with the same path. */
  SHARED_PATH,
  /** Value: the time. */
  EXPIRES_AT,
  UNAUTHENTICATED,
  RESETS_TO_DEFAULTS,
  REPLACES_DEFAULTS,
  UNRECOGNIZED_RECORD,
  /** Value: how many. */
  WITH_SECRET_IDS,
  WITH_CREDENTIALS,
  /** Values: their names. */
  REPLACES_CREDENTIALS,
  /** Values: their names. */
  REFILLS_CREDENTIALS,
  /** Value: how many. */
  INVALIDATES_SECRET_IDS,
  DESTROYS_KEY,
  /** Path: the new name of the current key. */
  RENAMES_KEY,
  ADDS_KEY_VERSIONS,
  IMPORTS_KEY,
  SETS_DEFAULT_ISSUER,
  ORIGINAL_ID,
  NEW_ID,
  RECREATED_DISABLED,
  /** Value: the name of the entity that has it now. */
  TAKES_ALIAS,
  /** Value: its name. */
  DELETES_LOGIN_ENTITY,
  DELETES_ENTITY,
  DELETES_GROUP,

  /** Values: their names. */
  JOINS_GROUPS,
  /** Values: their names. */
  REGAINS_SUBGROUPS,
  /** Values: the entities that follow an external group's alias. */
  GAINS_ALIAS_MEMBERS,
  /** Values: such entities that were also members in the snapshot. */
  REGAINS_ALIAS_MEMBERS,
  /** Values: the entities that follow an external group's alias. */
  LOSES_ALIAS_MEMBERS,
  REVERTS_MFA_SECRETS,
  /** Path: the other end of a membership. */
  MATCHED_BY_NAME,
  /** Value: its type. */
  WHOLE_MOUNT,
  /** Values: the users and roles of an auth method. */
  WITH_ITEMS,
  /** Value: how many. */
  WITHOUT_ITEMS,
  /** Value: its type. */
  REPLACES_EMPTY_MOUNT,
  /** Path: where to. */
  MOVES_MOUNT_ASIDE,
  /** Path: where it is now. */
  MOVES_MOUNT,
  /** Value: how many, if that is known. */
  REVOKES_LEASES,
  /** Path: where the mount is now. */
  IN_MOVED_MOUNT,
  REATTACHES_QUOTA,
  ROTATES_PASSWORD,
  REBUILDS_CRL,
  CHECKS_IN_ACCOUNTS;

  public boolean isIrreversible() {
    return this == LOSES_VALUE
        || this == DESTROYS_VERSIONS
        || this == EVICTS_VERSIONS
        || this == DESTROYS_KEY
        || this == REVOKES_LEASES;
  }

  boolean isFollowUp() {
    return this == ROTATES_PASSWORD || this == REBUILDS_CRL || this == CHECKS_IN_ACCOUNTS;
  }
}
