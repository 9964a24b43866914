package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.plan.text.PlanTimes;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.Seed;

final class TimeConverterTest {
  private static final DateTimeFormatter SERVER_LOG =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXX", Locale.ROOT);

  private final TimeConverter converter = new TimeConverter(InstantSource.system());

  @Test
  void printedTimesAreReadBack() {
    Random random = Seed.random();
    for (int run = 0; run < 500; run++) {
      Instant time = Instant.ofEpochSecond(random.nextLong(4_000_000_000L));
      OffsetDateTime local =
          time.plusMillis(random.nextInt(1_000))
              .atOffset(ZoneOffset.ofTotalSeconds(900 * random.nextInt(-48, 57)));
      for (String text :
          List.of(
              PlanTimes.formatWithAge(time, time),
              time.toString(),
              local.toInstant().toString(),
              local.toString(),
              SERVER_LOG.format(local))) {
        assertThat(TimeConverter.parseDateTime(text)).as(text).contains(time);
        assertThat(TimeConverter.lacksZone(text)).as(text).isFalse();
      }
      String stamp = new SnapshotName("a", time, Optional.empty()).formatTime();
      assertThat(converter.convert(stamp)).isEqualTo(time);
      assertThat(SnapshotSelector.parseAsOfTime(stamp))
          .as("a name selects only its snapshot")
          .isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-12-24 13:23", "2026-12-24 13:23 UTC"})
  void historyHasNoSeconds(String text) {
    assertThat(converter.convert(text)).isEqualTo("2026-12-24T13:23:00Z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-12-24 13:23 CET", "2026-12-24 13:23+01:00 UTC", "2026-12-24-1323"})
  void unclearZoneIsNoTime(String text) {
    assertThat(TimeConverter.parseDateTimeOrDayEnd(text)).isEmpty();
  }
}
