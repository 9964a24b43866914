package vaultsnapshot.cli.terminal;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * How far the lists in a plan or result are shortened, so that the text fits on one screen.
 *
 * @param maxEntries the most entries that each list shows. A shortened list says how many it omits
 */
public record ListLimit(int maxEntries) {
  /** Shows every entry. Used for pipes, and for {@code --all}. */
  public static final ListLimit UNLIMITED = new ListLimit(Integer.MAX_VALUE);

  /**
   * The most lines that a plan should take. The rest of a 40-line screen is for the prompt, and for
   * the lines that name the snapshots.
   */
  public static final int MAX_PLAN_LINES = 36;

  /**
   * The most lines that a result should take. The rest of the screen is for the progress messages
   * of a pause or a restore.
   */
  public static final int MAX_RESULT_LINES = 22;

  private static final int MAX_ENTRIES = 20;

  /**
   * The smallest terminal width to assume when fitting a text. Narrower terminals have to scroll,
   * because a plan doesn't fit on them even with all lists folded.
   */
  private static final int MIN_WIDTH = 80;

  private static final int CHARACTERS_PER_ENTRY = 80;

  /**
   * Returns the limit that shows the most entries while the text still fits in the given number of
   * lines.
   */
  public static ListLimit toFit(Layout layout, int maxLines, Function<ListLimit, String> text) {
    if (layout.isPlain()) {
      return UNLIMITED;
    }
    Layout screen = new Layout(Math.max(layout.width(), MIN_WIDTH));
    int limit = MAX_ENTRIES;
    while (limit > 0 && screen.height(text.apply(new ListLimit(limit))) > maxLines) {
      limit = limit > 8 ? limit - 4 : limit - 1;
    }
    return new ListLimit(limit);
  }

  public boolean showsAll() {
    return equals(UNLIMITED);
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

  /**
   * Shortens a line that lists any number of names, such as a group's members, and says how many
   * words it omits.
   */
  public String shortenLine(String text) {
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
