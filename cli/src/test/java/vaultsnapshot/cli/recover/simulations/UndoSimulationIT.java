package vaultsnapshot.cli.recover.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.simulation.Clients;
import vaultsnapshot.support.simulation.ClusterView;
import vaultsnapshot.support.simulation.Gains;
import vaultsnapshot.support.simulation.Judge;
import vaultsnapshot.support.simulation.PlanCoverage;
import vaultsnapshot.support.simulation.RandomWork;
import vaultsnapshot.support.simulation.Thing;

/**
 * Plays random incidents and random later work, and runs {@code undo} twice. {@code -Dseed=7
 * -Drounds=100} plays the seeds 7 to 106.
 */
@Tag("both-products-weekly")
final class UndoSimulationIT {
  private static final Pattern BEFORE_WRITING =
      Pattern.compile("(?i)^(From:|To:|\\s*$)|unseal key");
  private static final Pattern ADVICE = Pattern.compile("vault (auth|secrets) disable (\\S+)");

  @AutoClose private static OperatedCluster vault;
  private final Baselines baselines = new Baselines(vault);

  private long seed;
  private RandomWork work;
  private Clients clients;
  private SimulatedOperator operator;
  private Optional<RevertTrial> lastRun = Optional.empty();

  /** How an incident goes. The seeds take them in turn. */
  private enum Course {
    ONE_RUN,
    PART_FIRST,
    TOO_OLD_FIRST,
    TWO_ACCIDENTS,
    INTERRUPTED
  }

  private record Moment(
      Map<String, Thing> view,
      Map<String, String> kvVersions,
      Map<String, String> kvExpiries,
      String snapshot) {
    Moment withSnapshot(String other) {
      return new Moment(view, kvVersions, kvExpiries, other);
    }
  }

  /** With {@code times}, the operator types those, and the moments' snapshots lie outside them. */
  private record Incident(Moment from, Moment to, List<String> times) {
    Incident(Moment from, Moment to) {
      this(from, to, List.of());
    }

    List<String> periodArguments() {
      return times.isEmpty() ? List.of(from.snapshot(), to.snapshot()) : times;
    }

    Set<String> secretsWithANewExpiry() {
      Map<String, String> expiries = new HashMap<>(to.kvExpiries());
      expiries.entrySet().removeAll(from.kvExpiries().entrySet());
      return expiries.keySet();
    }
  }

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  @AfterEach
  void compareWithLastRelease() throws IOException, InterruptedException {
    baselines.assertBaselineGetsNoFurther();
  }

  static LongStream seeds() {
    return SimulatedOperator.seeds(8, 5);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void laterWorkStaysAndTheIncidentIsGoneOrNamed(long seed) {
    this.seed = seed;
    work = new RandomWork(vault.admin(), seed);
    clients = new Clients(vault.admin());
    work.build();
    operator = new SimulatedOperator(vault, work, seed, baselines);
    Course course = Course.values()[(int) (seed % Course.values().length)];
    work.note(course.name());
    switch (course) {
      case ONE_RUN ->
          undo(incidentBetweenColleaguesWrites(), work.pick(List.of("", "--path", "--exclude")));
      case PART_FIRST -> {
        Incident incident = incident();
        undo(incident, "--path");
        work.play(0, 4);
        undo(incident, "");
      }
      case TOO_OLD_FIRST -> {
        Moment tooOld = now();
        work.play(2, 6);
        Incident incident = incident();
        undo(new Incident(tooOld, incident.to()), "");
        undo(incident, "");
      }
      case TWO_ACCIDENTS -> {
        List<Incident> both = List.of(incident(), incident());
        work.pick(List.of(both, both.reversed())).forEach(incident -> undo(incident, ""));
      }
      case INTERRUPTED -> undoInTwoParts(incident());
    }
    if (course != Course.INTERRUPTED) {
      lastRun.ifPresent(run -> run.play(vault, work, "UndoSimulationIT", seed));
    }
  }

  private Moment now() {
    Map<String, Thing> view = ClusterView.read(vault.admin());
    clients.encrypt(view);
    return new Moment(
        view,
        ClusterView.kvVersions(vault.admin()),
        ClusterView.kvExpiries(vault.admin()),
        vault.snapshot());
  }

  private Set<String> secretsWrittenSince(Moment moment) {
    Map<String, String> versions = ClusterView.kvVersions(vault.admin());
    versions.entrySet().removeAll(moment.kvVersions().entrySet());
    return versions.keySet();
  }

  /** Plays an incident, and the work after it. */
  private Incident incident() {
    Moment from = now();
    Runnable workInReplacement = playAccident();
    Moment to = now();
    playLaterWork(workInReplacement);
    return new Incident(from, to);
  }

  /** Like {@link #incident}, with writes between each snapshot and the incident's times. */
  private Incident incidentBetweenColleaguesWrites() {
    ColleaguesSecrets colleagues = new ColleaguesSecrets(vault, seed);
    String first = colleagues.backUp();
    Instant start = colleagues.writeBeforeStart();
    Moment from = now().withSnapshot(first);
    Runnable workInReplacement = playAccident();
    colleagues.damage();
    Moment to = now();
    Instant end = colleagues.writeAfterEnd();
    String second = colleagues.backUp();
    playLaterWork(workInReplacement);

    List<String> times =
        List.of(start.toString(), end.toString(), "--history=" + colleagues.history());
    return new Incident(from, to.withSnapshot(second), times);
  }

  /** Returns the work that someone may later do in an item that the accident has replaced. */
  private Runnable playAccident() {
    work.note("the accident");
    if (work.pick(List.of(true, false)) && vault.has("secret/config")) {
      work.note("secret/ gets delete_version_after");
      clients.shortenLifetime("secret/");
    }
    work.play(4, 12);
    Runnable workInReplacement = work.replaceSomething();
    operator.playIncident();
    return workInReplacement;
  }

  private void playLaterWork(Runnable workInReplacement) {
    work.note("later work");
    if (work.pick(List.of(true, false))) {
      workInReplacement.run();
    }
    work.play(0, 8);
  }

  private void undo(Incident incident, String option) {
    String typed =
        option.isEmpty() ? "" : pickPath(work, incident.from().view(), incident.to().view());
    judge(incident, typed.isEmpty() ? "" : option, typed, _ -> "{}");
  }

  /** Presses Ctrl-C at one of the first lines. Both runs together must do the work of one. */
  private void undoInTwoParts(Incident incident) {
    judge(
        incident,
        "",
        "",
        arguments -> {
          AtomicInteger lines = new AtomicInteger(work.pick(List.of(1, 2, 3, 4, 5, 6)));
          work.note("Ctrl-C at output " + lines);
          Result first =
              vault.undoUntil(
                  text -> !BEFORE_WRITING.matcher(text).find() && lines.decrementAndGet() == 0,
                  arguments);
          work.note(first.out() + first.err());
          return first.out();
        });
  }

  /**
   * Runs {@code undo} twice, and checks both runs.
   *
   * @param before gets the arguments, and returns the plan of an unfinished run
   */
  private void judge(
      Incident incident, String option, String typed, Function<String[], String> before) {
    Map<String, Thing> from = incident.from().view();
    Map<String, Thing> to = incident.to().view();
    String[] arguments =
        Stream.concat(incident.periodArguments().stream(), Stream.of(option, typed, "--json"))
            .filter(word -> !word.isEmpty())
            .toArray(String[]::new);
    work.note("undo " + String.join(" ", arguments));
    Map<String, Thing> now = ClusterView.read(vault.admin());
    Gains gains = new Gains(vault.admin(), now, work.secretIds());
    Set<String> rewritten = secretsWrittenSince(incident.to());
    String earlierPlan = before.apply(arguments);
    List<String> command = Stream.concat(Stream.of("undo"), Stream.of(arguments)).toList();
    // Only a person may revert undated changes by times that lie between snapshots.
    boolean needsPerson = !incident.times().isEmpty();
    Supplier<Result> undo =
        needsPerson
            ? () ->
                vault.run(operator.terminal(), List.of("127.0.0.1"), command.toArray(String[]::new))
            : () -> vault.undo(operator.cli(), arguments);
    Optional<Result> judged = operator.run(command, undo);
    List<MatchResult> advice =
        ADVICE.matcher(judged.map(Result::err).orElse("")).results().toList();
    if (!advice.isEmpty()) {
      assertThat(ClusterView.read(vault.admin())).as(story(judged.orElseThrow())).isEqualTo(now);
      work.note("the operator makes room, as the plan says");
      advice.forEach(
          step -> work.disable((step.group(1).equals("auth") ? "auth/" : "") + step.group(2)));
      now = ClusterView.read(vault.admin());
      gains = new Gains(vault.admin(), now, work.secretIds());
      judged = operator.run(command, undo);
    }
    if (judged.isEmpty()) {
      lastRun = Optional.empty();
      System.out.printf("Seed %d as %s%n", seed, operator);
      return;
    }
    Result first = judged.get();
    Map<String, Thing> after = ClusterView.read(vault.admin());
    Judge judge =
        new Judge(
            from,
            to,
            now,
            after,
            rewritten,
            incident.secretsWithANewExpiry(),
            option.equals("--path") ? typed : "",
            option.equals("--exclude") ? typed : "");
    JsonPlan run = JsonPlan.parse(first.out());
    lastRun = Optional.of(new RevertTrial(now, after, run));
    List<JsonPlan> plans = List.of(JsonPlan.parse(earlierPlan), run);
    List<String> faults = new ArrayList<>(judge.withCopies().findFaults(first.exitCode(), run));
    faults.addAll(judge.findAddedAccessFaults(run));
    faults.addAll(new PlanCoverage(plans, from, now, after).findFaults());
    faults.addAll(gains.findFaults(plans, List.of(from, to, now), after));
    faults.addAll(clients.findFaults(after));
    faults.addAll(option.equals("--exclude") ? List.of() : clients.findDoomedVersions(after));
    faults.addAll(needsPerson ? List.of() : vault.judgeAdvice(first, from));
    String firstStory = story(first);
    assertThat(faults)
        .as(() ->
            firstStory
                + "\n# diff\n"
                + vault.diff(incident.from().snapshot(), incident.to().snapshot()))
        .isEmpty();

    Result second = undo.get();
    String story = firstStory + "\n# the second run\n" + second.out() + second.err();
    assertThat(second.exitCode()).as(story).isEqualTo(first.exitCode());
    assertThat(second.err().contains("Pausing") || !ClusterView.read(vault.admin()).equals(after))
        .as(story + "changes something")
        .isFalse();
    work.note(first.out() + first.err());
    System.out.printf(
        "Seed %d as %s: exit code %d%s%n",
        seed, operator, first.exitCode(), run.json().has("downtime") ? ", with a pause" : "");
  }

  /** Returns the path of something that the incident has changed, or a folder above it. */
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

  private String story(Result result) {
    return work.story("UndoSimulationIT", seed) + result.out() + result.err();
  }
}
