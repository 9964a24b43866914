package vaultsnapshot.core.vault.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.TerminalText;

/** The sentence that says which request got a 403, because Vault's own message doesn't. */
public final class DeniedRequest {
  private static final String LABEL = "Denied request: ";
  private static final Pattern DENIED_ITEM_PATH =
      Pattern.compile("(" + LABEL + "\\w+ '(?:[^/']+/){1,2}).*?'\\.");

  private DeniedRequest() {}

  /** Returns the sentence without its period. It has the path as a policy would list it. */
  static String describe(VaultRequest request) {
    String verb =
        switch (request.operation().method()) {
          case "POST" -> "write";
          case "DELETE" -> "delete";
          default -> request.path().endsWith("?list=true") ? "list" : "read";
        };
    String encodedPath = request.path().replaceFirst("^/v1/", "").replaceFirst("\\?.*", "");
    String path = URLDecoder.decode(encodedPath.replace("+", "%2B"), StandardCharsets.UTF_8);
    return "%s%s '%s'".formatted(LABEL, verb, TerminalText.escapeLine(path));
  }

  /**
   * Cuts the denied path in a message down to its mount and endpoint, so that the denials of
   * similar items compare as equal.
   */
  public static String withoutItemPath(String message) {
    return DENIED_ITEM_PATH.matcher(message).replaceFirst("$1");
  }

  /** Rewords the message of one item for a list of items with similar denials. */
  public static String rewordAsExample(String message) {
    return message.replace(LABEL, "First denied request: ");
  }
}
