package vaultsnapshot.core.vault;

import java.util.regex.Pattern;

/**
 * Entities, groups and role IDs get their names in a request's body, so not every name works in a
 * URL. Keycloak's groups begin with a slash.
 */
public final class UrlPaths {
  /** Servers reject or redirect empty and relative segments, and reject unprintable characters. */
  private static final Pattern UNUSABLE = Pattern.compile("//|/\\.\\.?(/|$)|[\\p{C}\\p{Z}&&[^ ]]");

  private UrlPaths() {}

  public static boolean worksInRequest(String path) {
    return !UNUSABLE.matcher(path).find();
  }

  /** The {@code vault} CLI also trims a path's end, and would then act on another item. */
  public static boolean worksInCommand(String path) {
    return worksInRequest(path) && !path.endsWith("/") && !path.endsWith(" ");
  }
}
