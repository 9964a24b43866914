package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Seed;

final class MetricsIntervalTest {
  @Test
  void namesLoseAnyPrefixAndCountsOfAllLabelsAreAdded() {
    JsonObject answer =
        answer(
            sample("my.vault.route.update.a.token.create-", 1),
            sample("vault.token.create", 2),
            sample("token.create", 3),
            sample("vault.database.pgx.UpdateUser", 4),
            sample("vault.barrier.put", 5));

    assertThat(MetricsInterval.parse(answer))
        .hasValue(
            new MetricsInterval(
                Instant.parse("2026-12-01T10:20:30Z"),
                Map.of("route.update.a.token.create-", 1L, "token.create", 5L)));
  }

  @Test
  void answerOfAStandbyProvesNothing() {
    JsonObject answer = answer();
    answer.add(
        "Gauges",
        Json.of("all", List.of(Json.of("Name", "vault.core.active", "Value", 0))).get("all"));
    assertThat(MetricsInterval.parse(answer)).isEmpty();
  }

  @Test
  void sampleWithoutACountProvesNothing() {
    assertThat(MetricsInterval.parse(answer(Json.of("Name", "vault.token.create")))).isEmpty();
  }

  @Test
  void damagedAnswerIsRefusedOrHasNoNegativeCount() {
    Random random = Seed.random();
    String intact = answer(sample("vault.token.create", 123), sample("route.a.b", 45)).toString();
    for (int i = 0; i < 5_000; i++) {
      StringBuilder damaged = new StringBuilder(intact);
      damaged.setCharAt(random.nextInt(intact.length()), (char) random.nextInt(32, 127));
      Optional<MetricsInterval> read =
          Json.parseObject(damaged.toString()).flatMap(MetricsInterval::parse);
      read.ifPresent(
          interval -> assertThat(interval.counts().values()).noneMatch(count -> count < 0));
    }
  }

  private static JsonObject answer(JsonObject... samples) {
    return Json.of("Timestamp", "2026-12-01 10:20:30 +0000 UTC", "Samples", List.of(samples));
  }

  private static JsonObject sample(String name, int count) {
    return Json.of("Name", name, "Count", count);
  }
}
