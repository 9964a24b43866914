package vaultsnapshot.cli.terminal;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the labeled rows of a restore's plan and result. */
public final class LabeledRows {
  private LabeledRows() {}

  /** Stacks the texts beside the label. Returns an empty string if all texts are empty. */
  public static String row(String label, String... texts) {
    String lines =
        Stream.of(texts).flatMap(String::lines).collect(Collectors.joining("\n" + " ".repeat(10)));
    return lines.isEmpty() ? "" : "%-10s%s\n".formatted(label, lines);
  }

  public static String row(String label, List<String> texts, ListLimit listLimit) {
    return row(
        label,
        listLimit.shorten(texts).stream().map(listLimit::shortenLine).toArray(String[]::new));
  }
}
