package vaultsnapshot.recovery.pause;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.Seed;

final class RotationTest {
  private static final Instant DUE = Instant.parse("2026-12-01T01:00:00Z");
  private static final String BY_PERIOD =
      "{'static_account':{'password':'CANARY','last_vault_rotation':'2026-12-01T00:00:00Z','rotation_period':3600000000000,'next_vault_rotation':'0001-01-01T00:00:00Z'}}";

  @ParameterizedTest
  @ValueSource(
      strings = {
        BY_PERIOD,
        "{'static_account':{'last_vault_rotation':'2026-11-01T00:00:00Z','next_vault_rotation':'2026-12-01T02:00:00+01:00'}}",
        "{'secret_key':'CANARY','expiration':'2026-12-01T01:00:00Z'}"
      })
  void eachFormSaysWhenItIsDue(String stored) throws Exception {
    assertThat(read(stored).scheduledAt()).hasValue(DUE);
    assertThat(read(stored).mayHaveRunBy(DUE.minusSeconds(1))).isFalse();
    assertThat(read(stored).mayHaveRunBy(DUE)).isTrue();
  }

  @Test
  void roleWithoutATimeMayRotateAtAnyMoment() throws Exception {
    assertThat(read("{'secret_key':'CANARY'}").mayHaveRunBy(Instant.EPOCH)).isTrue();
  }

  @Test
  void damagedRecordIsReadWithoutItsSecrets() throws Exception {
    Random random = Seed.random();
    for (int i = 0; i < 5_000; i++) {
      StringBuilder damaged = new StringBuilder(BY_PERIOD);
      damaged.setCharAt(random.nextInt(damaged.length()), (char) random.nextInt(128));
      assertThat(read(damaged.toString()).toString()).doesNotContain("CANARY");
    }
  }

  private static Rotation read(String stored) throws IOException {
    return Rotation.read("role", () -> stored.replace('\'', '"').getBytes(UTF_8), Duration.ZERO);
  }
}
