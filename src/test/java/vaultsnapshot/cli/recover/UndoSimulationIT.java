package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.support.simulation.ClusterView;
import vaultsnapshot.support.simulation.Gains;
import vaultsnapshot.support.simulation.Judge;
import vaultsnapshot.support.simulation.RandomWork;
import vaultsnapshot.support.simulation.Thing;

/**
 * Plays random accidents and random later work, and runs {@code undo} twice. {@code -Dseed=7
 * -Drounds=100} plays the seeds 7 to 106.
 */
@Tag("both-products")
final class UndoSimulationIT {
  private static final Pattern ADVICE = Pattern.compile("vault (auth|secrets) disable (\\S+)");

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  static LongStream seeds() {
    long first = Long.getLong("seed", 8);
    return LongStream.range(first, first + Integer.getInteger("rounds", 3));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void laterWorkStaysAndTheAccidentIsGoneOrNamed(long seed) {
    RandomWork work = new RandomWork(vault.admin(), seed);
    work.build();
    Map<String, Thing> from = ClusterView.read(vault.admin());
    List<String> arguments = new ArrayList<>(List.of(vault.snapshot()));
    work.note("the accident");
    work.play(4, 12);
    Map<String, Thing> to = ClusterView.read(vault.admin());
    arguments.add(vault.snapshot());
    work.note("later work");
    work.play(0, 8);

    String option = work.pick(List.of("", "", "", "--path", "--exclude"));
    String typed = option.isEmpty() ? "" : pickPath(work, from, to);
    if (!typed.isEmpty()) {
      arguments.addAll(List.of(option, typed));
    }
    work.note("undo " + option + " " + typed);
    Map<String, Thing> now = ClusterView.read(vault.admin());
    Gains gains = new Gains(vault.admin(), now, work.secretIds());
    Result first = vault.undo(arguments.toArray(String[]::new));
    List<MatchResult> advice = ADVICE.matcher(first.err()).results().toList();
    if (!advice.isEmpty()) {
      assertThat(ClusterView.read(vault.admin())).as(story(seed, work, first)).isEqualTo(now);
      work.note("the operator makes room, as the plan says");
      advice.forEach(
          step -> work.disable((step.group(1).equals("auth") ? "auth/" : "") + step.group(2)));
      now = ClusterView.read(vault.admin());
      gains = new Gains(vault.admin(), now, work.secretIds());
      first = vault.undo(arguments.toArray(String[]::new));
    }
    Map<String, Thing> after = ClusterView.read(vault.admin());
    Judge judge =
        new Judge(
            from,
            to,
            now,
            after,
            option.equals("--path") ? typed : "",
            option.equals("--exclude") ? typed : "");
    assertThat(judge.withCopies().findFaults(first.exitCode(), first.out() + first.err()))
        .as(story(seed, work, first))
        .isEmpty();

    assertThat(gains.findFaults(first.out(), List.of(from, to, now), after))
        .as(story(seed, work, first))
        .isEmpty();

    Result second = vault.undo(arguments.toArray(String[]::new));
    String story = story(seed, work, first) + "\n# the second run\n" + second.out() + second.err();
    assertThat(second.exitCode()).as(story).isEqualTo(first.exitCode());
    assertThat(second.out().contains("Pausing") || !ClusterView.read(vault.admin()).equals(after))
        .as(story + "changes something")
        .isFalse();
    System.out.printf(
        "Seed %d: exit code %d%s%n",
        seed, first.exitCode(), first.out().contains("Pausing") ? ", with a pause" : "");
  }

  /** Returns the path of something that the accident has changed, or a folder above it. */
  private static String pickPath(RandomWork work, Map<String, Thing> from, Map<String, Thing> to) {
    List<String> paths =
        from.values().stream()
            .filter(old -> old.wasChangedIn(to))
            .map(Thing::path)
            .sorted()
            .toList();
    if (paths.isEmpty()) {
      return "";
    }
    String path = work.pick(paths);
    return work.pick(List.of(path, path, path.replaceFirst("(?<=/)[^/]+$", "")));
  }

  private static String story(long seed, RandomWork work, Result result) {
    return work.story("UndoSimulationIT", seed) + result.out() + result.err();
  }
}
