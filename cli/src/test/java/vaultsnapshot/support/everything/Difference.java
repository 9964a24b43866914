package vaultsnapshot.support.everything;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Data that differs between two clusters.
 *
 * @param path the path of the data, such as {@code transit/keys/payments}
 */
public record Difference(String path, String expected, String actual) {
  /** Returns whether a text names the path or a folder that contains it. */
  public boolean isNamedIn(String text) {
    return Stream.iterate(
            Optional.of(path), Optional::isPresent, name -> name.flatMap(this::parent))
        .flatMap(Optional::stream)
        .anyMatch(name ->
            Pattern.compile("(?<![\\w/-])" + Pattern.quote(name) + "/?(?![\\w/-])")
                .matcher(text)
                .find());
  }

  /** Returns the folder that contains a path. {@code auth} and {@code sys} don't name any data. */
  private Optional<String> parent(String name) {
    return Optional.of(name.replaceFirst("/?[^/]*$", ""))
        .filter(folder -> !folder.matches("|auth|sys"));
  }
}
