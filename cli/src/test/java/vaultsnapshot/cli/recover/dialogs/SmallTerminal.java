package vaultsnapshot.cli.recover.dialogs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.support.operator.BackedUpCluster;

/** A terminal of 24 rows, from which earlier output scrolls off. */
enum SmallTerminal {
  STANDARD(80, "xterm"),
  NARROW(60, "xterm"),
  DUMB(80, "dumb");

  private static final int ROWS = 24;

  private final int columns;
  private final String term;

  SmallTerminal(int columns, String term) {
    this.columns = columns;
    this.term = term;
  }

  /** Runs a shell command, and returns what is visible at each prompt, {@link #packed}. */
  List<String> screensOf(BackedUpCluster cluster, String command, String... answers)
      throws IOException, InterruptedException {
    List<String> screens = new ArrayList<>();
    cluster.type(
        "stty cols %d rows %d; TERM=%s %s".formatted(columns, ROWS, term, command),
        output -> screens.add(packed(lastRows(output))[0]),
        answers);
    return screens;
  }

  private String lastRows(String output) {
    List<String> rows = new ArrayList<>();
    for (String line : output.lines().toList()) {
      rows.addAll(List.of(line.split("(?<=\\G.{%d})(?=.)".formatted(columns), -1)));
    }
    return String.join("\n", rows.subList(Math.max(0, rows.size() - ROWS), rows.size()));
  }

  /** Removes all whitespace, so that wrapping doesn't matter. */
  static String[] packed(String... texts) {
    return Stream.of(texts).map(text -> text.replaceAll("\\s", "")).toArray(String[]::new);
  }
}
