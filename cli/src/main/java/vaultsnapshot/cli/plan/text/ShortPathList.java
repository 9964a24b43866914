package vaultsnapshot.cli.plan.text;

import java.util.List;

/** Summarizes any number of paths in a line that fits above a prompt. */
public final class ShortPathList {
  private static final int MAX_PATHS = 3;

  private ShortPathList() {}

  /** Returns a line such as "Label (5): a, b, c, ...", or an empty string without paths. */
  public static String line(String label, List<String> printablePaths) {
    int count = printablePaths.size();
    if (count == 0) {
      return "";
    }

    String firstPaths = String.join(", ", printablePaths.subList(0, Math.min(count, MAX_PATHS)));
    String ellipsis = count > MAX_PATHS ? ", ..." : "";
    return "%s (%d): %s%s".formatted(label, count, firstPaths, ellipsis);
  }
}
