package vaultsnapshot.account;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClockCheckTest {
  @ParameterizedTest
  @CsvSource({"11:54:59, 1", "11:55:00, 0", "12:20:00, 0", "12:20:01, 1", "noon, 0"})
  void dateMayBeFiveMinutesOutsideASlowRequest(String time, int expected) {
    List<String> warnings = new ArrayList<>();
    new ClockCheck(InstantSource.fixed(Instant.parse("2026-12-17T12:15:00Z")), warnings::add)
        .warnIfSkewed("Thu, 17 Dec 2026 " + time + " GMT", Instant.parse("2026-12-17T12:00:00Z"));
    assertThat(warnings).hasSize(expected);
  }
}
