package vaultsnapshot.core.secret;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import vaultsnapshot.core.config.Secret;

/**
 * The credentials for a Vault cluster, with one Java record for each auth method. In each record,
 * {@code mount} is the path of the auth method, without {@code auth/}.
 *
 * <p>{@link ClusterSecretReader} reads the credentials from the Secrets Manager secret, and {@code
 * LoginApi} sends the login request.
 */
public sealed interface Login {
  /** Returns the auth method's name, such as {@code approle}. */
  default String method() {
    return getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }

  /** An existing Vault token that the user provides. This program never revokes it. */
  record Token(Secret token) implements Login {}

  /** An AppRole login. A role with {@code bind_secret_id=false} needs no secret id. */
  record AppRole(String mount, String roleId, Optional<Secret> secretId) implements Login {}

  record Userpass(String mount, String username, Secret password) implements Login {}

  record Ldap(String mount, String username, Secret password) implements Login {}

  /** A login with the client certificate of the TLS connection. */
  record Cert(String mount, Optional<String> role) implements Login {}

  /**
   * A login with the function's IAM role. The function signs a GetCallerIdentity request, and Vault
   * sends it to STS.
   *
   * @param serverId the value of the header X-Vault-AWS-IAM-Server-ID, if Vault requires it
   * @param stsRegion the Region of the STS endpoint; empty for the global endpoint, whose requests
   *     are signed for us-east-1
   * @param blankLoginKeys the secret's blank keys that would have selected another auth method if
   *     they had a value. A failed login's error names them
   */
  record Aws(
      String mount,
      Optional<String> role,
      Optional<String> serverId,
      Optional<String> stsRegion,
      List<String> blankLoginKeys)
      implements Login {}

  record Jwt(String mount, Optional<String> role, Secret jwt) implements Login {}
}
