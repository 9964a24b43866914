package vaultsnapshot.core.text;

import java.util.List;
import java.util.Locale;

/** Formats counts and sizes in a consistent, human-readable form. */
public final class Amounts {
  private static final List<String> UNITS = List.of("kB", "MB", "GB", "TB");

  private Amounts() {}

  /** Pluralizes a singular noun as needed, as in "1 node" or "3 entries". */
  public static String pluralize(long number, String noun) {
    if (number == 1) {
      return "1 " + noun;
    }
    return number + " " + noun.replaceFirst("(?<=[^aeiou])y$", "ie") + "s";
  }

  /** Formats a size in decimal units, as in "512 B", "14.2 kB" or "1.3 GB". */
  public static String formatSize(long bytes) {
    if (bytes < 1000) {
      return bytes + " B";
    }
    double amount = bytes / 1000.0;
    int unit = 0;
    // Switch to the next unit at 999.95, because that would be printed as "1000.0".
    while (amount >= 999.95 && unit < UNITS.size() - 1) {
      amount /= 1000;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %s", amount, UNITS.get(unit));
  }
}
