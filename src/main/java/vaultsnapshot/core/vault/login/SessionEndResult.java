package vaultsnapshot.core.vault.login;

/** The result of revoking a token, or of renewing one that backups reuse. */
public sealed interface SessionEndResult {
  record Revoked() implements SessionEndResult {}

  /**
   * The token needs no revocation: it is a batch token, Vault revokes it at its use limit, or it is
   * stored in the Secrets Manager secret and every backup reuses it.
   */
  record NoNeedToRevoke(String reason) implements SessionEndResult {}

  /** The stored token couldn't be renewed, so it will expire. The reason says what to change. */
  record RenewalFailed(String reason) implements SessionEndResult {}

  /** The token stays valid until it expires. The reason says what to change. */
  record RevocationFailed(String reason) implements SessionEndResult {}
}
