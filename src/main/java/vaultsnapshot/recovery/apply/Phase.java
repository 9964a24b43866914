package vaultsnapshot.recovery.apply;

/**
 * The order of writes. Access is taken away first and granted last, so an interrupted run never
 * gives anyone access beyond what they had before it or would have after it. No order can guarantee
 * that for every deny rule or overlapping glob.
 */
public enum Phase {
  /** The pause changes all its records atomically, so they need no order. */
  PAUSE,
  /** Only reads: checks that the targets of the access phases are still as planned. */
  CHECK,
  /** Disables entities, removes members and aliases, and detaches policies whose text changes. */
  REVOKE,
  /** Roles that change only their policies, and gain none whose text changes. */
  ROLE_POLICIES,
  /** Mounts, settings, secrets, keys, CAs and repairs, at the paths that their mounts have now. */
  DATA,
  /**
   * Policies refer to mounts by path, so mounts must be moved back before access is granted again.
   */
  MOVES,
  /** Quotas, which need their mounts at the old paths, and the rest of {@code sys/}. */
  SYSTEM,
  POLICIES,
  /**
   * Gives the operator's entity and groups the policies that they gain, usually as a final list.
   */
  OWN_GROUPS,
  /** The policies that {@link #OWN_GROUPS} detaches. */
  DETACHED_POLICIES,
  /** Checks and data with access changes, if they need rights that the operator regains. */
  DEFERRED_ACCESS,
  /**
   * Policy writes that need rights that the operator regains, or must follow {@link
   * #DEFERRED_ACCESS}.
   */
  DEFERRED_POLICIES,
  /** Adds the operator to groups that the next phase neither creates nor narrows. */
  OWN_MEMBERS,
  /** Creates entities and groups, and writes their names, metadata and final policies. */
  IDENTITIES,
  MEMBERS,
  ROLES,
  /** Adds or moves aliases, and enables entities. */
  LOGINS,
  /** Other data that needs rights that the operator regains. */
  DEFERRED_DATA,
  /** Writes that could lock out the command itself. See {@link WriteOrder}. */
  OWN_ACCESS;

  /** Returns whether this phase is only safe after all earlier access changes have succeeded. */
  boolean canBeBlocked() {
    return switch (this) {
      case PAUSE, CHECK, DATA, MOVES, SYSTEM, DEFERRED_ACCESS, DEFERRED_DATA -> false;
      case REVOKE,
          ROLE_POLICIES,
          POLICIES,
          OWN_GROUPS,
          DETACHED_POLICIES,
          DEFERRED_POLICIES,
          OWN_MEMBERS,
          IDENTITIES,
          MEMBERS,
          ROLES,
          LOGINS,
          OWN_ACCESS ->
          true;
    };
  }
}
