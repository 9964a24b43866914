package vaultsnapshot.recovery.restrictions;

import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * One reason why a restriction won't apply to an item after the run.
 *
 * @param path what is missing: the restriction, or an entity or group through which it applied
 */
record Loss(FullPath path, Kind kind, Restriction restriction) {
  enum Kind {
    /** The policy, entity or group is gone. */
    DELETED,
    /** The MFA enforcement, one of its methods, or an entity or group that it lists is gone. */
    DELETED_MFA_PART,
    /** The entity lacks the alias, or the group lacks the member. */
    UNLINKED,
    /** Another entity or group has the name, but lacks the link or the ID that MFA needs. */
    REPLACED
  }
}
