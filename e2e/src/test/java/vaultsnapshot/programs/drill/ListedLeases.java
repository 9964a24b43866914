package vaultsnapshot.programs.drill;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The lease IDs in the plan that {@code restore --list-all} prints. */
final class ListedLeases {
  private static final Pattern ID = Pattern.compile("(?m)^ {14}(\\S+)$");

  private ListedLeases() {}

  static Stream<String> inRow(String label, String plan) {
    return Stream.of(plan.split("\n(?=\\S)", -1))
        .filter(row -> row.startsWith(label))
        .flatMap(row -> ID.matcher(row).results())
        .map(line -> line.group(1));
  }
}
