package vaultsnapshot.account;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Finds the user's home directory as {@code vault} and the AWS CLI do. */
public final class HomeDirectory {
  private HomeDirectory() {}

  /** Returns {@code HOME}, or else the home in the user's passwd entry. */
  public static Optional<Path> find(Map<String, String> variables) {
    String home = variables.getOrDefault("HOME", "").strip();
    return home.isEmpty() ? fromPasswd() : Optional.of(Path.of(home));
  }

  /** Returns the home in the user's passwd entry. Without an entry, Java reports {@code ?}. */
  public static Optional<Path> fromPasswd() {
    return Optional.of(Path.of(System.getProperty("user.home", ""))).filter(Path::isAbsolute);
  }

  /**
   * Converts the name of a configuration file to a path, and expands a leading {@code ~/}.
   *
   * <p>Without a home, the result can't exist. A relative path would let whoever can write to the
   * working directory choose a token helper or a {@code credential_process}.
   */
  public static Path expandTilde(String name, Map<String, String> variables) {
    return name.startsWith("~/")
        ? Path.of(find(variables).map(Path::toString).orElse("/dev/null"), name.substring(2))
        : Path.of(name);
  }
}
