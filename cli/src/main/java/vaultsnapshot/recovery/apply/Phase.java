package vaultsnapshot.recovery.apply;

import java.util.List;

/**
 * The phases in which a plan's steps are applied, in order. Access is taken away first and granted
 * last, so an interrupted run never gives anyone access beyond what they had before it or would
 * have after it. No order can guarantee that for every deny rule or overlapping glob.
 *
 * <p>The {@code OPERATOR_} phases keep the operator's token working. The {@code DEFERRED_} phases
 * hold the steps that await a permission from the run. Only {@link WriteOrder} fills them.
 */
public enum Phase {
  /** Writes storage records while clients are paused. They change atomically, in no order. */
  PAUSE,
  /** Only checks that the items whose access will change haven't drifted since planning. */
  PRECHECK,
  /**
   * Takes access away: disables entities, removes group members and aliases, and detaches policies
   * whose text will change.
   */
  REVOKE_ACCESS,
  /**
   * Writes the roles in which only the list of policies changes. A role that gains a policy whose
   * text changes too waits for {@link #ROLES}.
   */
  ROLE_POLICY_LISTS,
  /**
   * Writes mounts, settings, secrets, keys and CAs, and sends repair requests. A mount that the
   * plan moves is still at its current path in this phase.
   */
  DATA,
  /** Moves mounts back before access is granted again, because policies refer to them by path. */
  MOUNT_MOVES,
  /**
   * Writes quotas and other settings in {@code sys/}. This follows the mount moves, because a quota
   * refers to its mount by the path that it is moved back to.
   */
  SYS_SETTINGS,
  /** Writes policy texts, unless {@link WriteOrder} moves them to a later phase. */
  POLICY_TEXTS,
  /**
   * Writes which policies the operator's entity and groups have, so that the operator has the added
   * ones for the later phases. Usually the same request also detaches the policies that they lose.
   */
  OPERATOR_POLICY_LISTS,
  /** Writes the text of the policies that {@link #OPERATOR_POLICY_LISTS} has detached. */
  POLICY_TEXTS_AFTER_DETACH,
  /** Runs the deferred checks and data writes before the grants below, if any changes access. */
  DEFERRED_DATA_EARLY,
  /** Writes the deferred policy texts, and those that must follow {@link #DEFERRED_DATA_EARLY}. */
  DEFERRED_POLICY_TEXTS,
  /**
   * Adds the operator to groups early, for the later phases. A group that {@code IDENTITIES} has
   * yet to create, or to remove a policy from, waits for {@link #MEMBERSHIPS}.
   */
  OPERATOR_MEMBERSHIPS,
  /** Creates entities and groups, and writes their names, metadata and final policies. */
  IDENTITIES,
  /** Adds the remaining group members. */
  MEMBERSHIPS,
  /** Writes the remaining auth method roles. */
  ROLES,
  /** Adds or moves aliases, and enables entities. */
  ENABLE_LOGINS,
  /** Runs the deferred data writes, if none of them changes access. */
  DEFERRED_DATA_LATE,
  /** Runs the writes that could lock the operator out, and on which no other write depends. */
  OPERATOR_ACCESS_LOSS;

  Phase previous() {
    List<Phase> phases = List.of(values());
    return phases.get(phases.indexOf(this) - 1);
  }

  boolean isDeferred() {
    return this == DEFERRED_DATA_EARLY
        || this == DEFERRED_POLICY_TEXTS
        || this == DEFERRED_DATA_LATE;
  }

  /**
   * Returns whether this phase's steps are skipped after an access change or mount move has failed
   * in their namespace. Such steps are only safe if all earlier access changes have succeeded.
   */
  boolean canBeBlocked() {
    // Deferred checks and data writes aren't blocked, as in the phases that they come from.
    return switch (this) {
      case PAUSE,
          PRECHECK,
          DATA,
          MOUNT_MOVES,
          SYS_SETTINGS,
          DEFERRED_DATA_EARLY,
          DEFERRED_DATA_LATE ->
          false;
      case REVOKE_ACCESS,
          ROLE_POLICY_LISTS,
          POLICY_TEXTS,
          OPERATOR_POLICY_LISTS,
          POLICY_TEXTS_AFTER_DETACH,
          DEFERRED_POLICY_TEXTS,
          OPERATOR_MEMBERSHIPS,
          IDENTITIES,
          MEMBERSHIPS,
          ROLES,
          ENABLE_LOGINS,
          OPERATOR_ACCESS_LOSS ->
          true;
    };
  }
}
