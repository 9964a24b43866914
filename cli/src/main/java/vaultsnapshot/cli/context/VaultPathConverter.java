package vaultsnapshot.cli.context;

import java.util.List;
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

  /** Removes whitespace and slashes at both ends, and repeated slashes. */
  public static String trimSlashes(String path) {
    return path.strip().replaceAll("^/+|/+$", "").replaceAll("/+", "/");
  }

  /** Converts an optional positional parameter, for which picocli would hide the error. */
  public static List<String> parseAll(List<String> typedPaths) throws InvalidInputException {
    try {
      return typedPaths.stream().map(new VaultPathConverter()::convert).toList();
    } catch (TypeConversionException emptyPath) {
      throw new InvalidInputException("PATH is empty. " + emptyPath.getMessage());
    }
  }

  @Override
  public String convert(String text) {
    if (trimSlashes(text).isEmpty()) {
      throw new TypeConversionException("Specify a secret's path, such as secret/app/db");
    }
    String path = text.stripLeading();
    // The slashes in an entity's or group's name stay: "/admins" and "admins" are different groups.
    int nameStart =
        path.length() - IdentityPath.parse(path).flatMap(IdentityPath::name).orElse("").length();
    return path.substring(0, nameStart).replaceAll("/+", "/").replaceFirst("^/", "")
        + path.substring(nameStart);
  }
}
