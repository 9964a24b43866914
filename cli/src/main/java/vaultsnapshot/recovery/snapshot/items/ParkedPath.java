package vaultsnapshot.recovery.snapshot.items;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The path at which a pause parks a user's rate limit quota. No request has such a path, so the
 * quota limits nothing there. The path holds what is needed to put the quota back.
 *
 * @param quotaName keeps the paths of two quotas apart, because Vault allows only one for each path
 * @param originalPath the path that the quota limited. Vault drops a trailing slash, which it also
 *     doesn't need
 */
public record ParkedPath(String quotaName, boolean isInheritable, String originalPath) {
  private static final String PREFIX = "sys/vault-snapshot-parked/";
  private static final Pattern FORMAT = Pattern.compile(PREFIX + "([^/]+)/([01])/?(.*)");

  /** Returns empty unless a quota with this path is parked. */
  public static Optional<ParkedPath> parse(String path) {
    Matcher parts = FORMAT.matcher(path);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(new ParkedPath(parts.group(1), parts.group(2).equals("1"), parts.group(3)));
  }

  public String text() {
    return "%s%s/%s/%s".formatted(PREFIX, quotaName, isInheritable ? "1" : "0", originalPath);
  }
}
