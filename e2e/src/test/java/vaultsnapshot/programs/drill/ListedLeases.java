package vaultsnapshot.programs.drill;

import java.util.List;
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

  /** Repeats a block of attack.md for each ID that its placeholder stands for. */
  static List<String> substitute(String block, String plan) {
    Stream<String> ids =
        block.contains("TOKEN_LEASE_ID")
            ? inRow("Revoked", plan)
            : inRow("Orphaned", plan).filter(id -> !id.startsWith("auth/"));
    return ids.map(id -> block.replaceFirst("\\w*LEASE_ID", id)).toList();
  }
}
