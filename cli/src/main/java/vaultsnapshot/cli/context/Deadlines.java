package vaultsnapshot.cli.context;

import java.time.Duration;
import java.time.Instant;

/** The timeouts that keep a command from hanging. They are longer than any command needs. */
public final class Deadlines {
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofHours(12);

  /** The time after a transfer's deadline for aborting the upload and revoking the Vault token. */
  public static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);

  private Deadlines() {}

  public static Instant forRequest() {
    return Instant.now().plus(REQUEST_TIMEOUT);
  }

  public static Instant forTransfer() {
    return Instant.now().plus(TRANSFER_TIMEOUT);
  }
}
