package vaultsnapshot.cli.terminal;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the labeled rows of a restore's plan and result. */
public final class LabeledRows {
  private LabeledRows() {}

  /**
   * Returns a label with the texts stacked beside it, or an empty string if all texts are empty.
   */
  public static String row(String label, String... texts) {
    String lines =
        Stream.of(texts).flatMap(String::lines).collect(Collectors.joining("\n" + " ".repeat(10)));
    return lines.isEmpty() ? "" : "%-10s%s\n".formatted(label, lines);
  }

  /**
   * Returns a labeled row that lists as many of the texts as {@code listLimit} allows, and counts
   * the rest.
   */
  public static String row(String label, List<String> texts, ListLimit listLimit) {
    return row(
        label,
        listLimit.shorten(texts).stream().map(listLimit::shortenLine).toArray(String[]::new));
  }
}
