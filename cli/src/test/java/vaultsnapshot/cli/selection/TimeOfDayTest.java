package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.TestCommandLine;

final class TimeOfDayTest {
  private final RelativeTimeConverter times =
      new RelativeTimeConverter(InstantSource.fixed(Instant.parse("2026-12-24T09:13:30Z")));

  @ParameterizedTest
  @ValueSource(strings = {"09:13", "9:13", "09:13:00", "09:13Z", "09:13:00 UTC", "09:13:00.000"})
  void meansTodayInUtc(String typed) {
    assertThat(times.convert(typed)).isEqualTo("2026-12-24T09:13:00Z");
  }

  @Test
  void futureHasNoTolerance() {
    assertThatThrownBy(() -> times.convert("09:14")).hasMessageContaining("is in the future");
  }

  @Test
  void refusalOfTheEndOfTodayNamesTheDateAlone() {
    assertThatThrownBy(() -> times.convert("23:59Z"))
        .hasMessageContaining("the date alone, as in 2026-12-24.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "undo",
        "undo newest",
        "restore",
        "verify",
        "diff",
        "diff --since",
        "recover a --snapshot",
        "list --from"
      })
  void futureStopsAScript(String command) {
    assumeTrue(LocalTime.now(ZoneOffset.UTC).isBefore(LocalTime.of(23, 59, 50)));
    TestCommandLine cli = new TestCommandLine(Map.of());

    assertThat(cli.run(List.of(), (command + " 23:59:59").split(" "))).isEqualTo(2);
    assertThat(cli.err()).contains("is in the future");
  }
}
