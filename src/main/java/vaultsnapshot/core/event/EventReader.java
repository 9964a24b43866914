package vaultsnapshot.core.event;

import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.event.BackupRequest.Action;

/**
 * Reads and validates the events of the backup function and the audit function. An event can have a
 * {@code time}, a {@code label} and an {@code action}. The label and the action may be at the top
 * level or in {@code detail}. Use a result only if no problems were added.
 *
 * <p>An event can't set Vault's address. Otherwise anyone who can invoke the function could make it
 * send its credentials to their own host.
 */
public final class EventReader {
  private static final String LABEL = "label";
  private static final String ACTION = "action";

  /**
   * An obsolete key of the event's detail object, which is accepted and ignored. An early version
   * required it to back up a rebuilt cluster.
   */
  private static final String OBSOLETE_KEY = "acceptRebuild";

  /**
   * How far in the future an event's time may be. The clocks of EventBridge and of this machine can
   * differ.
   */
  public static final Duration FUTURE_TOLERANCE = Duration.ofMinutes(5);

  /**
   * The greatest age at which an event's time is still used as the snapshot's time. Lambda delivers
   * events up to six hours late, so an older event was sent manually. An example is the console's
   * test event, whose time is in 1970.
   */
  public static final Duration MAX_EVENT_AGE = Duration.ofDays(1);

  private final ScheduledEvent event;
  private final boolean fromPipeline;
  private final Map<String, Object> detail;
  private final InputProblems problems;

  private EventReader(String event, EventParser parser) {
    EventParser.Parsed parsed = parser.parse(event);
    this.event = parsed.event();
    this.fromPipeline = parsed.fromPipeline();
    this.detail = this.event.getDetail();
    this.problems = parser.problems();
    checkKeys(new TreeSet<>(parser.detailKeys()));
  }

  /**
   * Reads an event of the backup function.
   *
   * <p>An event with a time and no label requests a scheduled snapshot, unless a pipeline such as
   * Step Functions or Terraform sent it. Any other event requests a manual snapshot. If the event
   * has no time, or is more than a day old, the snapshot is named after the current time.
   *
   * @param requestId the Lambda request ID
   */
  public static BackupRequest readBackupRequest(
      String event, String requestId, Instant now, InputProblems problems) {
    EventParser parser =
        new EventParser(
            Set.of(LABEL, ACTION),
            /* acceptsPipelines= */ true,
            "To back up now, send {}",
            problems);
    return new EventReader(event, parser).backupRequest(requestId, now);
  }

  /** Reads an event of the audit function. */
  public static AuditAction readAuditAction(String event, InputProblems problems) {
    EventParser parser =
        new EventParser(
            Set.of(ACTION), /* acceptsPipelines= */ false, "To audit now, send {}", problems);
    EventReader reader = new EventReader(event, parser);
    return reader.action("audit", "age").equals("age") ? AuditAction.AGE : AuditAction.AUDIT;
  }

  private BackupRequest backupRequest(String requestId, Instant now) {
    Action action = action("backup", "check").equals("check") ? Action.CHECK : Action.BACKUP;
    if (action == Action.CHECK && detail.size() > 1) {
      problems.add(
          "detail.action",
          "is \"check\", so the event's \"detail\" object can't have other fields. Remove the other fields");
    }
    Optional<Instant> time = time(now);
    Optional<String> label = label();
    boolean needsLabel =
        action == Action.BACKUP && (time.isEmpty() || fromPipeline) && label.isEmpty();
    Optional<Instant> oldTime = time.filter(given -> given.isBefore(now.minus(MAX_EVENT_AGE)));
    return new BackupRequest(
        action,
        (oldTime.isPresent() ? now : time.orElse(now)).truncatedTo(ChronoUnit.SECONDS),
        oldTime,
        needsLabel ? Optional.of(BackupRequest.MANUAL_LABEL) : label,
        requestId);
  }

  private void checkKeys(Set<String> known) {
    Set<String> unknown = new TreeSet<>(detail.keySet());
    unknown.removeAll(known);
    unknown.remove(OBSOLETE_KEY);
    if (!unknown.isEmpty()) {
      problems.add(
          "detail",
          "has unknown keys: %s. The event's \"detail\" object accepts only: %s"
              .formatted(InputProblems.joinFirstTen(unknown, ", "), String.join(", ", known)));
    }
  }

  private Optional<Instant> time(Instant now) {
    Optional<Instant> time =
        Optional.ofNullable(event.getTime()).map(given -> Instant.ofEpochMilli(given.getMillis()));
    time.filter(given -> given.isAfter(now.plus(FUTURE_TOLERANCE)))
        .ifPresent(given ->
            problems.add(
                "time",
                "is "
                    + given
                    + ", which is in the future. Remove 'time' from the event to take a backup now"));
    return time;
  }

  private String action(String defaultAction, String otherAction) {
    Object action = value(ACTION).orElse(defaultAction);
    if (!action.equals(defaultAction) && !action.equals(otherAction)) {
      boolean isForAudit = action.equals("audit") || action.equals("age");
      problems.add(
          "detail.action",
          "is '"
              + action
              + "'. Use \""
              + defaultAction
              + "\" or \""
              + otherAction
              + '"'
              + (isForAudit ? ", or send this event to AuditFunction" : ""));
    }
    return action.toString();
  }

  private Optional<String> label() {
    Optional<Object> given = value(LABEL);
    Optional<String> label =
        given.filter(String.class::isInstance).map(Object::toString).flatMap(Labels::normalise);
    if (given.isPresent() && label.isEmpty()) {
      problems.add(
          "detail.label",
          "is '%s'. %s. The label must be a JSON string".formatted(given.get(), Labels.ADVICE));
    }
    return label;
  }

  private Optional<Object> value(String key) {
    return Optional.ofNullable(detail.get(key))
        .map(value -> value instanceof String text ? text.strip() : value)
        .filter(value -> !value.equals(""));
  }
}
