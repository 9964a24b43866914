package vaultsnapshot.cli.terminal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Printable;

/** Formats rows of text as a table with aligned columns. */
public final class TextTable {
  private final List<List<String>> rows = new ArrayList<>();
  private final Map<Integer, Integer> widths = new HashMap<>();
  private final Set<Integer> rightAligned;

  /**
   * Creates an empty table.
   *
   * @param rightAligned the zero-based indexes of the columns to align to the right
   */
  public TextTable(Integer... rightAligned) {
    this.rightAligned = Set.of(rightAligned);
  }

  public TextTable row(String... cells) {
    rows.add(Stream.of(cells).map(Printable::escapeLine).toList());
    for (int i = 0; i < cells.length; i++) {
      widths.merge(i, rows.getLast().get(i).length(), Math::max);
    }
    return this;
  }

  public String text() {
    return rows.stream().map(this::line).collect(Collectors.joining("\n"));
  }

  private String line(List<String> row) {
    return IntStream.range(0, row.size())
        .mapToObj(i -> cell(row.get(i), widths.getOrDefault(i, 0), rightAligned.contains(i)))
        .collect(Collectors.joining("  "))
        .stripTrailing();
  }

  private static String cell(String text, int width, boolean alignRight) {
    String blanks = " ".repeat(width - text.length());
    return alignRight ? blanks + text : text + blanks;
  }
}
