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
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.support.Seed;

final class PauseScheduleTest {
  private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");
  private static final Duration DELAY = Duration.ofSeconds(7);

  private final LeaseExpiries expiries = new LeaseExpiries(NOW);
  private List<Rotation> rotations = List.of();

  @Test
  void expiriesNeitherPostponeNorProlongThePause() {
    expire("db/creds/app", true, IntStream.range(0, 600));
    assertThat(schedule().expectedDowntime()).hasSeconds(7);
    assertThat(schedule().earliestStart(NOW)).isEqualTo(NOW);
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
    assertThat(schedule().earliestStart(NOW)).isEqualTo(NOW);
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
        NOW, Duration.ofSeconds(1), NetworkSpeed.LOCAL, 0, expiries, rotations, false);
  }
}
