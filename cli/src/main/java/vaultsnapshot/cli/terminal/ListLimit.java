package vaultsnapshot.cli.terminal;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** How many entries each list in a plan or result shows, so that the text fits on one screen. */
public record ListLimit(int maxEntries) {
  /** Shows every entry. Used for pipes, and for {@code --all}. */
  public static final ListLimit UNLIMITED = new ListLimit(Integer.MAX_VALUE);

  /** A plan may be this long even on a smaller screen, where it scrolls. */
  private static final int MIN_PLAN_LINES = 36;

  /** The room for the prompt, and for the lines that name snapshots. */
  private static final int LINES_AROUND_PLAN = 4;

  /** Leaves the rest of the screen for the progress messages of a pause or a restore. */
  public static final int MAX_RESULT_LINES = 22;

  private static final int HIGHEST_LIMIT = 20;

  /** Narrower terminals have to scroll, because a plan doesn't fit even with no list entries. */
  private static final int MIN_WIDTH = 80;

  private static final int CHARACTERS_PER_ENTRY = 80;

  public static int maxPlanLines(Layout layout) {
    return Math.max(MIN_PLAN_LINES, layout.terminal().rows() - LINES_AROUND_PLAN);
  }

  /** Lowers the limit until the text fits, in big steps at first, as each try renders it. */
  public static ListLimit toFit(Layout layout, int maxLines, Function<ListLimit, String> text) {
    if (layout.isPlain()) {
      return UNLIMITED;
    }
    Layout screen = new Layout(Math.max(layout.width(), MIN_WIDTH));
    int limit = HIGHEST_LIMIT;
    while (limit > 0 && screen.height(text.apply(new ListLimit(limit))) > maxLines) {
      limit = limit > 8 ? limit - 4 : limit - 1;
    }
    return new ListLimit(limit);
  }

  public boolean showsAll() {
    return equals(UNLIMITED);
  }

  /** Returns whether the text didn't fit on the screen at the highest limit. */
  public boolean isLowered() {
    return maxEntries < HIGHEST_LIMIT;
  }

  /** Returns the first entries, followed by a line that counts the omitted ones. */
  public List<String> shorten(List<String> entries) {
    if (entries.size() <= Math.max(maxEntries, 1)) {
      return entries;
    }
    String omittedCountFormat =
        maxEntries == 0
            ? "%d in total (use --all to list them)"
            : "and %d more (use --all to list them)";
    return Stream.concat(
            entries.stream().limit(maxEntries),
            Stream.of(omittedCountFormat.formatted(entries.size() - maxEntries)))
        .toList();
  }

  /** Shortens a line of names, such as a group's members, and says how many words it omits. */
  public String shortenLine(String text) {
    // Allow two extra rows, so that even a limit of 0 shows some names.
    long maxLength = (maxEntries + 2L) * CHARACTERS_PER_ENTRY;
    int end = text.length() <= maxLength ? -1 : text.lastIndexOf(' ', (int) maxLength);
    return end < 0
        ? text
        : "%s and %d more (use --all to list them)"
            .formatted(
                text.substring(0, end),
                text.substring(end).chars().filter(character -> character == ' ').count());
  }
}
