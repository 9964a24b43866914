package vaultsnapshot.recovery.recover.model;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A path that the user has asked for.
 *
 * @param path a path in the snapshot. With a slash at its end, it means a folder or a mount
 * @param target where it goes. It differs only with {@code --to}
 * @param onlyPlace whether it selects only a mount's location, and not its contents
 */
public record WantedPath(String path, String target, boolean onlyPlace) {
  private static final Pattern POLICY = Pattern.compile("sys/polic(?:y|ies/acl)(?:/(.*))?");

  public static WantedPath of(String path) {
    return of(path, Optional.empty());
  }

  /**
   * Returns a path as the snapshot spells it.
   *
   * @param target where it goes. Like in {@code cp}, a folder keeps the name of a single item
   */
  public static WantedPath of(String path, Optional<String> target) {
    String from = spell(path);
    String to = target.map(WantedPath::spell).orElse(from);
    if (from.endsWith("/") && !to.endsWith("/")) {
      to += "/";
    } else if (!from.endsWith("/") && to.endsWith("/")) {
      to += from.substring(from.lastIndexOf('/') + 1);
    }
    return new WantedPath(from, to, false);
  }

  /** Policies have two paths in the API. Their names and those of workflows are in lower case. */
  private static String spell(String path) {
    if (path.startsWith("sys/workflows/manage/")) {
      return path.toLowerCase(Locale.ROOT);
    }
    Matcher policy = POLICY.matcher(path);
    if (!policy.matches()) {
      return path;
    }
    return "sys/policies/acl/"
        + Objects.requireNonNullElse(policy.group(1), "").toLowerCase(Locale.ROOT);
  }

  public boolean isFolder() {
    return path.endsWith("/");
  }

  /** Returns whether the item is recovered to another path. */
  public boolean isCopy() {
    return !path.equals(target);
  }

  public WantedPath asFolder() {
    return isFolder() ? this : new WantedPath(path + "/", target + "/", onlyPlace);
  }

  /** Returns whether {@code part} is this path, or in the folder of this name. */
  public boolean contains(WantedPath part) {
    return part.asFolder().path.startsWith(asFolder().path);
  }

  /** Returns whether both are entities or groups, so that a membership can link them. */
  public boolean mayLinkTo(WantedPath other) {
    return isIdentity() && other.isIdentity();
  }

  public boolean isIdentity() {
    return path.matches("(?s)(.+/)?identity/(entity|group)/.*");
  }

  /** Returns a copy with the prefix of the namespace in which the user typed the path. */
  public WantedPath withPrefix(String prefix) {
    return new WantedPath(prefix + path, prefix + target, onlyPlace);
  }

  /**
   * Returns the path as {@link #of} normalizes it, now that the snapshot shows where its namespace
   * ends.
   */
  public WantedPath spelledIn(String namespacePrefix) {
    if (onlyPlace || path.equals(namespacePrefix) || !target.startsWith(namespacePrefix)) {
      return this;
    }
    int start = namespacePrefix.length();
    return of(path.substring(start), Optional.of(target.substring(start)))
        .withPrefix(namespacePrefix);
  }

  /** Returns a copy with the spelling that the snapshot has for the same item. */
  public WantedPath storedAs(String spelling) {
    return new WantedPath(spelling, isCopy() ? target : spelling, onlyPlace);
  }

  /** Removes trailing whitespace and a trailing slash, as {@code vault kv get} does. */
  public WantedPath stripped() {
    return new WantedPath(
        path.replaceFirst("/?\\s*$", ""), target.replaceFirst("/?\\s*$", ""), onlyPlace);
  }

  /** Returns the target path of an item at or below this path. */
  public String targetOf(String item) {
    return target + item.substring(path.length());
  }
}
