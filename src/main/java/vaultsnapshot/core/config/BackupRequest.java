package vaultsnapshot.core.config;

import java.time.Instant;
import java.util.Optional;

/**
 * A validated event of the snapshot function.
 *
 * @param scheduledAt the time in the snapshot's name, in whole seconds. It is the event's time, or
 *     the current time if the event has none or an old one
 * @param oldEventTime the event's time if it is more than a day old. If a snapshot with this time
 *     has no receipt, the run only writes the receipt
 * @param label the label of a manual snapshot; empty for a scheduled one
 * @param requestId the Lambda request ID, which stays the same when Lambda retries a failed event
 */
public record BackupRequest(
    Action action,
    Instant scheduledAt,
    Optional<Instant> oldEventTime,
    Optional<String> label,
    String requestId) {
  /** The label of a manual snapshot, unless the user chooses one. */
  public static final String MANUAL_LABEL = "by-hand";

  /** The two tasks of the snapshot function. */
  public enum Action {
    /** Take a snapshot, verify it and store it. */
    BACKUP,
    /** Test everything that a backup needs, without storing a snapshot. */
    CHECK
  }
}
