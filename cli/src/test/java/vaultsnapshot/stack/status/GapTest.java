package vaultsnapshot.stack.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.stack.status.ClusterMetrics.Datapoint;

final class GapTest {
  private static final Instant START = Instant.parse("2026-10-01T00:00:00Z");

  /** Ages are in hours, one for each hour. A dash is an hour without data. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 1 2 3 0 1|''",
        "0 - 0 0 -|''",
        "0 1 2 3 4 5 0|NO_BACKUP 0-6",
        "0 0 1 2 3 4|NO_BACKUP 1-6",
        "0 - - 0|NO_DATA 1-3",
        "- - - 0|NO_DATA 0-3",
        "0 0 - - -|NO_DATA 2-5",
        "- - -|NO_DATA 0-3",
        "0 1 2 3 4 - - 7 0|NO_BACKUP 0-8",
        "0 1 2 3 4 - - - 0|NO_BACKUP 0-5, NO_DATA 5-8",
        "0 1 2 3 4 - - - - - 4 0|NO_BACKUP 0-5, NO_DATA 5-10, NO_BACKUP 6-11",
        "0 1 2 3 4 0 1 2 3 4 0|NO_BACKUP 0-5, NO_BACKUP 5-10",
        "87600 87600 0|NO_BACKUP 0-2"
      })
  void gapsComeFromAgesAndFromSilence(String ages, String expected) {
    List<String> hours = List.of(ages.split(" ", -1));
    List<Datapoint> points = new ArrayList<>();
    for (int i = 0; i < hours.size(); i++) {
      if (!hours.get(i).equals("-")) {
        points.add(new Datapoint(hour(i), Integer.parseInt(hours.get(i)) * 3600.0));
      }
    }
    List<Gap> gaps = Gap.find(points, Duration.ofMinutes(195), START, hour(hours.size()));
    assertThat(gaps.stream().map(GapTest::describe).collect(Collectors.joining(", ")))
        .isEqualTo(expected);
  }

  private static String describe(Gap gap) {
    return "%s %d-%d"
        .formatted(
            gap.kind(),
            Duration.between(START, gap.from()).toHours(),
            Duration.between(START, gap.to()).toHours());
  }

  private static Instant hour(int number) {
    return START.plus(Duration.ofHours(number));
  }
}
