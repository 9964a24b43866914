package vaultsnapshot.recovery.snapshot.paths;

import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * The item or prefix that a typed path means.
 *
 * @param typed the path as typed, relative to the user's namespace
 */
public record Translation(String typed, FullPath meant, Kind kind) {
  /** What the user has typed. */
  public enum Kind {
    /** A KV v2 path whose only difference is the API's {@code data/} or {@code metadata/}. */
    KV_API_PATH,
    /** Any other API endpoint, or a policy's glob. */
    ENDPOINT,
    URL,
    /** An SSH engine's {@code config/ca}, which is several items in OpenBao. */
    SSH_CA
  }

  /** Returns whether the meant path can be typed in this namespace. */
  public boolean isIn(String namespace) {
    return meant.text().startsWith(FullPath.prefixOf(namespace));
  }

  /** Returns a sentence that tells a user in this namespace which path to use. */
  public String advice(String namespace) {
    String path = Printable.shellWord(isIn(namespace) ? meant.typedIn(namespace) : meant.text());
    String use = (isIn(namespace) ? "use " : "unset VAULT_NAMESPACE and use ") + path;
    return switch (kind) {
      case KV_API_PATH, ENDPOINT ->
          "If %s is from a policy or an API request, %s instead."
              .formatted(Printable.shellWord(typed), use);
      case URL ->
          "Instead of the URL on %s, %s as the path."
              .formatted(Printable.line(VaultUrl.parse(typed).orElseThrow().host()), use);
      case SSH_CA ->
          "OpenBao stores %s as an issuer and a setting, so %s instead."
              .formatted(Printable.shellWord(typed), use);
    };
  }
}
