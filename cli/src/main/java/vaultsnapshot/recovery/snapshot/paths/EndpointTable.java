package vaultsnapshot.recovery.snapshot.paths;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * Maps API endpoints to the items that they use, such as transit's {@code encrypt/app} to {@code
 * keys/app}. A mount kind is {@code KV v1}, {@code KV v2}, another engine's type, or {@code auth/}
 * and a type.
 */
final class EndpointTable {
  private static final List<Row> ROWS =
      List.of(
          row(
              Mount.KV_V2, // In a policy, the wildcard + can stand for data, metadata and so on.
              "(?:data|metadata|detailed-metadata|subkeys|delete|undelete|destroy|\\+)/(.*)",
              "$1"),
          row(
              "transit",
              "(?:encrypt|decrypt|rewrap|sign|verify|hmac|cmac|derive-key|backup|restore)/NAME(?:/[^/]+)?",
              "keys/$1"),
          row("transit", "(?:datakey|export|byok-export)/[^/]+/NAME(?:/[^/]+)?", "keys/$1"),
          row("transit", "keys/NAME/[^/]+", "keys/$1"),
          row(
              "gcpkms",
              "(?:encrypt|decrypt|reencrypt|sign|verify|pubkey|keys/(?:config|rotate|trim))/NAME",
              "keys/$1"),
          row("totp", "code/NAME", "keys/$1"),
          row("pki", "(?:issuer/[^/]+/)?(?:issue|sign|sign-verbatim)/NAME", "roles/$1"),
          row("pki", "(?:issuer/[^/]+/)?roles/NAME/acme/.+", "roles/$1"),
          row("pki", "cel/(?:issue|sign)/NAME", "cel/roles/$1"),
          row("ssh", "(?:issue|sign)/NAME", "roles/$1"),
          row(
              "ad|aws|azure|consul|database|kubernetes|mongodbatlas|rabbitmq|ssh",
              "creds/NAME",
              "roles/$1"),
          row("alicloud|ldap|openldap|nomad|terraform", "creds/(.+)", "role/$1"),
          row("aws", "sts/NAME", "roles/$1"),
          row("aws|database", "static-creds/NAME", "static-roles/$1"),
          row("database", "rotate-role/NAME", "static-roles/$1"),
          row("database", "(?:reset|rotate-root)/NAME", "config/$1"),
          row("ad", "rotate-role/NAME", "roles/$1"),
          row("terraform", "rotate-role/NAME", "role/$1"),
          row("ldap|openldap", "(?:static-cred|rotate-role)/(.+)", "static-role/$1"),
          row(
              "ad|ldap|openldap",
              "library/(?:manage/)?(.+)/(?:check-out|check-in|status)",
              "library/$1"),
          row("gcp", "(roleset|static-account|impersonated-account)/NAME/[^/]+", "$1/$2"),
          row("gcp", "(?:token|key)/NAME", "roleset/$1"),
          row("identity", "oidc/token/NAME", "oidc/role/$1"),
          row("identity", "oidc/(key|provider)/NAME/.+", "oidc/$1/$2"),
          row("system", "policy/(.*)", "policies/acl/$1"),
          row("system", "policies/password/NAME/generate", "policies/password/$1"),
          row("auth/(approle|aws|gcp)", "role/NAME/.+", "role/$1"),
          row("auth/(userpass|ldap|okta|radius)", "login/NAME", "users/$1"),
          row("auth/userpass", "users/NAME/(?:password|policies)", "users/$1"),
          row("auth/oci", "login/NAME", "role/$1"),
          row("auth/token", "create/NAME", "roles/$1"));

  private record Row(Pattern mountKindPattern, Pattern endpointPattern, String itemTemplate) {}

  private EndpointTable() {}

  /** Creates a row from regular expressions, in which NAME captures one path segment. */
  private static Row row(String mountKinds, String endpoint, String itemTemplate) {
    return new Row(
        Pattern.compile(mountKinds),
        Pattern.compile(endpoint.replace("NAME", "([^/]+)"), Pattern.DOTALL),
        itemTemplate);
  }

  /** Returns the item of the first matching row. Both paths are relative to the mount. */
  static Optional<String> itemPathOf(String mountKind, String endpoint) {
    for (Row row : ROWS) {
      Matcher match = row.endpointPattern().matcher(endpoint);
      if (row.mountKindPattern().matcher(mountKind).matches() && match.matches()) {
        return Optional.of(match.replaceFirst(row.itemTemplate()));
      }
    }
    return Optional.empty();
  }
}
