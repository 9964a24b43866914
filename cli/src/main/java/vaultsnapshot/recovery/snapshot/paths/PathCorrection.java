package vaultsnapshot.recovery.snapshot.paths;

import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The item or prefix that a typed path means.
 *
 * @param typedPath the path as typed, relative to the user's namespace
 */
public record PathCorrection(String typedPath, FullPath correctedPath, Kind kind) {
  /** What the user has typed. */
  public enum Kind {
    /** A KV v2 path whose only difference is the API's {@code data/} or {@code metadata/}. */
    KV_API_PATH,
    /** Any other API endpoint, or a policy's glob. */
    ENDPOINT_OR_GLOB,
    URL,
    /** An SSH engine's {@code config/ca}, which is several items in OpenBao. */
    SSH_CA
  }

  public boolean isInNamespace(String namespace) {
    return correctedPath.text().startsWith(FullPath.namespacePrefix(namespace));
  }

  /** Returns a sentence that tells a user in this namespace which path to use. */
  public String advice(String namespace) {
    String path =
        TerminalText.shellQuote(
            isInNamespace(namespace) ? correctedPath.relativeTo(namespace) : correctedPath.text());
    String instruction =
        (isInNamespace(namespace) ? "use " : "unset VAULT_NAMESPACE and use ") + path;
    return switch (kind) {
      case KV_API_PATH, ENDPOINT_OR_GLOB ->
          "If %s is from a policy or an API request, %s instead."
              .formatted(TerminalText.shellQuote(typedPath), instruction);
      case URL ->
          "Instead of the URL on %s, %s as the path."
              .formatted(
                  TerminalText.escapeLine(VaultUrl.parse(typedPath).orElseThrow().host()),
                  instruction);
      case SSH_CA ->
          "OpenBao stores %s as an issuer and a setting, so %s instead."
              .formatted(TerminalText.shellQuote(typedPath), instruction);
    };
  }
}
