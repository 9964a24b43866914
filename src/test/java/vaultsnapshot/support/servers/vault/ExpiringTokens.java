package vaultsnapshot.support.servers.vault;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import vaultsnapshot.core.text.Json;

/** Lets tokens expire at a steady rate. They are created ahead, because a pause stops clients. */
public final class ExpiringTokens {
  private final int perSecond;
  private Instant last = Instant.MIN;

  public ExpiringTokens(int perSecond) {
    this.perSecond = perSecond;
  }

  /** Creates the tokens that are missing for this time. */
  public void continueFor(BaoApi admin, Duration time) {
    Instant now = Instant.now();
    Instant first = last.isAfter(now) ? last : now;
    last = now.plus(time);
    int count = (int) (Duration.between(first, last).toMillis() * perSecond / 1_000);
    IntStream.range(0, count)
        .parallel()
        .mapToObj(i -> first.plusMillis(i * 1_000L / perSecond))
        .map(end -> Math.max(1, Duration.between(Instant.now(), end).toSeconds()))
        .forEach(ttl ->
            admin.post("auth/token/create", Json.of("ttl", ttl + "s", "policies", "default")));
  }
}
