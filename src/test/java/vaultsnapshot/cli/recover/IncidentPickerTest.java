package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Seed;

final class IncidentPickerTest {
  private static final List<String> SNAPSHOTS = List.of("1", "2", "3", "4", "5");

  @Test
  void rowsSpanFromTheOldestSnapshotToTheOneAfterTheNewest() {
    Random random = Seed.random();
    for (int i = 0; i < 200; i++) {
      int newest = random.nextInt(7);
      int oldest = newest + random.nextInt(3);
      Optional<IncidentPicker.Range> expected =
          Optional.of(
                  new IncidentPicker.Range(
                      "" + oldest, Optional.of("" + (newest - 1)).filter(_ -> newest > 1)))
              .filter(_ -> newest >= 1 && oldest <= 5);

      assertThat(IncidentPicker.parse(newest + "-" + oldest, SNAPSHOTS)).isEqualTo(expected);
      assertThat(IncidentPicker.parse(oldest + " - " + newest, SNAPSHOTS)).isEqualTo(expected);
      assertThat(IncidentPicker.parse(newest + " " + oldest, SNAPSHOTS)).isEmpty();
      assertThat(IncidentPicker.parse("" + random.nextLong(), SNAPSHOTS)).isEmpty();
    }
  }
}
