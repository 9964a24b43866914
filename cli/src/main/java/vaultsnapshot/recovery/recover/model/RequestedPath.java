package vaultsnapshot.recovery.recover.model;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * A path that the user has asked to recover.
 *
 * @param path the Vault path in the snapshot. With a trailing slash, it selects all items below it
 * @param target the Vault path to write to. It differs from the source path only with {@code --to}
 * @param onlyPlace whether to only move a mount back to this path, without recovering its contents.
 *     Only a {@code --paths} file sets it, and saved plans store this name
 */
public record RequestedPath(String path, String target, boolean onlyPlace) {
  private static final Pattern POLICY_PATH = Pattern.compile("sys/polic(?:y|ies/acl)(?:/(.*))?");

  public static RequestedPath of(String path) {
    return of(path, Optional.empty());
  }

  /**
   * Normalizes the paths that the user typed, so that they match the paths of a snapshot's items.
   *
   * @param target the destination from {@code --to}, if given. As with {@code cp}, a single item
   *     keeps its name if the destination ends with a slash
   */
  public static RequestedPath of(String path, Optional<String> target) {
    String sourcePath = normalize(path);
    String targetPath = target.map(RequestedPath::normalize).orElse(sourcePath);
    if (sourcePath.endsWith("/") && !targetPath.endsWith("/")) {
      targetPath += "/";
    } else if (!sourcePath.endsWith("/") && targetPath.endsWith("/")) {
      targetPath += sourcePath.substring(sourcePath.lastIndexOf('/') + 1);
    }
    return new RequestedPath(sourcePath, targetPath, /* onlyPlace= */ false);
  }

  /** Each policy has two API paths, and policy and workflow names are stored in lower case. */
  private static String normalize(String path) {
    if (path.startsWith("sys/workflows/manage/")) {
      return path.toLowerCase(Locale.ROOT);
    }
    Matcher policy = POLICY_PATH.matcher(path);
    if (!policy.matches()) {
      return path;
    }
    return new PolicyName(Objects.requireNonNullElse(policy.group(1), "")).pathIn("").text();
  }

  public boolean isPrefix() {
    return path.endsWith("/");
  }

  public boolean hasOtherTarget() {
    return !path.equals(target);
  }

  public RequestedPath asPrefix() {
    return isPrefix() ? this : new RequestedPath(path + "/", target + "/", onlyPlace);
  }

  /** Returns whether {@code part} is this path or lies below it, ignoring trailing slashes. */
  public boolean contains(RequestedPath part) {
    return part.asPrefix().path.startsWith(asPrefix().path);
  }

  /** Returns whether both are entities or groups, so that one could be a member of the other. */
  public boolean mayBeRelated(RequestedPath other) {
    return isIdentity() && other.isIdentity();
  }

  /** Returns whether excluding this path can narrow a recovery of the given paths. */
  public boolean canBeExcludedFrom(List<RequestedPath> paths) {
    return paths.stream()
        .anyMatch(path -> path.contains(this) || path.mayBeRelated(this) || mayRestrict(path));
  }

  /** Returns whether this can be the exact path of what restricted an item at the other path. */
  public boolean mayRestrict(RequestedPath other) {
    boolean isLogin = other.path.matches("(?s)(.*/)?auth/.*");
    boolean isPolicyOrEnforcement =
        path.matches("(?s)(.*/)?(sys/policies/acl|identity/mfa/login-enforcement)/.*[^/]");
    return isPolicyOrEnforcement
        ? isLogin || other.path.matches("(?s)(.*/)?identity(/.*)?")
        : isLogin && isIdentity();
  }

  public boolean isIdentity() {
    return IdentityPath.parse(path).isPresent();
  }

  public RequestedPath withNamespacePrefix(String prefix) {
    return new RequestedPath(prefix + path, prefix + target, onlyPlace);
  }

  /**
   * Repeats {@link #of} on the part after the namespace {@code prefix}, which is known only once
   * the snapshot is open. Skips a mount move, the namespace itself, and a target outside it.
   */
  public RequestedPath normalizedInNamespace(String prefix) {
    if (onlyPlace || path.equals(prefix) || !target.startsWith(prefix)) {
      return this;
    }
    int start = prefix.length();
    return of(path.substring(start), Optional.of(target.substring(start)))
        .withNamespacePrefix(prefix);
  }

  /** The target changes too, unless the item is recovered to another path. */
  public RequestedPath withSnapshotPath(String storedPath) {
    return new RequestedPath(storedPath, hasOtherTarget() ? target : storedPath, onlyPlace);
  }

  /** Removes trailing whitespace and a trailing slash, as {@code vault kv get} does. */
  public RequestedPath withoutTrailingSlashOrSpace() {
    if (path.stripTrailing().endsWith("//")) {
      return this; // An entity's or group's name. With one slash less, it would select others.
    }
    return new RequestedPath(trimEnd(path), trimEnd(target), onlyPlace);
  }

  private static String trimEnd(String path) {
    return path.stripTrailing().replaceFirst("/\\z", "");
  }

  public String targetOf(String item) {
    return target + item.substring(path.length());
  }
}
