package vaultsnapshot.recovery.compare;

import vaultsnapshot.recovery.snapshot.NamespacedMount;

/**
 * The item that an ID belongs to.
 *
 * @param path the item's complete path
 * @param apiPath where the API has it, below its mount
 */
public record IdOwner(Kind kind, String path, NamespacedMount mount, String apiPath) {
  public enum Kind {
    IDENTITY,
    LOGIN_METHOD,
    /** An AppRole. Its ID is the alias that its logins get. */
    ROLE,
    /** An MFA method, an issuer, a key, or one of the {@link Dependencies}. */
    OTHER
  }
}
