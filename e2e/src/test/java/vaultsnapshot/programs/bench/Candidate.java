package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Something that is measured; {@code costs} gets one element per round. */
record Candidate(String name, Run run, List<Cost> costs) {
  static final int ROUNDS = Integer.getInteger("rounds", 3);

  /** Does the work once, and checks its result. */
  @FunctionalInterface
  interface Run {
    Cost measure() throws IOException, InterruptedException;
  }

  Candidate(String name, Run run) {
    this(name, run, new ArrayList<>());
  }

  /** Like {@link Run}, with one of the CLI's jars. */
  @FunctionalInterface
  interface JarRun {
    Cost measure(Path jar) throws IOException, InterruptedException;
  }

  static List<Candidate> forEachBuild(String name, JarRun run) {
    return CliBuild.all().stream()
        .map(build -> new Candidate(name + build.suffix(), () -> run.measure(build.jar())))
        .toList();
  }

  /** Lets the candidates take turns, so that a disturbance hits all of them. */
  static List<Candidate> measure(List<Candidate> candidates)
      throws IOException, InterruptedException {
    for (int round = 1; round <= ROUNDS; round++) {
      for (Candidate candidate : candidates) {
        Cost cost = candidate.run().measure();
        candidate.costs().add(cost);
        System.out.printf(
            "round %d of %d: %s: %.1f s, CPU %.1f s%n",
            round, ROUNDS, candidate.name(), cost.wallSeconds(), cost.cpuSeconds());
      }
    }
    return candidates;
  }

  double median(ToDoubleFunction<Cost> figure) {
    return median(costs, figure);
  }

  static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }
}
