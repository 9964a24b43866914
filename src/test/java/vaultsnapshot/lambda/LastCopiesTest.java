package vaultsnapshot.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;
import vaultsnapshot.support.template.ExampleStack;

/** Snapshots are kept longer if the cluster has lost their data. 20 November is a Friday. */
final class LastCopiesTest {
  private static final String BEFORE = "11-20T17:00";
  private static final String AFTER = "11-20T18:00";
  private static final String DAILY_END = "until-2026-12-04";
  private static final String WEEKLY_END = "until-2027-01-19";
  private static final String NO_TAG = "";

  @TempDir private Path temporary;
  @AutoClose private SimulatedFunctions functions;
  private FakeBucket bucket;
  private int secrets = 99;
  private Optional<String> leader = Optional.of("first");

  @BeforeEach
  void start() throws Exception {
    functions = new SimulatedFunctions(temporary);
    bucket = functions.bucket();
    backUp("11-19T00:00", "11-20T00:00");
  }

  @Test
  void snapshotBeforeADropExpiresAfterTheWeeklyPeriod() throws Exception {
    backUp("11-20T16:00", BEFORE);
    secrets = 9;
    backUp(AFTER);
    assertThat(tag(BEFORE)).isEqualTo(WEEKLY_END);

    backUp("11-21T00:00", "11-22T00:00", "11-23T00:00");
    assertThat(tags("11-20T16:00", BEFORE, AFTER)).containsExactly("hourly", WEEKLY_END, "hourly");
    functions.backUp(Instant.parse("2027-01-19T23:00:00Z"));
    assertThat(tag(BEFORE)).isEqualTo(WEEKLY_END);
    functions.backUp(Instant.parse("2027-01-20T00:00:00Z"));
    assertThat(tag(BEFORE)).isEqualTo("hourly");
  }

  /** With the leader's entry, the first snapshot has 100 entries. */
  @ParameterizedTest
  @CsvSource({"0, ''", "1, " + WEEKLY_END})
  void dropCountsIfItRaisesTheAlarm(int aboveThreshold, String tag) throws Exception {
    backUp(BEFORE);
    secrets -=
        ExampleStack.with(Map.of()).properties("ShrunkAlarm").get("Threshold").getAsInt()
            + aboveThreshold;
    backUp(AFTER);
    assertThat(tag(BEFORE)).isEqualTo(tag);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void gradualDropKeepsTheSnapshotOfAnHourEarlier(boolean isTaggingDenied) throws Exception {
    backUp(BEFORE);
    bucket.refusing(isTaggingDenied ? 1 : 0, FakeBucket.PUT_TAGS, 403, "AccessDenied");
    secrets = 80;
    backUp("11-20T17:30");
    secrets = 60;
    backUp(AFTER, "11-20T18:30", "11-21T00:00", "11-23T00:00");
    assertThat(tags(BEFORE, "11-20T17:30")).containsExactly(WEEKLY_END, "hourly");
  }

  /** At irregular times, a snapshot is the baseline of several that are an hour younger. */
  @Test
  void backupAndExpiryCompareTheSameSnapshots() throws Exception {
    backUp(BEFORE);
    secrets = 80;
    backUp("11-20T17:30", AFTER);
    secrets = 60;
    bucket.refusing(1, FakeBucket.PUT_TAGS, 403, "AccessDenied");
    backUp("11-20T18:10");
    assertThat(tag(BEFORE)).isEqualTo(NO_TAG);

    backUp("11-21T00:00", "11-23T00:00");
    assertThat(tag(BEFORE)).isEqualTo(WEEKLY_END);
  }

  @Test
  void newLeaderKeepsOnlyTheLastSnapshotBeforeIt() throws Exception {
    backUp("11-20T16:00", "11-20T16:30", BEFORE);
    leader = Optional.of("second");
    backUp("11-20T17:30", AFTER);
    assertThat(tags("11-20T16:30", BEFORE)).containsExactly(NO_TAG, DAILY_END);

    backUp("11-21T00:00", "11-23T00:00");
    assertThat(tags("11-20T16:30", BEFORE, "11-20T17:30"))
        .containsExactly("hourly", DAILY_END, "hourly");
    backUp("12-05T00:00");
    assertThat(tag(BEFORE)).isEqualTo("hourly");
  }

  @Test
  void localRunTagsNothingAndHidesNoRestore() throws Exception {
    backUp(BEFORE);
    leader = Optional.of("second");
    functions.setVariable("AWS_SAM_LOCAL", "true");
    backUp("11-20T17:30");
    assertThat(tag(BEFORE)).isEqualTo(NO_TAG);

    functions.setVariable("AWS_SAM_LOCAL", "");
    backUp(AFTER);
    assertThat(tag(BEFORE)).isEqualTo(DAILY_END);
  }

  @Test
  void receiptWithoutTheLeadersHashCountsAsUnchanged() throws Exception {
    leader = Optional.empty();
    backUp(BEFORE);
    leader = Optional.of("second");
    backUp(AFTER, "11-21T00:00", "11-23T00:00");
    assertThat(tag(BEFORE)).isEqualTo("hourly");
  }

  @ParameterizedTest
  @CsvSource({
    "kept, kept",
    "until-2030-01-01, until-2030-01-01",
    "until-2026-12-01, " + WEEKLY_END
  })
  void existingTagIsOnlyReplacedByALaterDate(String before, String after) throws Exception {
    backUp(BEFORE);
    bucket.tag(name(BEFORE).key(), Map.of("retention", before));
    secrets = 9;
    backUp(AFTER);
    assertThat(tag(BEFORE)).isEqualTo(after);
  }

  @Test
  void otherTagsStayUntilTheOrdinaryPeriodEnds() throws Exception {
    backUp(BEFORE);
    bucket.tag(name(BEFORE).key(), Map.of("scanned", "clean"));
    secrets = 9;

    backUp(AFTER);
    assertThat(bucket.tags(name(BEFORE).key())).isEqualTo(Map.of("scanned", "clean"));

    backUp("11-21T00:00", "11-23T00:00");
    assertThat(tag(BEFORE)).isEqualTo(WEEKLY_END);
  }

  @Test
  void snapshotWhosePeriodIsLongEnoughGetsNoTag() throws Exception {
    leader = Optional.of("second");
    backUp(BEFORE, "11-21T00:00", "12-01T00:00");
    secrets = 9;
    backUp("12-01T01:00");
    assertThat(tags("11-20T00:00", "12-01T00:00")).containsOnly(NO_TAG);
  }

  @ParameterizedTest
  @CsvSource({
    "PUT .*T170000Z.json .tagging., 9, first, " + WEEKLY_END,
    "PUT .*T170000Z.snap .tagging., 99, second, " + DAILY_END,
    "GET .*T170000Z.snap .tagging., 9, second, " + WEEKLY_END,
    "GET .*T170000Z.json .., 99, second, " + DAILY_END
  })
  void failedRequestLosesNoProtection(String request, int secretsLeft, String newLeader, String tag)
      throws Exception {
    backUp(BEFORE);
    secrets = secretsLeft;
    leader = Optional.of(newLeader);
    bucket.refusing(1, request, 403, "AccessDenied");
    backUp(AFTER, "11-21T00:00");
    assertThat(tag(BEFORE)).isEqualTo(NO_TAG);

    backUp("11-23T00:00");
    assertThat(tag(BEFORE)).isEqualTo(tag);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET .*T170000Z.json ..", "GET .*T180000Z.json .."})
  void unreadableReceiptPostponesExpiryByTheWeeklyPeriod(String request) throws Exception {
    backUp(BEFORE, AFTER, "11-21T00:00");
    bucket.refusing(99, request, 403, "AccessDenied");
    backUp("11-23T00:00");
    assertThat(tag(BEFORE)).isEqualTo(WEEKLY_END);

    functions.backUp(Instant.parse("2027-01-20T00:00:00Z"));
    assertThat(tag(BEFORE)).isEqualTo("hourly");
  }

  @Test
  void withoutAReceiptTheObjectsSizesAreCompared() throws Exception {
    backUp("11-20T16:00", BEFORE);
    secrets = 9;
    bucket.refusing(1, FakeBucket.PUT_TAGS, 403, "AccessDenied");
    backUp(AFTER);
    bucket.remove(name(BEFORE).receiptKey());
    backUp("11-21T00:00", "11-23T00:00");
    assertThat(tags("11-20T16:00", BEFORE)).containsExactly("hourly", WEEKLY_END);
  }

  /** The counts are those of release 0.16, for a backup that lets one snapshot expire. */
  @ParameterizedTest
  @CsvSource({"60, 25", "30, 27"})
  void steadyStateNeedsAtMostTwoMoreRequests(int minutes, int releasedCount) throws Exception {
    for (String day : List.of("11-20", "11-21", "11-22")) {
      Instant start = name(day + "T01:00").timestamp();
      for (int i = 0; i < (day.equals("11-22") ? 8 : 10); i++) {
        bucket.forgetRequests();
        functions.backUp(start.plus(Duration.ofMinutes(minutes).multipliedBy(i)));
      }
    }
    assertThat(bucket.requests("PUT .*snap .tagging.")).hasSize(1);
    assertThat(bucket.requests(".*").size()).isLessThanOrEqualTo(releasedCount + 2);
  }

  private void backUp(String... times) throws Exception {
    List<byte[]> entries = new ArrayList<>();
    leader.ifPresent(value -> entries.add(entry("core/leader/1", value)));
    entries.addAll(Collections.nCopies(secrets, entry("logical/1/abc", "secret")));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    SyntheticSnapshot.write(snapshot, entries, SimulatedFunctions.INDEX);
    functions.vault().serveSnapshot(snapshot.toByteArray());
    for (String time : times) {
      functions.backUp(name(time).timestamp());
    }
  }

  private static byte[] entry(String key, String value) {
    return SyntheticSnapshot.entry(key.getBytes(UTF_8), "%-300s".formatted(value).getBytes(UTF_8));
  }

  private List<String> tags(String... times) {
    return List.of(times).stream().map(this::tag).toList();
  }

  private String tag(String time) {
    return bucket.tags(name(time).key()).getOrDefault("retention", NO_TAG);
  }

  private static SnapshotName name(String time) {
    return new SnapshotName("prod", Instant.parse("2026-" + time + ":00Z"), Optional.empty());
  }
}
