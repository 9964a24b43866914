package vaultsnapshot.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.listing.SnapshotPage;

final class ListCommandTest {
  @ParameterizedTest
  @CsvSource({
    "until-2027-01-19, >= 2027-01-20",
    "until-2027-01-01, >= 2027-01-07",
    "legal-hold, legal-hold"
  })
  void taggedNewestSnapshotShowsItsEarliestExpiry(String tag, String shown) {
    SnapshotPage.Entry newest =
        new SnapshotPage.Entry(
            "key",
            Instant.parse("2027-01-05T00:00:00Z"),
            /* manual= */ false,
            /* sizeBytes= */ 1,
            "STANDARD",
            Optional.of(tag),
            /* keptUntil= */ Optional.empty(),
            /* raftIndex= */ Optional.empty(),
            /* clusterId= */ Optional.empty(),
            /* unverifiedReason= */ Optional.empty());
    Map<String, Instant> earliestExpiry = Map.of("key", Instant.parse("2027-01-07T00:00:00Z"));
    SnapshotPage page =
        new SnapshotPage(
            "prod", 1, List.of(newest), Optional.empty(), earliestExpiry, Optional.empty());

    assertThat(ListCommand.tableForTerminal(page, SnapshotPage.Entry::key)).contains("  " + shown);
  }
}
