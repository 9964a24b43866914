package vaultsnapshot.core.vault.login;

import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.vault.http.VaultRequest.TokenOrigin;

/** A Vault token. */
public record VaultToken(Secret value, Kind kind) {
  /** The token's origin and type, which decide whether the backup function revokes it after use. */
  public enum Kind {
    /** A service token from a login. The backup function revokes it after use. */
    SERVICE,
    /** A use-limited token from a login. Vault revokes it after its last use. */
    USE_LIMITED,
    /** A batch token from a login. It is left to expire: Vault refuses to revoke it (400). */
    BATCH,
    /** A token that the user gave to the CLI, which doesn't revoke it. */
    FROM_USER,
    /** A token in the Secrets Manager secret. Every backup reuses it, so it isn't revoked. */
    STORED
  }

  public static VaultToken fromUser(Secret value) {
    return new VaultToken(value, Kind.FROM_USER);
  }

  public TokenOrigin origin() {
    return switch (kind) {
      case SERVICE, USE_LIMITED, BATCH -> TokenOrigin.LOGIN;
      case FROM_USER -> TokenOrigin.USER;
      case STORED -> TokenOrigin.STORED;
    };
  }
}
