package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Prints the table of docs/dev/performance.md. Start it with {@code bench/run}. */
public final class RunBench {
  private RunBench() {}

  /**
   * Measures everything at a tenth of the size, which also warms up the servers, and at the size.
   *
   * @param arguments the size in MB; then the folder of another version's extracted function.zip,
   *     or nothing
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int megabytes = Integer.parseInt(arguments[0]);
    List<Path> others = Stream.of(arguments).skip(1).map(Path::of).toList();
    List<String> rows = new ArrayList<>();
    addRows(
        BackupBench.measure(megabytes / 10, others), BackupBench.measure(megabytes, others), rows);
    addRows(ReadBench.measure(megabytes / 10), ReadBench.measure(megabytes), rows);
    System.out.println(
        """

        | | wall time | CPU time | peak memory | time at ten times the size | memory at ten times the size |
        |---|---:|---:|---:|---:|---:|\
        """);
    rows.forEach(System.out::println);
  }

  /** The first candidate is the one that the others are compared with. */
  private static void addRows(List<Candidate> small, List<Candidate> large, List<String> rows) {
    for (int i = 0; i < large.size(); i++) {
      Candidate row = large.get(i);
      rows.add(
          String.format(
              Locale.ROOT,
              "| %s | %.1f s (%.2f) | %.1f s (%.2f) | %.0f MiB | %.1f times | %.2f times |",
              row.name().replace("|", "\\|"),
              row.median(Cost::wallSeconds),
              ratio(row, large.getFirst(), Cost::wallSeconds),
              row.median(Cost::cpuSeconds),
              ratio(row, large.getFirst(), Cost::cpuSeconds),
              row.median(Cost::peakMib),
              ratio(row, small.get(i), Cost::wallSeconds),
              ratio(row, small.get(i), Cost::peakMib)));
    }
  }

  private static double ratio(Candidate one, Candidate other, ToDoubleFunction<Cost> figure) {
    return one.median(figure) / other.median(figure);
  }
}
