package vaultsnapshot.cli.typos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.commands.CommandLineProcess.Result;

/**
 * Mistypes the manual's writing commands, as dry runs. Each result must be refused, give the same
 * plan, or plainly ask for something else. {@code -Dseed} selects other mistakes, and {@code
 * -Dsamples} sets their number for each command.
 */
final class MangledCommandsIT {
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)^ *(?:\\$ )?(?:\\./)?vault-snapshot ((?:recover|undo|restore) [^\\\\\\[#\n]+)$");
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT.*Z";

  @AutoClose private final ManualCluster cluster = new ManualCluster();
  private final Random random = Seed.random();

  /**
   * A mistyped line.
   *
   * @param asksFor another line that means the same, if the mistake has a plain meaning
   */
  private record Mangled(List<String> words, Optional<List<String>> asksFor) {}

  @Test
  void mistakeIsRefusedOrHarmless() throws IOException {
    List<String> faults = new ArrayList<>();
    int tested = 0;
    for (String command : manualCommands()) {
      List<String> words = asDryRun(command);
      Optional<String> plan = planOf(words);
      // Some examples need paths or files that this cluster lacks.
      if (plan.isEmpty()) {
        continue;
      }
      tested++;
      for (Mangled mangled : sampleOfMistakes(words)) {
        Optional<String> result = planOf(mangled.words());
        if (result.isPresent()
            && !result.equals(plan)
            && !result.equals(mangled.asksFor().flatMap(this::planOf))) {
          faults.add(mangled.words() + " gave:\n" + result.get());
        }
      }
    }

    assertThat(faults).isEmpty();
    assertThat(tested).isGreaterThanOrEqualTo(15);
    assertThat(cluster.readSecrets()).containsExactly("current");
  }

  private static Set<String> manualCommands() throws IOException {
    Set<String> commands = new TreeSet<>();
    try (Stream<Path> files = Files.walk(Repository.file("docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        COMMAND
            .matcher(Files.readString(page))
            .results()
            .forEach(found -> commands.add(found.group(1).strip()));
      }
    }
    commands.removeIf(command -> command.matches(".*(--out|--plan|s3://).*"));
    return commands;
  }

  private static List<String> asDryRun(String command) {
    return List.of((command.replace(" --dry-run", "") + " --dry-run").split(" +"));
  }

  /**
   * Returns the plan without its ages, Raft indexes and measured downtime, or nothing if the line
   * was refused. A run that isn't a dry run ends at its question, and so lacks the dry run's last
   * line.
   */
  private Optional<String> planOf(List<String> words) {
    Result result = cluster.run(words);
    return Optional.of(result.out().replaceAll("\\d+ \\w+ ago|Raft index \\d+|about \\d+ s", ""))
        .filter(plan -> plan.contains("Plan:") || plan.startsWith("Snapshot "));
  }

  private List<Mangled> sampleOfMistakes(List<String> words) {
    List<Mangled> all = new ArrayList<>();
    for (int index = 1; index < words.size(); index++) {
      all.addAll(withoutQuotes(words, index));
      all.add(withSpace(words, index));
      all.addAll(withOtherDash(words, index));
      all.add(withEmptyValue(words, index));
    }
    Collections.shuffle(all, random);
    return all.subList(0, Math.min(all.size(), Integer.getInteger("samples", 5)));
  }

  /** Types a time as plans print it, which needs quotes. */
  private static List<Mangled> withoutQuotes(List<String> words, int index) {
    String word = words.get(index);
    if (!word.matches(TIME)) {
      return List.of();
    }
    return Stream.of(word.replace('T', ' '), word.replace('T', ' ').replace("Z", " UTC"))
        .map(time -> mangle(words, index, time.split(" ")))
        .toList();
  }

  private Mangled withSpace(List<String> words, int index) {
    String word = words.get(index);
    int cut = 1 + random.nextInt(Math.max(1, word.length() - 1));
    return mangle(words, index, word.substring(0, cut), word.substring(cut));
  }

  private static List<Mangled> withOtherDash(List<String> words, int index) {
    String word = words.get(index);
    if (!word.startsWith("--")) {
      return List.of();
    }
    return Stream.of("–", "—", "-", "–-", " --", "")
        .map(dash -> mangle(words, index, dash + word.substring(2)))
        .toList();
  }

  /** An empty value turns a flag off, which is the safe choice for all but {@code --dry-run}. */
  private static Mangled withEmptyValue(List<String> words, int index) {
    String word = words.get(index);
    if (!word.startsWith("--")) {
      return mangle(words, index, "");
    }
    List<String> withoutFlag = mangle(words, index).words();
    return new Mangled(
        mangle(words, index, word + "=").words(),
        Optional.of(withoutFlag).filter(_ -> !word.equals("--dry-run")));
  }

  private static Mangled mangle(List<String> words, int index, String... replacement) {
    List<String> mangled = new ArrayList<>(words);
    mangled.remove(index);
    mangled.addAll(index, List.of(replacement));
    return new Mangled(mangled, Optional.empty());
  }
}
