package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The audit and the alarms alert for each fault, and only then, at every size and schedule. {@code
 * -Dstacks=200} draws more stacks, beginning with {@code -Dseed}.
 */
final class AuditSimulationTest {
  private static final Duration HOURLY = Duration.ofHours(1);

  /** The S3 requests of release 0.13 in {@link #hourlyStackNeedsFewMoreRequestsThanBefore}. */
  private static final int RELEASED_REQUESTS = 6_308;

  static Stream<StackScenario> stacks() {
    long first = Long.getLong("seed", 0);
    return LongStream.range(first, first + Integer.getInteger("stacks", 3))
        .mapToObj(seed -> StackScenario.draw(seed, new Random(seed * 0x9E3779B97F4A7C15L)));
  }

  @ParameterizedTest
  @MethodSource("stacks")
  void faultsAlertOnceAndNothingElseDoes(StackScenario scenario) throws Exception {
    SimulatedStack stack = new SimulatedStack(scenario);
    boolean isFrequent = scenario.interval().compareTo(HOURLY) <= 0;
    stack.compareSizesFor(Duration.ofHours(2));
    StackFault.requireHealthy(stack, isFrequent ? 3 : 10);
    List<StackFault> faults = new ArrayList<>(List.of(StackFault.values()));
    Collections.shuffle(faults, stack.random);
    for (StackFault fault : faults.subList(0, isFrequent ? 3 : faults.size())) {
      assertThat(stack.shrunkAlarms).isEmpty();
      fault.play(stack);
    }
    StackFault.requireHealthy(stack, 1);
    assertThat(stack.shrunkAlarms).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "15, KEPT_SNAPSHOT_DELETED",
    "30, TAGGING_DENIED",
    "5, SHRINKS_IN_20_MINUTES",
  })
  void frequentBackupsHideNoFault(int minutes, StackFault fault) throws Exception {
    fault.play(new SimulatedStack(StackScenario.every(Duration.ofMinutes(minutes))));
  }

  @ParameterizedTest
  @EnumSource(StackFault.class)
  void manyOldSnapshotsDelayNoAlertAndNoRetry(StackFault fault) throws Exception {
    SimulatedStack stack =
        new SimulatedStack(StackScenario.every(Duration.ofDays(1)).withSnapshots(60, 2));
    StackFault.requireHealthy(stack, 1);
    fault.play(stack);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 100})
  void grownClusterHasItsNewestAndAllOldSnapshotsRead(int readsPerAudit) throws Exception {
    SimulatedStack stack =
        new SimulatedStack(StackScenario.every(Duration.ofDays(1)).grownTo(readsPerAudit));
    List<String> oldest = stack.untagged().subList(0, 3);
    Set<String> read = new HashSet<>();
    stack.runUntilAudit();
    // A permanent defect is retried again and again.
    stack.keep(stack.newest(), 0);
    stack.damaged.add(stack.newest());
    for (int day = 0; day < 20; day++) {
      read.addAll(stack.audit().readBack());
    }
    assertThat(read).containsAll(oldest);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void weeklyStackWithKeptSnapshotsRaisesNoAlert(long seed) throws Exception {
    StackScenario weekly =
        new StackScenario(
            seed, Duration.ofDays(7), StackScenario.DEFAULT_RETENTION, 420, 0, 12, false, 100);
    StackFault.requireHealthy(new SimulatedStack(weekly), 45);
  }

  @Test
  void hourlyElectionsRaiseNoAlertAndDelayNoExpiry() throws Exception {
    SimulatedStack stack = new SimulatedStack(StackScenario.every(HOURLY));
    stack.leader = second -> second / HOURLY.toSeconds();
    for (int day = 0; day < 24; day++) {
      StackFault.requireHealthy(stack, 1);
    }
    assertThat(stack.bucket.keys().stream().filter(key -> key.endsWith(".snap")))
        .hasSizeBetween(14 * 24, 19 * 24);
    assertThat(stack.shrunkAlarms).isEmpty();
  }

  @Test
  void listAndTheAuditKnowTheExtendedPeriod() throws Exception {
    SimulatedStack stack = new SimulatedStack(StackScenario.every(HOURLY));
    stack.runUntilAudit();
    String key = stack.newest();
    Instant storedAt = stack.all.get(key).at();
    stack.secrets = _ -> 1;
    StackFault.requireHealthy(stack, 6);
    assertThat(stack.listEntry(key).keptUntil())
        .contains(storedAt.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(61)));

    stack.withReceipt(key).forEach(each -> stack.bucket.delete(each, stack.now));
    assertThat(stack.audit().problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains("expired: " + key));
  }

  @Test
  void hourlyStackNeedsFewMoreRequestsThanBefore() throws Exception {
    SimulatedStack stack = new SimulatedStack(StackScenario.every(HOURLY).withSnapshots(4, 2));
    for (int day = 0; day < 10; day++) {
      stack.audit();
    }
    assertThat(stack.bucket.requests.get()).isLessThanOrEqualTo(RELEASED_REQUESTS * 11 / 10);
  }
}
