package vaultsnapshot.cli.recover.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.StateHome;
import vaultsnapshot.support.operator.OperatedCluster;

/**
 * Finds the commands of a simulated round that only the last release completes. {@code
 * -Dbaseline=PREVIOUS.jar} selects its build. It only runs where this build left something undone.
 */
final class Baselines {
  private static final Optional<Path> JAR =
      Optional.ofNullable(System.getProperty("baseline"))
          .filter(jar -> !jar.isEmpty())
          .map(jar -> Path.of(jar).toAbsolutePath());

  private final OperatedCluster vault;
  private final List<Attempt> incomplete = new ArrayList<>();

  private enum Progress {
    INCOMPLETE,
    ONLY_CONFLICTS_LEFT,
    COMPLETE
  }

  /**
   * @param snapshot the cluster just before the command
   */
  private record Attempt(String snapshot, String token, List<String> arguments, Result result) {}

  Baselines(OperatedCluster vault) {
    this.vault = vault;
    JAR.ifPresent(jar -> assertThat(jar).isRegularFile());
  }

  /** Runs a command of this build, and remembers how to repeat it. */
  Result observe(String token, List<String> arguments, Supplier<Result> command) {
    // The last release runs as a script, which may refuse times.
    if (JAR.isEmpty() || arguments.stream().anyMatch(word -> word.startsWith("--history"))) {
      return command.get();
    }
    String snapshot = vault.snapshot();
    Result result = command.get();
    if (progressOf(result) != Progress.COMPLETE) {
      incomplete.add(new Attempt(snapshot, token, arguments, result));
    }
    return result;
  }

  /** Replaces the cluster's data, so call it at the end of the round. */
  void assertBaselineGetsNoFurther() throws IOException, InterruptedException {
    List<String> differences = new ArrayList<>();
    for (Attempt attempt : incomplete) {
      Path jar = JAR.orElseThrow();
      vault.restore(attempt.snapshot());
      if (getsFurther(jar, attempt, "--dry-run") && getsFurther(jar, attempt, "--yes")) {
        differences.add(
            "Only %s completes %s. This build prints:%n%s"
                .formatted(jar.getFileName(), attempt.arguments(), attempt.result().err()));
      }
    }
    assertThat(differences).isEmpty();
  }

  private boolean getsFurther(Path jar, Attempt attempt, String option)
      throws IOException, InterruptedException {
    Progress baseline = progressOf(run(jar, attempt, option));
    Progress current = progressOf(attempt.result());
    System.out.printf(
        "  %s %s: %s, this build: %s%n", jar.getFileName(), option, baseline, current);
    return baseline.compareTo(current) > 0;
  }

  private Result run(Path jar, Attempt attempt, String option)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                jar.toString()));
    command.addAll(attempt.arguments());
    command.addAll(List.of("--confirm=127.0.0.1", option));
    Path out = vault.file("baseline.out");
    Path err = vault.file("baseline.err");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(out.getParent().toFile())
            .redirectInput(Files.write(vault.file("keys"), vault.keys()).toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().clear();
    builder.environment().putAll(StateHome.variables());
    builder.environment().putAll(vault.variables());
    builder
        .environment()
        .putAll(Map.of("VAULT_TOKEN", attempt.token(), "AWS_EC2_METADATA_DISABLED", "true"));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(Duration.ofMinutes(10))).as("%s ends", jar).isTrue();
    } finally {
      process.destroyForcibly();
    }
    Result result = new Result(process.exitValue(), Files.readString(out), Files.readString(err));
    // A jar that can't run the command at all must not pass for one that gets no further.
    assertThat(result.exitCode()).as(result.err()).isIn(0, 3, attempt.result().exitCode());
    return result;
  }

  private static Progress progressOf(Result result) {
    if (result.exitCode() == 0) {
      return Progress.COMPLETE;
    }
    JsonPlan plan = new JsonPlan(Json.parseObject(result.out()).orElse(Json.of()));
    boolean hasFailed =
        plan.status().equals("unfinished")
            || !plan.skipped(Skip.Category.BLOCKER).isEmpty()
            || !plan.skipped(Skip.Category.FAILED).isEmpty();
    return hasFailed || plan.skipped(Skip.Category.CONFLICT).isEmpty()
        ? Progress.INCOMPLETE
        : Progress.ONLY_CONFLICTS_LEFT;
  }
}
