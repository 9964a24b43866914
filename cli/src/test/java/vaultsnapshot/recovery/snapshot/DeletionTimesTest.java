package vaultsnapshot.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeletionTimesTest {
  @ParameterizedTest
  @CsvSource({
    "2026-11-21T09:00:00Z, 2026-11-21T09:58:59Z, false",
    "2026-11-21T09:00:00Z, 2026-11-21T09:59:59Z, true",
    "2026-11-21T10:00:00Z, 2026-11-21T11:00:00Z, true",
    "2026-11-21T10:01:00Z, 2026-11-21T11:00:00Z, false",
    "2026-11-21T11:00:00Z, 2026-11-21T09:00:00Z, false",
    "2025-01-01T00:00:00Z, 2026-11-21T09:00:00Z, false",
    "2025-01-01T00:00:00Z, 2026-11-21T11:00:00Z, true",
    "1960-01-01T00:00:00Z, 9999-01-01T00:00:00Z, true"
  })
  void findsATimeInThePeriodsThatContainItsMinute(Instant from, Instant to, boolean expected) {
    DeletionTimes times = new DeletionTimes();
    times.add(Instant.parse("2026-11-21T10:00:00Z"));
    times.markComplete();

    assertThat(times.mayHaveAnyBetween(from, to)).isEqualTo(expected);
  }
}
