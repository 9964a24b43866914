package vaultsnapshot.recovery.snapshot.paths;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL that a user has typed in place of a path. It is only text: its host is never contacted.
 *
 * @param encodedPath the still encoded path, with its leading slash
 * @param namespace the UI's {@code namespace} parameter; empty for the root namespace
 * @param isListRequest whether the query makes it a LIST request
 */
public record VaultUrl(String host, String encodedPath, String namespace, boolean isListRequest) {
  /** Accepts one slash after the scheme, because the CLI merges the repeated slashes of a path. */
  private static final Pattern URL =
      Pattern.compile(
          "(?is)https?:/+(?:[^/?#]*@)?(?<host>\\[[^/\\]]*]|[^/:?#]+)[^/?#]*(?<path>[^?#]*)(?<query>[^#]*).*");

  private static final Pattern NAMESPACE = Pattern.compile("[?&]namespace=([^&]*)");

  public static Optional<VaultUrl> parse(String typedText) {
    Matcher url = URL.matcher(typedText.strip());
    if (!url.matches()) {
      return Optional.empty();
    }
    Matcher parameter = NAMESPACE.matcher(url.group("query"));
    String namespace = parameter.find() ? decode(parameter.group(1)).replaceAll("^/+|/+$", "") : "";
    return Optional.of(
        new VaultUrl(
            url.group("host"),
            url.group("path"),
            namespace.equals("root") ? "" : namespace,
            url.group("query").matches("(?is).*[?&]list=(true|1)(&.*)?")));
  }

  /** Returns whether this is a page of the web UI. A secret's name can look like one. */
  boolean isUiPage() {
    return encodedPath.replaceFirst("(?s)/v1/.*", "").contains("/ui/vault/");
  }

  /** Decodes percent escapes. As in a browser's address bar, a lone % and a + are literal. */
  static String decode(String text) {
    return URLDecoder.decode(
        text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
  }
}
