package vaultsnapshot.cli.context;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/**
 * Parses a secret's path in any form that {@code vault kv get} accepts. A trailing slash is kept,
 * because {@code recover} then recovers the whole prefix. Trailing spaces are kept, because names
 * can end with them.
 */
public final class VaultPathConverter implements ITypeConverter<String> {
  /** The longest storage key that Vault's integrated storage accepts. */
  private static final int MAX_LENGTH = 32_768;

  /** Looking up a path's mount and its KV storage key takes time for each of its parents. */
  private static final int MAX_SEGMENTS = 256;

  /** Removes whitespace and slashes at both ends, and repeated slashes. */
  public static String trimSlashes(String path) {
    return path.strip().replaceAll("/+", "/").replaceAll("^/|/\\z", "");
  }

  /** Converts an optional positional parameter, for which picocli would hide the error. */
  public static List<String> parseAll(List<String> typedPaths) throws InvalidInputException {
    for (String path : typedPaths) {
      Optional<String> problem = findProblem(path);
      if (problem.isPresent()) {
        throw new InvalidInputException("PATH " + problem.get());
      }
    }
    return typedPaths.stream().map(VaultPathConverter::normalize).toList();
  }

  /** Returns why a path is refused, as a sentence without its subject. */
  public static Optional<String> findProblem(String text) {
    if (trimSlashes(text).isEmpty()) {
      return Optional.of("is empty. Specify a secret's path, such as secret/app/db");
    }
    if (text.length() > MAX_LENGTH
        || text.chars().filter(each -> each == '/').count() + 1 > MAX_SEGMENTS) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "is too long. A path can have %d segments and %,d characters",
              MAX_SEGMENTS,
              MAX_LENGTH));
    }
    // Without TEAM, secret/$TEAM/ would select the secrets of all teams.
    if (text.stripTrailing().endsWith("//") && !identityName(text).stripTrailing().endsWith("//")) {
      return Optional.of(
          "ends with two slashes, perhaps from an unset variable. Add the missing name, or end it with one slash to select everything under it");
    }
    return Optional.empty();
  }

  @Override
  public String convert(String text) {
    Optional<String> problem = findProblem(text);
    if (problem.isPresent()) {
      throw new TypeConversionException("The path " + problem.get());
    }
    return normalize(text);
  }

  private static String identityName(String path) {
    return IdentityPath.parse(path).flatMap(IdentityPath::name).orElse("");
  }

  /** Removes leading whitespace, and leading and repeated slashes. Checks nothing. */
  public static String normalize(String text) {
    String path = text.stripLeading();
    // The slashes in an entity's or group's name stay: "/admins" and "admins" are different groups.
    int nameStart = path.length() - identityName(path).length();
    return path.substring(0, nameStart).replaceAll("/+", "/").replaceFirst("^/", "")
        + path.substring(nameStart);
  }
}
