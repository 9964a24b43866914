package vaultsnapshot.cli.terminal;

import java.time.Duration;
import java.time.Instant;

/** Limits how long a command can hang. The limits are longer than any command needs. */
public final class Deadlines {
  private static final Duration LOOK_UP = Duration.ofMinutes(15);
  private static final Duration TRANSFER = Duration.ofHours(12);

  /** The time after a transfer's deadline to abort the upload and revoke the token. */
  public static final Duration CLEANUP = Duration.ofMinutes(1);

  private Deadlines() {}

  public static Instant lookUp() {
    return Instant.now().plus(LOOK_UP);
  }

  public static Instant transfer() {
    return Instant.now().plus(TRANSFER);
  }
}
