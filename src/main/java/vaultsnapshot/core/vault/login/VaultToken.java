package vaultsnapshot.core.vault.login;

import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.vault.http.VaultRequest.TokenOrigin;

/** A Vault token. */
public record VaultToken(Secret value, Kind kind) {
  /** Decides whether the function revokes the token. */
  public enum Kind {
    /** From a login. The function revokes it. */
    SERVICE,
    /** From a login. It has a use limit, and Vault revokes it after the last use. */
    LIMITED,
    /** From a login. It expires, and Vault refuses to revoke it (400). */
    BATCH,
    /** From the user. The CLI doesn't revoke it. */
    GIVEN,
    /** From the Secrets Manager secret. The function doesn't revoke it. */
    STORED
  }

  public static VaultToken given(Secret value) {
    return new VaultToken(value, Kind.GIVEN);
  }

  public TokenOrigin origin() {
    return switch (kind) {
      case SERVICE, LIMITED, BATCH -> TokenOrigin.LOGIN;
      case GIVEN -> TokenOrigin.USER;
      case STORED -> TokenOrigin.SECRET;
    };
  }
}
