package vaultsnapshot.cli.terminal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.TerminalText;

/** Formats rows of text as a table with aligned columns. */
public final class TextTable {
  private final List<List<String>> rows = new ArrayList<>();
  private final Map<Integer, Integer> columnWidths = new HashMap<>();
  private final Set<Integer> rightAlignedColumns;

  /** Columns are numbered from 0. */
  public TextTable(Integer... rightAlignedColumns) {
    this.rightAlignedColumns = Set.of(rightAlignedColumns);
  }

  public TextTable addRow(String... cells) {
    rows.add(Stream.of(cells).map(TerminalText::escapeLine).toList());
    for (int i = 0; i < cells.length; i++) {
      columnWidths.merge(i, rows.getLast().get(i).length(), Math::max);
    }
    return this;
  }

  public String text() {
    return rows.stream().map(this::formatRow).collect(Collectors.joining("\n"));
  }

  private String formatRow(List<String> row) {
    return IntStream.range(0, row.size())
        .mapToObj(i ->
            padCell(row.get(i), columnWidths.getOrDefault(i, 0), rightAlignedColumns.contains(i)))
        .collect(Collectors.joining("  "))
        .stripTrailing();
  }

  private static String padCell(String text, int width, boolean alignRight) {
    String padding = " ".repeat(width - text.length());
    return alignRight ? padding + text : text + padding;
  }
}
