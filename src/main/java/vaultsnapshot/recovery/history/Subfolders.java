package vaultsnapshot.recovery.history;

import java.util.Optional;
import java.util.regex.Pattern;

/** Which subfolders a history reads. Any other may be another cluster's. */
public enum Subfolders {
  /** Those without letters, such as {@code 2027/01/}. */
  PRIMARY("\\P{L}*"),

  /**
   * Also the secondary ones: retention tiers and timestamps. Jobs keep copies and other backups
   * there, so their files rank lower, and an unreadable one stops no command.
   */
  WITH_SECONDARY(
      "\\P{L}*|(?i:hourly|daily|weekly|monthly|yearly)|\\d{4}[-_.]?\\d\\d[-_.]?\\d\\dT?\\P{L}++Z?\\P{L}*");

  private final Pattern names;

  Subfolders(String names) {
    this.names = Pattern.compile(names);
  }

  boolean reads(String folderName) {
    return names.matcher(folderName).matches();
  }

  /** Returns the outermost subfolder in a relative name that isn't read, with a trailing slash. */
  Optional<String> skippedIn(String name) {
    int start = 0;
    for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', start)) {
      if (!reads(name.substring(start, end))) {
        return Optional.of(name.substring(0, end + 1));
      }
      start = end + 1;
    }
    return Optional.empty();
  }

  /** Returns whether a relative name in a history is inside a secondary folder. */
  static boolean isSecondary(String name) {
    return PRIMARY.skippedIn(name).isPresent();
  }
}
