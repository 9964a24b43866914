package vaultsnapshot.recovery.write.references;

import vaultsnapshot.recovery.snapshot.Engine;

/**
 * The item that an ID belongs to.
 *
 * @param path the item's complete path
 * @param apiPath where the API has it, below its engine
 */
public record IdOwner(Kind kind, String path, Engine engine, String apiPath) {
  public enum Kind {
    IDENTITY,
    LOGIN_METHOD,
    /** An AppRole. Its ID is the alias that its logins get. */
    ROLE,
    /** An MFA method, an issuer or a key. */
    OTHER
  }

  /** Says what must be added to {@code recover} so that the item gets this ID back. */
  public String advice() {
    return switch (kind) {
      case IDENTITY, OTHER -> "with --exact --overwrite";
      case LOGIN_METHOD -> "as a whole";
      case ROLE -> "with its old role ID (if the role exists, that needs --old-credentials)";
    };
  }
}
