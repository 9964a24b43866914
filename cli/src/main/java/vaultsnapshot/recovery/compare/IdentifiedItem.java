package vaultsnapshot.recovery.compare;

import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * The item that an ID identifies.
 *
 * @param path the item's Vault path, including its namespace
 * @param apiPath the API path at which the item can be read, relative to its mount
 */
public record IdentifiedItem(Kind kind, String path, NamespacedMount mount, String apiPath) {
  public enum Kind {
    IDENTITY,
    LOGIN_METHOD,
    /**
     * An AppRole role. Its ID is the entity alias that its logins get: the auth method's accessor
     * and the role ID.
     */
    ROLE,
    /**
     * Any other item with an ID: an MFA method, a PKI issuer, a key, or an item that others need by
     * name (see {@link ItemDependencies}).
     */
    OTHER
  }
}
