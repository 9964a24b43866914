package vaultsnapshot.recovery.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.WriteDetector.UnusableReason;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.support.Seed;

final class PauseScheduleTest {
  private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");
  private static final Duration DELAY = Duration.ofSeconds(7);

  private final LeaseExpiries expiries = new LeaseExpiries(NOW);
  private List<Rotation> rotations = List.of();
  private Optional<UnusableReason> problem = Optional.empty();

  @Test
  void quietClusterWaitsForNothingUntilItsLastAttempt() {
    expire("db/creds/app", true, IntStream.of(-3_600, 1_800));
    assertThat(schedule().expectedDowntime()).hasSeconds(7);
    assertThat(schedule().earliestStart(NOW)).isEqualTo(NOW);
    assertThat(
            IntStream.of(1, 2, 3).filter(attempt -> schedule().attemptUsesCounters(attempt, NOW)))
        .containsExactly(3);
    assertThat(schedule().attemptUsesCounters(1, NOW.plusSeconds(1_799))).as("much later").isTrue();
  }

  @Test
  void estimateOfABusyClusterIncludesTheWaitForTheCounters() {
    expire("db/creds/app", true, IntStream.range(0, 600));
    assertThat(schedule().expectedDowntime()).hasSeconds(18);
    assertThat(schedule().longestDowntime()).hasSeconds(18 + 2 * 22);
    assertThat(schedule().wouldAbortEveryAttempt()).isFalse();
    assertThat(schedule().earliestStart(NOW)).isEqualTo(NOW);
  }

  @Test
  void withoutCountersThePauseWaitsForAGap() {
    problem = Optional.of(UnusableReason.UNREADABLE);
    expire("db/creds/app", false, IntStream.range(0, 600).filter(end -> end < 30 || end > 40));
    assertThat(schedule().wouldAbortEveryAttempt()).isFalse();
    assertThat(schedule().earliestStart(NOW)).isEqualTo(NOW.plusSeconds(31));
    assertThat(schedule().expectedDowntime()).hasSeconds(7);
  }

  @Test
  void withoutCountersAndGapOneAttemptIsAsGoodAsThree() {
    problem = Optional.of(UnusableReason.UNREADABLE);
    expire("db/creds/app", false, IntStream.range(0, 600));
    assertThat(schedule().wouldAbortEveryAttempt()).isTrue();
    assertThat(schedule().maxAttempts()).isOne();
    assertThat(schedule().longestDowntime()).isEqualTo(schedule().expectedDowntime());
  }

  @Test
  void onlyRenewableLeasesWithinThePauseAreCounted() {
    expire("db/creds/app", true, IntStream.of(-1, 1, 1, 9, 11));
    expire("db/creds/job", false, IntStream.of(2));
    assertThat(expiries.countRenewableWithin(Duration.ofSeconds(10)))
        .isEqualTo(Map.of("db/creds/app", 3L));
  }

  @Test
  void pauseBeginsAfterARotationThatItWouldMeet() {
    rotate(Optional.of(NOW.plusSeconds(3)), Duration.ofMinutes(10));
    assertThat(schedule().earliestStart(NOW)).isEqualTo(NOW.plusSeconds(3).plus(DELAY));
    assertThat(schedule().earliestStart(NOW.plusSeconds(20))).isEqualTo(NOW.plusSeconds(20));
    assertThat(schedule().earliestStart(NOW.plusSeconds(600)))
        .as("the following one")
        .isEqualTo(NOW.plusSeconds(603).plus(DELAY).plus(DELAY));
    assertThat(schedule().cannotAvoidRotation()).isFalse();
  }

  @Test
  void constantRotationsAreNamedButDontStopThePlan() {
    rotate(Optional.of(NOW), Duration.ofSeconds(5));
    assertThat(schedule().cannotAvoidRotation()).isTrue();
    assertThat(schedule().wouldAbortEveryAttempt()).isFalse();
    assertThat(schedule().earliestStart(NOW)).isEqualTo(NOW);
  }

  @Test
  void rotationAtAnUnknownTimeLeavesTheDecisionToTheIndex() {
    rotate(Optional.empty(), Duration.ZERO);
    assertThat(schedule().attemptUsesCounters(3, NOW)).isFalse();
  }

  @Test
  void firstGapIsTheEarliestFreeTime() {
    Random random = Seed.random();
    for (int i = 0; i < 2_000; i++) {
      List<BusyTime> busyTimes =
          Stream.generate(() -> NOW.plusSeconds(random.nextInt(-10, 60)))
              .limit(random.nextInt(12))
              .map(from -> new BusyTime(from, from.plusSeconds(random.nextInt(1, 12))))
              .toList();
      Duration length = Duration.ofSeconds(random.nextInt(1, 10));
      Optional<Instant> expected =
          IntStream.rangeClosed(0, 40)
              .mapToObj(NOW::plusSeconds)
              .filter(start ->
                  busyTimes.stream()
                      .allMatch(each ->
                          !each.to().isAfter(start) || !each.from().isBefore(start.plus(length))))
              .findFirst();
      assertThat(BusyTime.startOfFirstGap(busyTimes.stream(), length, NOW, NOW.plusSeconds(40)))
          .isEqualTo(expected);
    }
  }

  private void expire(String path, boolean isRenewable, IntStream seconds) {
    seconds
        .mapToObj(second -> Optional.of(NOW.plusSeconds(second)))
        .forEach(end ->
            expiries.addIfWithinHorizon(
                new Lease(false, "", path + "/id", Optional.empty(), end, isRenewable)));
  }

  private void rotate(Optional<Instant> due, Duration period) {
    rotations = List.of(new Rotation("ldap/static-role/app", due, period, DELAY));
  }

  private PauseSchedule schedule() {
    return new PauseSchedule(
        NOW, Duration.ofSeconds(1), NetworkSpeed.LOCAL, 0, expiries, rotations, problem, false);
  }
}
