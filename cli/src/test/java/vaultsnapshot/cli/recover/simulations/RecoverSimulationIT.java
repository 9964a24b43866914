package vaultsnapshot.cli.recover.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.simulation.ClusterView;
import vaultsnapshot.support.simulation.Gains;
import vaultsnapshot.support.simulation.KnownDifferences;
import vaultsnapshot.support.simulation.Logins;
import vaultsnapshot.support.simulation.PlanCoverage;
import vaultsnapshot.support.simulation.RandomWork;
import vaultsnapshot.support.simulation.RecoverJudge;
import vaultsnapshot.support.simulation.Thing;

/**
 * Plays random incidents, and runs {@code recover} twice with random paths and options. {@code
 * -Dseed=7 -Drounds=100} plays the seeds 7 to 106.
 */
@Tag("both-products-weekly")
final class RecoverSimulationIT {
  @AutoClose private static OperatedCluster vault;
  private final Baselines baselines = new Baselines(vault);

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  @AfterEach
  void compareWithLastRelease() throws IOException, InterruptedException {
    baselines.assertBaselineGetsNoFurther();
  }

  static LongStream seeds() {
    return SimulatedOperator.seeds(12, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void chosenPathsComeBackAndAllElseStays(long seed) {
    RandomWork work = new RandomWork(vault.admin(), seed);
    work.build();
    SimulatedOperator operator = new SimulatedOperator(vault, work, seed, baselines);
    Map<String, Thing> from = ClusterView.read(vault.admin());
    String snapshot = vault.snapshot();
    work.play(6, 16);
    work.replaceSomething().run();
    operator.playIncident();
    Map<String, Thing> now = ClusterView.read(vault.admin());
    String damaged = vault.snapshot();
    RecoverJudge.Command picked = pickCommand(work, from, now);
    RecoverJudge.Command command = operator.isAffected() ? withOwnAccess(picked) : picked;
    String[] arguments = command.arguments().toArray(String[]::new);
    work.note("recover " + String.join(" ", arguments));

    Gains gains = new Gains(vault.admin(), now, work.secretIds());
    String saved = vault.file(seed + ".json").toString();
    Result plan =
        vault.recover(
            snapshot,
            Stream.concat(Stream.of(arguments), Stream.of("--out", saved)).toArray(String[]::new));
    assertThat(vault.judgeAdvice(plan, from)).as(story(seed, work, plan)).isEmpty();
    // Every other round applies the saved plan, which must do the same.
    boolean appliesSavedPlan = (seed % 2 == 0 || needsPerson(plan)) && Files.exists(Path.of(saved));
    Supplier<Result> recover =
        () ->
            appliesSavedPlan
                ? vault.run(
                    operator.cli(),
                    List.of("yes"),
                    "recover",
                    "--plan",
                    saved,
                    "--json",
                    "--confirm",
                    "127.0.0.1")
                : vault.recover(operator.cli(), snapshot, arguments);
    Optional<Result> judged =
        operator.run(
            Stream.concat(Stream.of("recover", "--snapshot", snapshot), Stream.of(arguments))
                .toList(),
            recover);
    if (judged.isEmpty()) {
      System.out.printf("Seed %d as %s%n", seed, operator);
      return;
    }
    Result first = judged.get();
    Map<String, Thing> after = ClusterView.read(vault.admin());
    String story = story(seed, work, first);
    JsonPlan run = JsonPlan.parse(first.out());
    assertThat(new RecoverJudge(from, now, after, command).findFaults(first.exitCode(), run))
        .as(story)
        .isEmpty();
    assertThat(notRecovered(first))
        .as(story + "\n# the plan has foreseen less")
        .isEqualTo(notRecovered(plan));
    assertThat(new PlanCoverage(List.of(run), from, now, after).findFaults()).as(story).isEmpty();
    assertThat(gains.findFaults(List.of(run), List.of(from, now), after)).as(story).isEmpty();
    assertThat(Logins.findFaults(vault.admin(), after)).as(story).isEmpty();

    Result second = recover.get();
    story += "\n# the second run\n" + second.out() + second.err();
    assertThat(second.exitCode()).as(story).isEqualTo(first.exitCode());
    assertThat(second.err()).as(story).doesNotContain("Pausing", "[y/N]");
    assertThat(ClusterView.read(vault.admin())).as(story).isEqualTo(after);

    new RevertTrial(now, after, run).play(vault, work, "RecoverSimulationIT", seed);
    String comparison = "";
    if (command.exact() && command.overwrite() && command.excluded().isEmpty()) {
      Optional<String> known = new KnownDifferences(from, now, command.paths()).find();
      comparison = known.map(", differs from undo: "::concat).orElse(", the same as undo");
      if (known.isEmpty() && !after.equals(now)) {
        vault.restore(damaged);
      }
      if (known.isEmpty() && ClusterView.read(vault.admin()).equals(now)) {
        assertUndoLeaves(after, snapshot, command.paths(), story);
      } else if (known.isEmpty()) {
        // The server stores a quota with the path that its engine had before a move.
        comparison = ", not compared with undo, because the restore has changed a quota";
      }
    }
    System.out.printf(
        "Seed %d as %s: exit code %d%s%s%n",
        seed,
        operator,
        first.exitCode(),
        run.json().has("downtime") ? ", with a pause" : "",
        comparison);
  }

  /** A script skips a recreated entity or group that may be someone's newer work. */
  private static boolean needsPerson(Result saved) {
    JsonPlan plan = JsonPlan.parse(saved.out());
    return plan.changes().keySet().stream()
        .anyMatch(path -> plan.codes(path).contains(SideEffect.MAY_BE_NAMESAKE));
  }

  private static void assertUndoLeaves(
      Map<String, Thing> expected, String snapshot, List<String> paths, String story) {
    List<String> arguments = new ArrayList<>(List.of(snapshot));
    paths.forEach(path -> arguments.addAll(List.of("--path", path)));
    Result undone = vault.undo(arguments.toArray(String[]::new));
    if (undone.exitCode() == 2 && paths.size() > 1) {
      // Unlike recover, undo refuses a path at which nothing has changed.
      String unchanged = undone.err().replaceFirst("(?s).*nothing has changed at (\\S+) .*", "$1");
      undone =
          vault.undo(snapshot, "--path", paths.get(paths.getFirst().equals(unchanged) ? 1 : 0));
    }
    Map<String, Thing> actual = ClusterView.read(vault.admin());
    assertThat(
            Stream.concat(actual.values().stream(), expected.values().stream())
                .filter(thing -> !Objects.equals(actual.get(thing.id()), expected.get(thing.id()))))
        .as(story + "\n# undo instead\n" + undone.out() + undone.err())
        .isEmpty();
  }

  private static List<String> notRecovered(Result result) {
    return Stream.concat(
            Stream.of("exit code " + result.exitCode()),
            JsonPlan.parse(result.out()).skipped(Skip.Category.FAILED).stream())
        .toList();
  }

  /** Chooses among the paths of what has changed, and the folders above them. */
  private static RecoverJudge.Command pickCommand(
      RandomWork work, Map<String, Thing> from, Map<String, Thing> now) {
    List<String> changed =
        from.values().stream()
            .filter(old -> !old.equals(now.get(old.id())))
            .map(old -> old.path().replaceFirst("^sys/(?:mounts/)?(.+/)tune$", "$1"))
            .sorted()
            .toList();
    if (changed.isEmpty()) {
      return new RecoverJudge.Command(List.of("identity/"), "", false, false);
    }
    List<String> paths =
        Stream.generate(() -> work.pick(changed))
            .limit(work.pick(List.of(1, 1, 2)))
            .map(path -> work.pick(List.of(path, path, folderOf(path), engineOf(path))))
            .distinct()
            .toList();
    List<String> inside =
        changed.stream()
            .filter(path ->
                !path.endsWith("/")
                    && !paths.contains(path)
                    && paths.stream()
                        .anyMatch(typed -> typed.endsWith("/") && path.startsWith(typed)))
            .toList();
    boolean excludes = !inside.isEmpty() && work.pick(List.of(true, false, false, false));
    int options = work.pick(List.of(0, 0, 1, 1, 2, 3, 3, 3));
    return new RecoverJudge.Command(
        paths, excludes ? work.pick(inside) : "", options % 2 == 1, options >= 2);
  }

  private static RecoverJudge.Command withOwnAccess(RecoverJudge.Command command) {
    List<String> paths =
        Stream.concat(command.paths().stream(), SimulatedOperator.OWN_PATHS.stream())
            .distinct()
            .toList();
    return new RecoverJudge.Command(paths, "", /* overwrite= */ true, /* exact= */ false);
  }

  private static String folderOf(String path) {
    return path.replaceFirst("(?<=/)[^/]+$", "");
  }

  private static String engineOf(String path) {
    return path.startsWith("sys/")
        ? folderOf(path)
        : path.replaceFirst("^((auth/)?[^/]+/).*", "$1");
  }

  private static String story(long seed, RandomWork work, Result result) {
    return work.story("RecoverSimulationIT", seed) + result.out() + result.err();
  }
}
