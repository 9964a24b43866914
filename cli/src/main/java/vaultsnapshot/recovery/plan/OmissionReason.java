package vaultsnapshot.recovery.plan;

/** The codes of the notes on what a plan leaves out by design. None makes the command fail. */
public enum OmissionReason implements Note.Code {
  /** The item was created after the snapshot, so it stays. */
  ADDED,
  /** The item differs from the snapshot, and stays as it is without {@code --overwrite}. */
  DIFFERS,
  /** The API can't write the item, so it was neither compared nor recovered. */
  UNCOMPARED,
  /** The token can't list the items under this prefix, so some may have been deleted. */
  UNLISTED,
  /** The KV secret matches, but {@code delete_version_after} will delete it. The value is when. */
  SCHEDULED_DELETION,
  /** The item is recovered without fields that the API can't set. The values are their names. */
  UNSUPPORTED_FIELDS,
  /**
   * The item may allow more than it did, because the server doesn't support one of its
   * restrictions. The note's value is the name of that field.
   */
  UNSUPPORTED_RESTRICTION,
  /** The mount's tune settings may still differ, because the token can't read them all. */
  UNREADABLE_TUNING,
  /** The write may evict KV versions: the token can't read the engine's {@code max_versions}. */
  UNREADABLE_LIMITS,
  /**
   * The KV secret keeps its {@code max_versions}, because the snapshot's would destroy versions.
   */
  KEPT_MAX_VERSIONS,
  /** The KV secret keeps its {@code delete_version_after}, because the snapshot's is shorter. */
  KEPT_DELETE_VERSION_AFTER,
  /**
   * The deleted KV secret gets the snapshot's value, as the user has chosen, although Vault has a
   * newer version. The note's value is the number of that version.
   */
  NEWER_VERSION_UNUSED,
  /**
   * The KV secret gets a value that a later version had replaced, perhaps in a rotation. That
   * version is destroyed, and the note's value is its number.
   */
  NEWER_VERSION_DESTROYED,
  /** The transit key gets only the versions that the snapshot has. */
  NEWER_KEY_VERSIONS,
  /**
   * The item refers to another item by ID or accessor, and the token lacks the permission to check
   * that reference. The note's path is the other item.
   */
  UNCHECKED_REFERENCE,
  /** The item was deleted and recreated, and keeps its new ID. */
  ID_OF_COPY,
  /** The item keeps its current ID, because the snapshot is from another cluster. */
  ID_IN_OTHER_CLUSTER,
  /** The identity's aliases will have other IDs than in the snapshot. */
  ALIAS_IDS,
  /** The entity's MFA secrets are neither compared nor recovered. */
  MFA_SECRETS,

  /** The group doesn't regain the subgroups at the paths, because it is now inside them. */
  CYCLIC_SUBGROUPS,
  /** The PKI issuer gets a new ID. The paths are the roles that break, as they use the old one. */
  ISSUER_ID,
  /** A different issuer now has the name that the PKI role refers to. The value is that name. */
  ISSUER_REPLACED,
  /** The item's PKI issuer no longer exists, and isn't recovered. The path is the issuer. */
  ISSUER_NOT_RECOVERED
}
