package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.programs.bench.SampleSnapshots.Command;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.servers.WorkFolder;

/**
 * Compares the {@code vault-snapshot} scripts of two clones. Start it with {@code bench/startup}.
 */
public final class StartupBench {
  private static final Command HELP = new Command("`--help`", "--help", "Recover data:");

  private StartupBench() {}

  /**
   * Prints the table.
   *
   * @param arguments the size of the snapshots in MB, and the baseline's directory
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    String script = script(Repository.ROOT);
    String otherScript = script(Path.of(arguments[1]));
    List<String> rows = new ArrayList<>();
    try (WorkFolder folder = WorkFolder.temporary("bench")) {
      SampleSnapshots samples = SampleSnapshots.create(folder, Integer.parseInt(arguments[0]));
      // The first run builds the jar and the start-up cache.
      samples.run(script, HELP);
      samples.run(otherScript, HELP);
      for (Command command :
          List.of(HELP, SampleSnapshots.VERIFY, SampleSnapshots.GET, SampleSnapshots.DIFF)) {
        List<Candidate> pair =
            Candidate.measure(
                List.of(
                    new Candidate(command.name(), () -> samples.run(script, command)),
                    new Candidate(
                        command.name() + ", baseline", () -> samples.run(otherScript, command))));
        rows.add(
            "| %s | %s | %s |"
                .formatted(
                    command.name(), cells(pair, Cost::cpuSeconds), cells(pair, Cost::wallSeconds)));
      }
    }
    System.out.println("| | CPU time | baseline | ratio | wall time | baseline | ratio |");
    System.out.println("|---|---:|---:|---:|---:|---:|---:|");
    rows.forEach(System.out::println);
  }

  private static String script(Path clone) {
    return TerminalText.shellQuote(clone.resolve("vault-snapshot").toString());
  }

  private static String cells(List<Candidate> pair, ToDoubleFunction<Cost> figure) {
    double current = pair.getFirst().median(figure);
    double baseline = pair.getLast().median(figure);
    return String.format(
        Locale.ROOT, "%.2f s | %.2f s | %.2f", current, baseline, current / baseline);
  }
}
