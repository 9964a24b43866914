package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Seed;

final class IncidentPickerTest {
  private static final List<PeriodArguments> ROWS =
      IntStream.rangeClosed(1, 5)
          .mapToObj(row -> new PeriodArguments("from " + row, Optional.of("to " + row)))
          .toList();

  @Test
  void rangeSpansFromTheStartOfItsOldestRowToTheEndOfItsNewest() {
    Random random = Seed.random();
    for (int i = 0; i < 200; i++) {
      int newest = random.nextInt(7);
      int oldest = newest + random.nextInt(3);
      Optional<PeriodArguments> expected =
          Optional.of(new PeriodArguments("from " + oldest, Optional.of("to " + newest)))
              .filter(_ -> newest >= 1 && oldest <= 5);

      assertThat(IncidentPicker.parseRowRange(newest + "-" + oldest, ROWS)).isEqualTo(expected);
      assertThat(IncidentPicker.parseRowRange(oldest + " - " + newest, ROWS)).isEqualTo(expected);
      assertThat(IncidentPicker.parseRowRange(newest + " " + oldest, ROWS)).isEmpty();
      assertThat(IncidentPicker.parseRowRange("" + random.nextLong(), ROWS)).isEmpty();
    }
  }
}
