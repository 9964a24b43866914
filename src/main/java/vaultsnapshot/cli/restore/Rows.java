package vaultsnapshot.cli.restore;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.terminal.Folding;

/** The layout of a restore's plan and result. */
final class Rows {
  private Rows() {}

  /**
   * Returns a label with the texts stacked beside it, or an empty string if all texts are empty.
   */
  static String row(String label, String... texts) {
    String lines =
        Stream.of(texts).flatMap(String::lines).collect(Collectors.joining("\n" + " ".repeat(10)));
    return lines.isEmpty() ? "" : "%-10s%s\n".formatted(label, lines);
  }

  /** Returns a row with as many of these texts as the screen allows. */
  static String row(String label, List<String> texts, Folding folding) {
    return row(label, folding.first(texts).stream().map(folding::cut).toArray(String[]::new));
  }
}
