package vaultsnapshot.recovery.write.roles;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Seed;

final class RoleFormatTest {
  @Test
  void onlyWholeNonNegativeSecondsAreTranslated() {
    Random random = Seed.random();
    for (int i = 0; i < 500; i++) {
      Duration ttl = Duration.ofSeconds(random.nextInt(3600, 999_999_999));
      String text = "%dh%dm%ds".formatted(ttl.toHours(), ttl.toMinutesPart(), ttl.toSecondsPart());

      assertThat(translate(text)).contains(ttl.toSeconds());
      assertThat(translate(ttl.toNanos())).contains(ttl.toSeconds());
      assertThat(translate(-ttl.toNanos())).isEmpty();
      assertThat(translate(ttl.toNanos() + random.nextInt(1, 1_000_000_000))).isEmpty();
      assertThat(translate(text.substring(0, random.nextInt(text.length())))).isEmpty();
    }
  }

  private static Optional<Long> translate(Object ttl) {
    return RoleFormat.toApiFormat(RoleKind.SSH, Json.of("ttl", ttl))
        .map(role -> role.get("ttl").getAsLong());
  }
}
