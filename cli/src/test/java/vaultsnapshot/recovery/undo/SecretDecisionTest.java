package vaultsnapshot.recovery.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.kv.KvHistory.Gap;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A history reads "first snapshot / before the start / within the range / after the end / after the
 * second snapshot". A capital letter writes that value, {@code ?} is a destroyed version, and
 * {@code rm} a soft deletion. {@code evicted} and {@code purged} stand where versions are missing.
 */
final class SecretDecisionTest {
  private static final Instant START = Instant.parse("2026-12-24T13:40:00Z");
  private static final TimeWindow RANGE =
      new TimeWindow(Optional.of(START), Optional.of(START.plusSeconds(300)));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          A /         / X         /           /   | revert
          A / B       / X Y       /           /   | revert
          A / B       / rm        /           /   | revert
            / B       / X         /           /   | revert
          A /         / X         / X         /   | revert
          A / X A     / X         /           /   | revert
          A /         / evicted X /           /   | revert
          A /         / purged X  /           /   | revert
          A / B       / X         / B         /   | keep
          A /         / X         /           / A | keep
          A / A       / A         /           / C | keep
          A / B       /           / A         /   | keep
          A / rm      / A         /           /   | keep
          A /         /           / evicted A /   | keep
          A /         /           / evicted X / A | keep
          A / B       /           /           /   | keep kept-from-before-start
          A / B       / B         /           /   | keep kept-from-before-start
          A / evicted B /         / B         /   | keep kept-from-before-start
          A /         /           / C         /   | keep kept-from-after-end
          A /         / X A       / C         /   | keep kept-from-after-end
          A / B       / A         /           /   | conflict rolled-back
          A / B C     / X         /           / B | conflict rolled-back
            / B C     / B         /           /   | conflict rolled-back
          A /         /           / evicted X /   | conflict range-evicted
          A /         /           / evicted A / X | conflict range-evicted
          A /         / X         / C         /   | conflict written-after-end
          A / X A     / Y         / X         /   | conflict written-after-end
          A /         / purged    / C         /   | conflict written-after-end
          A / ?       / X         /           /   | conflict start-version-destroyed
          A / rm      / X         /           /   | conflict deleted-before-start
          A / B rm    / X         /           /   | conflict written-before-start
          """)
  void historyDecides(String history, String expected) {
    assertThat(decide(history, /* looksMistimed= */ false)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          A / B /   /   /   | conflict written-outside
          A /   /   / C /   | conflict written-outside
          A / B / X /   /   | revert
          A / A / A /   /   | keep
          """)
  void keptValueIsAConflictIfTheTimesLookWrong(String history, String expected) {
    assertThat(decide(history, /* looksMistimed= */ true)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          A /          / X         /           / | true
          A /          / X A       /           / | true
          A / B        / rm        /           / | true
          A /          / purged A  /           / | true
          A /          /           / evicted X / | true
          A /          / A         /           / | false
          A / X        / X         /           / | false
          A /          / evicted A / A         / | false
          A /          /           / evicted A / | false
          A / purged B /           / C         / | false
          """)
  void onlyAnotherValueCountsAsAChangeWithinTheRange(String history, boolean expected) {
    assertThat(timelineOf(history).mayHaveChangedWithinRange()).isEqualTo(expected);
  }

  private static String decide(String history, boolean looksMistimed) {
    SecretTimeline timeline = timelineOf(history);
    SecretState now =
        stepsOf(history, 4).stream()
            .findAny()
            .map(step -> state(step, 99))
            .orElse(timeline.inSecond());

    SecretDecision decision = SecretDecision.of(timeline, now, looksMistimed);

    return decision.action().name().toLowerCase(Locale.ROOT)
        + decision.reason().map(reason -> " " + JsonMapper.kebabCase(reason)).orElse("");
  }

  private static SecretTimeline timelineOf(String history) {
    List<SecretTimeline.Write> writes = new ArrayList<>();
    Gap gap = Gap.NONE;
    long number = 1;
    for (int phase = 1; phase <= 3; phase++) {
      Instant time = START.plusSeconds(600L * (phase - 2));
      for (String step : stepsOf(history, phase)) {
        switch (step) {
          case "evicted" -> gap = Gap.EVICTED;
          case "purged" -> gap = Gap.RECREATED;
          default -> {
            number += step.equals("rm") ? 0 : 1;
            KvVersion.State state = KvVersion.State.of(step.equals("?"), step.equals("rm"));
            KvVersion version = new KvVersion(number, time, state, false, Optional.empty());
            writes.add(new SecretTimeline.Write(time, version, state(step, number)));
          }
        }
      }
    }
    return new SecretTimeline(
        ItemRef.of("id", new FullPath("secret/db")),
        stepsOf(history, 0).stream().findAny().map(step -> state(step, 1)),
        writes,
        gap,
        writes.getLast().result(),
        RANGE);
  }

  private static List<String> stepsOf(String history, int phase) {
    return Stream.of(history.split("/", -1)[phase].split(" ", -1))
        .filter(step -> !step.isEmpty())
        .toList();
  }

  private static SecretState state(String step, long version) {
    Optional<String> valueHash =
        switch (step) {
          case "rm" -> Optional.empty();
          case "?" -> SecretState.UNREAD_HASH;
          default -> Optional.of(step);
        };
    return new SecretState(
        "engine",
        "db",
        valueHash,
        Map.of(),
        Json.of(),
        version,
        /* writtenAt= */ "time of version " + version,
        Optional.empty(),
        List.of(),
        /* versionCount= */ 1,
        /* oldestWrittenAt= */ "",
        Optional.empty());
  }
}
