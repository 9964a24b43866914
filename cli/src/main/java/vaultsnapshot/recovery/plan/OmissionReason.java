package vaultsnapshot.recovery.plan;

/**
 * The codes of the notes on what a plan leaves out by design. None of these makes the command fail.
 */
public enum OmissionReason implements Note.Code {
  /** The item was created after the snapshot, so it stays. */
  ADDED,
  /** The item differs from the snapshot, and stays as it is without {@code --overwrite}. */
  DIFFERS,
  /** The API can't write the item, so it was neither compared nor recovered. */
  UNCOMPARED,
  /**
   * The KV secret matches the snapshot, but {@code delete_version_after} will delete it. The note's
   * value is the deletion time.
   */
  SCHEDULED_DELETION,
  /**
   * The item is recovered without some fields that the server's API can't set. The note's values
   * are their names.
   */
  UNSUPPORTED_FIELDS,
  /**
   * The item may allow more than it did, because the server doesn't support one of its
   * restrictions. The note's value is the name of that field.
   */
  UNSUPPORTED_RESTRICTION,
  /** The mount's tune settings may still differ, because the token can't read them all. */
  UNREADABLE_TUNING,
  /**
   * The write may evict older KV versions: the token can't read the engine's {@code max_versions}.
   */
  UNREADABLE_LIMITS,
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

  /**
   * The group doesn't regain some subgroups, because it is now inside them. The note's paths are
   * those subgroups.
   */
  CYCLIC_SUBGROUPS,
  /**
   * The PKI issuer gets a new ID, which breaks the roles that refer to its old ID. The note's paths
   * are those roles.
   */
  ISSUER_ID,
  /**
   * The PKI role names its issuer, and a different issuer now has that name. The note's value is
   * the name.
   */
  ISSUER_REPLACED,
  /**
   * The item refers to a PKI issuer that no longer exists, and that the plan doesn't recover. The
   * note's path is the issuer.
   */
  ISSUER_NOT_RECOVERED
}
