package vaultsnapshot.recovery.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.recovery.apply.Phase.POLICY_TEXTS;
import static vaultsnapshot.recovery.apply.Phase.ROLES;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PauseWriter;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.Meeting;

/** Runs self-contained steps, all of which change access, at the same time. */
final class OverlappingStepsTest {
  private final List<String> begun = new CopyOnWriteArrayList<>();
  private final List<String> ended = new CopyOnWriteArrayList<>();
  private IoRunnable ping = () -> {};

  private WriteStep step(Phase phase, String path, IoRunnable write) {
    PlannedChange change =
        Difference.MISSING.toPlannedChange(
            new FullPath(path), Optional.of(AccessChange.WITHOUT_DETAILS), false);
    WriteProbe.ItemState needsWrite =
        new WriteProbe.NeedsWrite(() -> {
          begun.add(path);
          write.run();
          ended.add(path);
        });
    return WriteStep.of(
        phase, "", List.of(change), () -> ended.contains(path) ? WriteProbe.AS_WANTED : needsWrite);
  }

  private WriteStep policy(String path, IoRunnable write) {
    return step(POLICY_TEXTS, path, write).asSelfContained();
  }

  private PlanRunner runner(int parallelism, WriteStep... steps)
      throws IOException, InterruptedException {
    WritePlan plan =
        WritePlan.of(
            List.of(steps),
            PauseContent.NOTHING,
            List.of(),
            List.of(),
            0,
            ping,
            new PlanRunnerTest.UnknownOperator());
    return new PlanRunner(plan, PollTimer.REAL_TIME, parallelism, _ -> {});
  }

  private static List<String> pathsWith(ItemProblem problem, RunResult result) {
    return result.unresolved().stream()
        .filter(skip -> skip.hasReason(problem))
        .map(skip -> skip.path().text())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8, 32})
  void asManyStepsOverlapAsTheLimitAllows(int parallelism) throws Exception {
    Meeting meeting = new Meeting(parallelism);
    IoRunnable write =
        () -> {
          assertThat(begun.size() - ended.size()).isLessThanOrEqualTo(parallelism);
          meeting.attend();
        };
    WriteStep[] steps =
        IntStream.range(0, 100).mapToObj(i -> policy("p" + i, write)).toArray(WriteStep[]::new);

    assertThat(runner(parallelism, steps).run(PauseWriter.NONE).writtenPaths())
        .hasSize(100)
        .isSorted();
    assertThat(meeting.tookPlace()).isTrue();
  }

  @Test
  void otherStepsAndLaterPhasesWaitForAllEarlierSteps() throws Exception {
    Meeting meeting = new Meeting(2);

    runner(
            8,
            policy("a", meeting::attend),
            policy("b", meeting::attend),
            step(POLICY_TEXTS, "alone", () -> assertThat(ended).containsOnly("a", "b")),
            policy("c", () -> assertThat(ended).contains("alone")),
            step(ROLES, "role", () -> assertThat(ended).contains("c")).asSelfContained())
        .run(PauseWriter.NONE);

    assertThat(meeting.tookPlace()).isTrue();
    assertThat(ended).hasSize(5);
  }

  @Test
  void stepsForTheOperatorsTokenAndDeferredStepsNeverOverlap() {
    WriteStep step = policy("a", () -> {});
    assertThat(step.mayOverlap()).isTrue();

    assertThat(
            List.of(
                step.withLockoutRiskIf(true, AccessGain.NONE),
                step.asAwaitingPermission(),
                step.withPhase(Phase.DEFERRED_DATA_EARLY),
                step.withPhase(Phase.DEFERRED_POLICY_TEXTS),
                step.withPhase(Phase.DEFERRED_DATA_LATE)))
        .noneMatch(WriteStep::mayOverlap);
  }

  @Test
  void failureBlocksLaterGrantsButNotItsOwnPhase() throws Exception {
    Meeting meeting = new Meeting(2);
    IoRunnable denied =
        () -> {
          meeting.attend();
          throw new VaultException("403");
        };

    RunResult result =
        runner(8, policy("a", denied), policy("b", meeting::attend), step(ROLES, "role", () -> {}))
            .run(PauseWriter.NONE);

    assertThat(meeting.tookPlace()).isTrue();
    assertThat(ended).containsOnly("b");
    assertThat(pathsWith(ItemProblem.BLOCKED, result)).containsOnly("role");
  }

  @Test
  void outageLetsRunningStepsFinishAndBeginsNoOthers() throws Exception {
    Meeting meeting = new Meeting(2);
    Meeting pings = new Meeting(2);
    ping =
        () -> {
          pings.attend();
          throw VaultException.retryable("no connection");
        };
    IoRunnable lost =
        () -> {
          meeting.attend();
          throw VaultException.retryable("no connection");
        };

    RunResult result =
        runner(2, policy("a", lost), policy("b", lost), policy("c", () -> {}))
            .run(PauseWriter.NONE);

    assertThat(pings.tookPlace()).isTrue();
    assertThat(begun).containsOnly("a", "b");
    assertThat(pathsWith(ItemProblem.ERROR, result)).containsExactly("a", "b", "c");
  }

  @Test
  void stepThatBeginsDuringAnElectionWaitsForIt() throws Exception {
    AtomicInteger refusals = new AtomicInteger(3);
    ping =
        () -> {
          if (refusals.getAndDecrement() > 0) {
            throw VaultException.retryable("no active node");
          }
        };
    WriteStep step = policy("a", () -> {});
    WriteStep reading =
        WriteStep.of(
            POLICY_TEXTS,
            "",
            step.changes(),
            () -> {
              ping.run();
              return WriteProbe.AS_WANTED;
            });

    RunResult result = runner(8, reading, policy("b", () -> {})).run(PauseWriter.NONE);

    assertThat(result.unresolved()).isEmpty();
    assertThat(ended).containsOnly("b");
  }

  @Test
  void ctrlCNamesEveryWriteInFlight() throws Exception {
    Thread command = Thread.currentThread();
    Meeting meeting = new Meeting(3);
    CountDownLatch never = new CountDownLatch(1);
    IoRunnable hanging =
        () -> {
          meeting.attend();
          never.await();
        };
    IoRunnable pressing =
        () -> {
          meeting.attend();
          command.interrupt();
          never.await();
        };
    PlanRunner runner =
        runner(
            3,
            policy("a", hanging),
            policy("b", hanging),
            policy("c", pressing),
            policy("d", () -> {}));

    assertThatThrownBy(() -> runner.run(PauseWriter.NONE)).isInstanceOf(InterruptedException.class);

    assertThat(pathsWith(ItemProblem.STATE_UNKNOWN, runner.result()))
        .containsExactly("a", "b", "c");
    assertThat(pathsWith(ItemProblem.UNTOUCHED, runner.result())).containsExactly("d");
  }
}
