package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.listing.EarlyDeletionSearch;
import vaultsnapshot.support.fakes.FakeBucket;

/** What {@code list} reports as deleted early after RetentionDays was raised. */
final class RaisedRetentionTest {
  private static final Duration INTERVAL = Duration.ofHours(4);
  private static final String RAISED = "7,30,90,400";

  private final BackupHistory history = new BackupHistory(0, "2,14,60,400");

  @BeforeEach
  void backUpUntilDailySnapshotsExpire() throws Exception {
    history.backUp(INTERVAL, 20);
  }

  @Test
  void expiriesBeforeAndAfterTheIncreaseAreNotEarly() throws Exception {
    history.setDays(RAISED);
    for (int day = 0; day < 16; day++) {
      history.backUp(INTERVAL, 1);
      assertThat(deletedEarly()).as("deletedEarly at %s", history.now).isEmpty();
    }
  }

  @Test
  void increaseProtectsASnapshotThatHadNotExpiredYet() throws Exception {
    history.backUp(history.now, Optional.empty());
    history.pass(INTERVAL);
    String hourly = history.backUp(history.now, Optional.empty());
    history.pass(INTERVAL);
    history.setDays(RAISED);
    history.backUp(INTERVAL, 4);

    history.bucket.delete(hourly, history.now);

    assertThat(deletedEarly()).containsExactly(hourly);
  }

  @Test
  void increaseIsKnownEvenIfTheBackupsThatShowItAreDeletedToo() throws Exception {
    List<String> hourly = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      if (i == 6) {
        history.setDays(RAISED);
      }
      hourly.add(history.backUp(history.now, Optional.empty()));
      history.pass(INTERVAL);
    }
    history.backUp(history.now, Optional.empty());

    hourly.forEach(key -> history.bucket.delete(key, history.now));

    assertThat(deletedEarly()).containsAll(hourly);
  }

  private List<String> deletedEarly() throws Exception {
    return new EarlyDeletionSearch(history.bucket.catalog(FakeBucket.settings(""))).find();
  }
}
