package vaultsnapshot.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AmountsTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0 B",
    "999, 999 B",
    "1000, 1.0 kB",
    "999949, 999.9 kB",
    "999950, 1.0 MB",
    "34000000000, 34.0 GB"
  })
  void sizeHasTheLargestUnitThatFits(long bytes, String text) {
    assertThat(Amounts.formatSize(bytes)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({
    "1, entry, 1 entry",
    "0, entry, 0 entries",
    "2, day, 2 days",
    "2, secret ID, 2 secret IDs"
  })
  void nounFitsItsNumber(long number, String noun, String text) {
    assertThat(Amounts.pluralize(number, noun)).isEqualTo(text);
  }
}
