package vaultsnapshot.core.vault;

import java.util.regex.Pattern;

/**
 * Checks whether a Vault path can be used in a URL. Names of entities, groups and role IDs are set
 * in a request body, so not all of them can. Keycloak's group names, for example, begin with a
 * slash.
 */
public final class UrlPaths {
  /** Servers reject or redirect empty and relative segments, and reject unprintable characters. */
  private static final Pattern UNUSABLE = Pattern.compile("//|/\\.\\.?(/|$)|[\\p{C}\\p{Z}&&[^ ]]");

  private UrlPaths() {}

  public static boolean worksInRequest(String path) {
    return !UNUSABLE.matcher(path).find();
  }

  /**
   * Returns whether a path also works with the {@code vault} CLI, which trims trailing slashes and
   * spaces, and would then act on another item.
   */
  public static boolean worksInCommand(String path) {
    return worksInRequest(path) && !path.endsWith("/") && !path.endsWith(" ");
  }
}
