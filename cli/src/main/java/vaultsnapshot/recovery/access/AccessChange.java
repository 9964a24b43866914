package vaultsnapshot.recovery.access;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The details that a plan shows for a change that concerns access: who is affected, as far as that
 * is known.
 *
 * @param holderCounts what the changed policy is attached to; empty if the item isn't a policy
 * @param secretIds the AppRole secret IDs that become valid again
 * @param isAtOtherPath whether the item is written to another path than it has in the snapshot,
 *     where only that path shows that it concerns access. A saved plan doesn't store this
 */
public record AccessChange(
    Optional<HolderCounts> holderCounts, List<SecretId> secretIds, boolean isAtOtherPath) {
  public static final AccessChange WITHOUT_DETAILS = new AccessChange(Optional.empty(), List.of());
  static final AccessChange AT_OTHER_PATH =
      new AccessChange(Optional.empty(), List.of(), /* isAtOtherPath= */ true);

  public AccessChange(Optional<HolderCounts> holderCounts, List<SecretId> secretIds) {
    this(holderCounts, secretIds, /* isAtOtherPath= */ false);
  }

  /**
   * What a policy is attached to in the running cluster.
   *
   * @param counts the number of users, roles, entities and so on that have the policy, by kind,
   *     such as {@code role}
   * @param gap the reason why the counts are incomplete; empty if they are complete
   */
  public record HolderCounts(Map<String, Integer> counts, Optional<IncompleteReason> gap) {}

  public enum IncompleteReason {
    /** The policy is {@code default}, which Vault attaches to tokens automatically. */
    DEFAULT_POLICY,
    PERMISSION_DENIED,
    /**
     * The users, roles, entities and groups that have the policy can only be counted in a snapshot:
     * there are too many to read through the API, one of them can't be read, or an auth method has
     * an unknown API.
     */
    NEEDS_SNAPSHOT
  }
}
