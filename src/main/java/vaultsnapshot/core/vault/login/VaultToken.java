package vaultsnapshot.core.vault.login;

import vaultsnapshot.core.config.Secret;

/** A Vault token. */
public record VaultToken(Secret value, Kind kind) {
  /** Decides whether the function revokes the token. */
  public enum Kind {
    /** From a login. The function revokes it. */
    SERVICE,
    /** From a login. It works only for some requests, and Vault revokes it after the last one. */
    LIMITED,
    /** From a login. It expires, and Vault refuses to revoke it (400). */
    BATCH,
    /** From the secret. The function doesn't revoke it. */
    GIVEN
  }

  public static VaultToken given(Secret value) {
    return new VaultToken(value, Kind.GIVEN);
  }
}
