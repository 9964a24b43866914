package vaultsnapshot.recovery.restrictions;

import java.util.List;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The path of a policy rule, reduced to what all matching requests start with.
 *
 * @param prefix the namespace, and the path up to its first wildcard or template
 */
record PathPattern(String prefix) {
  /** An escape sequence could stand for a wildcard. */
  private static final Pattern VARIABLE_PART = Pattern.compile("(?s)([*+\\\\]|\\{\\{).*");

  static List<PathPattern> allIn(String namespace, List<String> rulePaths) {
    return rulePaths.stream()
        .map(path -> FullPath.of(namespace, VARIABLE_PART.matcher(path).replaceFirst("")).text())
        .map(PathPattern::new)
        .toList();
  }

  /** Errs towards true, and ignores which rule the server would prefer. */
  boolean overlaps(PathPattern other) {
    return prefix.startsWith(other.prefix) || other.prefix.startsWith(prefix);
  }
}
