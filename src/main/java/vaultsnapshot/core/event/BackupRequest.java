package vaultsnapshot.core.event;

import java.time.Instant;
import java.util.Optional;

/**
 * A validated event of the backup function.
 *
 * @param timestamp the time in the snapshot's name, in whole seconds. It is the event's time, or
 *     the current time if the event has no time or is more than a day old
 * @param staleEventTime the event's time if it is more than a day old. If a snapshot is already
 *     stored for that time but has no receipt, the run writes the receipt instead of taking a new
 *     snapshot
 * @param label the label of a manual snapshot; empty for a scheduled snapshot
 * @param requestId the Lambda request ID, which stays the same when Lambda retries a failed event
 */
public record BackupRequest(
    Action action,
    Instant timestamp,
    Optional<Instant> staleEventTime,
    Optional<String> label,
    String requestId) {
  /** The label of a manual snapshot, unless the user chooses one. */
  public static final String DEFAULT_MANUAL_LABEL = "by-hand";

  /** The two tasks of the backup function. */
  public enum Action {
    /** Take a snapshot, verify it and store it. */
    BACKUP,
    /** Test everything that a backup needs, without storing a snapshot. */
    CHECK
  }
}
