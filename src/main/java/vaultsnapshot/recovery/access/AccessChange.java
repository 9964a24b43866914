package vaultsnapshot.recovery.access;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Who is affected by an access change, as far as that is known.
 *
 * @param attachments present for a policy
 * @param secretIds the secret IDs that become valid again
 */
public record AccessChange(Optional<Attachments> attachments, List<SecretId> secretIds) {
  public static final AccessChange PLAIN = new AccessChange(Optional.empty(), List.of());

  /**
   * What a policy is attached to now.
   *
   * @param counts by kind, such as {@code role}
   * @param gap why the counts are incomplete
   */
  public record Attachments(Map<String, Integer> counts, Optional<Gap> gap) {}

  public enum Gap {
    /** Vault attaches the policy {@code default} to tokens by itself. */
    DEFAULT_POLICY,
    PERMISSION_DENIED,
    /**
     * The policy's holders can only be counted in a snapshot: there are too many to read through
     * the API, or an auth method has an unknown API.
     */
    NEEDS_SNAPSHOT
  }
}
