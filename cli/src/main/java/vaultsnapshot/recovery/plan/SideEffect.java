package vaultsnapshot.recovery.plan;

/**
 * The codes of the notes on what a write does beyond changing fields. A code without a comment has
 * no arguments. The names appear in the JSON output, so they can't change.
 */
public enum SideEffect implements Note.Code {
  /** The current item isn't the original, but was recreated after the snapshot. */
  RECREATED,
  /** The write replaces a value of which Vault keeps no copy. */
  LOSES_VALUE,
  /**
   * The KV secret's current version stays in its history. The note's value is that version's
   * number. A second value, {@code uncertain}, means that {@code max_versions} may remove it after
   * all.
   */
  KEEPS_VERSION,
  /** A search's plan also reverts this named item, although it matched every newer snapshot. */
  MATCHES_NEWER_SNAPSHOTS,
  /** Several KV writes are reverted. The values are their number, then the latest ones' times. */
  REVERTS_WRITES,
  /** Only some fields of a KV secret are written. The note's values are their names. */
  ONLY_FIELDS,
  /** The fields come from a KV version with several later ones. The value is their number. */
  HAS_LATER_VERSIONS,
  /** The data comes from the running cluster. The values are its version's number and time. */
  FROM_LIVE_VERSION,
  /**
   * The data is the KV version that was current at the start time of an undo, and that is newer
   * than the first snapshot. The values are its number and time.
   */
  FROM_START_VERSION,
  /** The data is the first snapshot's, because the KV version from the start time was evicted. */
  START_VERSION_EVICTED,
  /** KV v2 may have rounded the numbers that are written. The values are their fields' names. */
  MAY_ROUND_NUMBERS,
  /** The write lowers {@code max_versions}, so writing a value destroys the oldest versions. */
  DESTROYS_VERSIONS,
  /** The new KV version exceeds {@code max_versions}. The values are the versions it destroys. */
  EVICTS_VERSIONS,
  /** The write undeletes the KV secret's soft-deleted current version. The value is its number. */
  UNDELETES,
  /**
   * Vault will delete the recovered KV version. The value is the {@code delete_version_after} that
   * applies: the secret's or the engine's, whichever is shorter.
   */
  DELETED_AFTER,
  /** A new KV version is written, because the current one is scheduled for deletion. */
  REPLACES_EXPIRING_VERSION,
  /** The recovered data becomes KV version 1. The value is its number in the snapshot. */
  RENUMBERED,
  /** Only the KV secret's metadata is recovered, because it has no version in the snapshot. */
  METADATA_ONLY,
  /** Only the value is written: the secret has just its metadata, as after an interrupted run. */
  HAS_NO_VERSION,
  /** The write recovers the data of a destroyed KV version. The value is its number. */
  FROM_DESTROYED_VERSION,
  /** The write cancels {@code delete_version_after} for KV versions. The values are the numbers. */
  UNDELETES_VERSIONS,
  /**
   * The write goes to the second of two items that share a path: the {@code config} endpoint of a
   * KV engine that also has a secret with that name, or an existing entity or group with the name
   * of a recovered one.
   */
  SHARED_PATH,
  /** The recreated policy has an expiration time. The note's value is that time. */
  EXPIRES_AT,
  /** The recovered OpenBao workflow can be run without a token. */
  UNAUTHENTICATED,
  /** The write resets the current settings to Vault's defaults. */
  RESETS_TO_DEFAULTS,
  /** The write replaces Vault's default settings with the snapshot's. */
  REPLACES_DEFAULTS,
  /** The record's type is unknown, so it could be a spent credential that becomes valid again. */
  UNRECOGNIZED_RECORD,
  /** The recovered AppRole's secret IDs become valid again. The value is their number. */
  WITH_SECRET_IDS,
  /** The item is recovered with its credentials from the snapshot. */
  WITH_CREDENTIALS,
  /** The write replaces the item's credentials with the snapshot's. The values name them. */
  REPLACES_CREDENTIALS,
  /** The write recovers credentials that were erased from the item. The values name them. */
  REFILLS_CREDENTIALS,
  /** The write invalidates current secret IDs of an AppRole. The note's value is their number. */
  INVALIDATES_SECRET_IDS,
  /** The write permanently deletes the current key. */
  DESTROYS_KEY,
  /** The OIDC key that replaces the current one is overdue, so Vault rotates it within a minute. */
  OVERDUE_KEY,
  /** The current transit key is renamed to the note's path, to make room for the snapshot's. */
  RENAMES_KEY,
  /** The write adds the key versions that only the snapshot has. */
  ADDS_KEY_VERSIONS,
  /** The write imports a PKI key, unless Vault already has it. */
  IMPORTS_KEY,
  /** Certificates that a recovered CA had revoked are revoked again. The value is their number. */
  REVOKES_CERTIFICATES,
  /** The snapshot's default issuer becomes the default again. */
  SETS_DEFAULT_ISSUER,
  /** The item is recovered with the ID that it has in the snapshot, unlike with {@link #NEW_ID}. */
  ORIGINAL_ID,
  NEW_ID,
  /** The entity is recreated as disabled, as it was in the snapshot. */
  RECREATED_DISABLED,
  /** The entity gets its alias back from a duplicate that a login created. The value names that. */
  TAKES_ALIAS,
  /** The write deletes a duplicate entity that Vault created at a login. The value is its name. */
  DELETES_LOGIN_ENTITY,
  /** The write deletes the current entity with this name, whose tokens stop working. */
  DELETES_ENTITY,
  /** The write deletes the current group with this name, whose members lose its policies. */
  DELETES_GROUP,
  /** The replaced entity or group has policies that the original lacks. The values name them. */
  LOSES_POLICIES,

  /** The entity or group rejoins groups. The note's values are their names. */
  JOINS_GROUPS,
  /** The group regains subgroups. The note's values are their names. */
  REGAINS_SUBGROUPS,
  /** An external group gets its alias back. The values are members that the snapshot lacks. */
  GAINS_ALIAS_MEMBERS,
  /** An external group gets its alias back. The values are the snapshot's members that rejoin. */
  REGAINS_ALIAS_MEMBERS,
  /** An external group loses its alias, so entities leave it. The values are the entities. */
  LOSES_ALIAS_MEMBERS,
  REVERTS_MFA_SECRETS,
  /**
   * An entity or group gets the aliases or memberships of a deleted one, although little but its
   * name shows that an interrupted run created it.
   */
  MAY_BE_NAMESAKE,
  /**
   * A membership is recovered for an entity or group that was matched only by name, because the
   * snapshot is from another cluster. The note's path is that entity or group.
   */
  MATCHED_BY_NAME,
  /** An entire mount is recovered. The note's value is its type. */
  WHOLE_MOUNT,
  /** An auth method is recovered as a whole. The values are its users, roles and other items. */
  WITH_ITEMS,
  /** An entire mount is recovered, except for unselected items. The value is their number. */
  WITHOUT_ITEMS,
  /** The recovered mount replaces an empty one at its path. The value is the empty one's type. */
  REPLACES_EMPTY_MOUNT,
  /** The current mount is moved to make room for the recovered one. The path is where it goes. */
  MOVES_MOUNT_ASIDE,
  /** Lists what moves away with that mount. The note's values are relative to the mount. */
  MOVES_ITEMS_ASIDE,
  /** The mount moves back to its original path. The note's path is its current path. */
  MOVES_MOUNT,
  /** Moving the mount revokes its leases and tokens. The note's value is their number, if known. */
  REVOKES_LEASES,
  /** The item's mount has moved since the snapshot. The note's path is the mount's current path. */
  IN_MOVED_MOUNT,
  /** The quota is pointed back at its original mount. */
  REATTACHES_QUOTA,
  ROTATES_PASSWORD,
  REBUILDS_CRL,
  /** The LDAP library's service accounts are checked in, which rotates their passwords. */
  CHECKS_IN_ACCOUNTS;

  /** Marks a {@link #KEEPS_VERSION} whose version {@code max_versions} may remove after all. */
  public static final String UNCERTAIN = "uncertain";

  /** Returns whether Vault itself can't revert the effect. The run's backup may still do so. */
  public boolean isIrreversible() {
    return this == LOSES_VALUE || this == DESTROYS_KEY || isIrreversibleEvenWithBackup();
  }

  public boolean isIrreversibleEvenWithBackup() {
    return this == DESTROYS_VERSIONS || this == EVICTS_VERSIONS || this == REVOKES_LEASES;
  }

  boolean isRepair() {
    return this == ROTATES_PASSWORD || this == REBUILDS_CRL || this == CHECKS_IN_ACCOUNTS;
  }

  public boolean replacesCredentials() {
    return this == REPLACES_CREDENTIALS
        || this == INVALIDATES_SECRET_IDS
        || this == DESTROYS_KEY
        || this == REVERTS_MFA_SECRETS;
  }
}
