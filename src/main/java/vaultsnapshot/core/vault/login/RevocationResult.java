package vaultsnapshot.core.vault.login;

/** The result of revoking a token. */
public sealed interface RevocationResult {
  record Revoked() implements RevocationResult {}

  /** The token is a batch token, or it comes from the secret. */
  record NotNeeded(String reason) implements RevocationResult {}

  /** Renewing the stored token failed, so it will expire. The reason says what to change. */
  record NotRenewed(String reason) implements RevocationResult {}

  /** The token stays valid until it expires. The reason says what to change. */
  record Failed(String reason) implements RevocationResult {}
}
