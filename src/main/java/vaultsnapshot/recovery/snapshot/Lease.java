package vaultsnapshot.recovery.snapshot;

import java.time.Instant;
import java.util.Optional;

/**
 * The lease of a dynamic secret or of a token. It contains no secret, but its strings are
 * user-supplied.
 *
 * @param namespace with a slash at its end; empty for the root namespace
 * @param id what {@code vault lease lookup} and {@code revoke} accept in that namespace. A token's
 *     ID ends with a salted hash of the token
 * @param loginRole the role of a token whose path doesn't name it, as with AppRole
 * @param end empty if it never expires
 * @param isRenewable whether a client may extend it. Its maximum TTL can still forbid that
 */
public record Lease(
    boolean isToken,
    String namespace,
    String id,
    Optional<String> loginRole,
    Optional<Instant> end,
    boolean isRenewable) {

  /**
   * Returns the path that issued the lease, with its namespace, such as {@code
   * team/database/creds/app}.
   */
  public String path() {
    return namespace + id.substring(0, Math.max(0, id.lastIndexOf('/')));
  }

  /**
   * Returns the label by which leases are grouped, such as {@code auth/approle/login (role web)}.
   */
  public String role() {
    return path() + loginRole.map(name -> " (role " + name + ")").orElse("");
  }

  /** Returns whether the lease has expired at this time, unless a client renews it. */
  public boolean endsBy(Instant time) {
    return end.filter(last -> !last.isAfter(time)).isPresent();
  }
}
