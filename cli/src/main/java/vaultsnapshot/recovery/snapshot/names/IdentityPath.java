package vaultsnapshot.recovery.snapshot.names;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The path of an entity or group, such as {@code team/identity/group/name/dev}.
 *
 * @param mountPath the identity mount's path, with its namespace
 * @param kind {@code entity} or {@code group}
 * @param name what follows {@code name/}, which can have slashes anywhere; absent for a path by ID,
 *     or a shorter prefix
 */
public record IdentityPath(String mountPath, String kind, Optional<String> name) {
  /** Accepts the repeated slashes of a typed path. */
  private static final Pattern PATH =
      Pattern.compile("(?s)((?:.*?/)??identity/+)(entity|group)/+(?:name/(.*)|.*)");

  public static Optional<IdentityPath> parse(String path) {
    return Optional.of(PATH.matcher(path))
        .filter(Matcher::matches)
        .map(parts ->
            new IdentityPath(parts.group(1), parts.group(2), Optional.ofNullable(parts.group(3))));
  }

  public static Optional<IdentityPath> parseNamePath(String path) {
    return parse(path).filter(identity -> identity.name().isPresent());
  }
}
