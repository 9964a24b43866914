package vaultsnapshot.recovery.snapshot.leases;

import java.time.Instant;
import java.util.Optional;

/**
 * The lease of a dynamic secret or of a token. It contains no secret, but its strings are
 * user-supplied, so escape them for printing.
 *
 * @param namespace the namespace's path with a trailing slash; empty for the root namespace
 * @param id the lease ID, as {@code vault lease lookup} and {@code revoke} accept it in that
 *     namespace. A token's lease ID ends with a salted hash of the token
 * @param loginRole the role that a token logged in with, if known. Some login paths, such as
 *     AppRole's, don't name the role
 * @param expiresAt when the lease expires; empty if it never does
 * @param isRenewable whether a client may extend the lease. Its maximum TTL can still forbid that
 */
public record Lease(
    boolean isToken,
    String namespace,
    String id,
    Optional<String> loginRole,
    Optional<Instant> expiresAt,
    boolean isRenewable) {
  /** Returns the full path that issued the lease, such as {@code team/database/creds/app}. */
  public String issuingPath() {
    return namespace + id.substring(0, Math.max(0, id.lastIndexOf('/')));
  }

  /** Returns the issuing path and the role, such as {@code auth/approle/login (role web)}. */
  public String pathAndRole() {
    return issuingPath() + loginRole.map(name -> " (role " + name + ")").orElse("");
  }

  /** Returns whether the lease will have expired by the given time, unless a client renews it. */
  public boolean expiresBy(Instant time) {
    return expiresAt.filter(expiry -> !expiry.isAfter(time)).isPresent();
  }
}
