package vaultsnapshot.recovery.cluster;

import java.util.regex.Pattern;

/**
 * Checks whether a Vault path can be used in a URL. Entity names, group names and role IDs are set
 * in a request body, so they can contain text that a URL's path can't. Keycloak's group names, for
 * example, begin with a slash.
 */
public final class UrlPaths {
  /**
   * Matches what a request's path can't contain: empty segments and the segments "." and "..",
   * which servers reject or redirect, and unprintable characters, which they reject.
   */
  private static final Pattern UNUSABLE_PATH_PART =
      Pattern.compile("//|/\\.\\.?(/|$)|[\\p{C}\\p{Z}&&[^ ]]");

  private UrlPaths() {}

  public static boolean worksInUrl(String path) {
    return !UNUSABLE_PATH_PART.matcher(path).find();
  }

  /** The {@code vault} CLI trims trailing slashes and spaces, and would act on another item. */
  public static boolean worksInVaultCli(String path) {
    return worksInUrl(path) && !path.endsWith("/") && !path.endsWith(" ");
  }
}
