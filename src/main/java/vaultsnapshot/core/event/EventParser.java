package vaultsnapshot.core.event;

import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.joda.time.DateTime;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;

/**
 * Parses the JSON of a Lambda event into AWS's {@code ScheduledEvent}. That class silently drops
 * unknown top-level keys, so this parser first moves the function's own keys into {@code detail},
 * and rejects unknown keys, except in a schedule's event. Without this, a misspelled key would
 * start an ordinary backup.
 *
 * @param allowedKeys the keys of the event's detail object, such as "action", which are also
 *     accepted at the top level
 * @param acceptsPipelines whether pipelines may send the event: Step Functions, Terraform, and
 *     custom EventBridge sources
 * @param emptyEventAdvice the sentence in error messages that says how to invoke the function with
 *     an empty event
 */
record EventParser(
    Set<String> allowedKeys,
    boolean acceptsPipelines,
    String emptyEventAdvice,
    InputProblems problems) {
  /** The top-level keys of an EventBridge event. */
  private static final Set<String> ENVELOPE_KEYS =
      Set.of(
          "version",
          "id",
          "detail-type",
          "source",
          "account",
          "time",
          "region",
          "resources",
          "replay-name",
          "detail");

  /** Matches the keys of the Lambda console's default test event, which are ignored. */
  private static final String CONSOLE_TEST_KEY_REGEX = "key[1-3]";

  /**
   * The top-level keys that show that a pipeline sent the event. Step Functions' default input has
   * "Comment", and Terraform's aws_lambda_invocation adds "tf".
   */
  private static final Set<String> PIPELINE_KEYS = Set.of("Comment", "tf");

  private static final Set<String> SCHEDULE_SOURCES = Set.of("aws.events", "aws.scheduler");

  /**
   * Matches the event sources of AWS services. Except for schedules, they are rejected: with an S3
   * notification or a Lambda destination, each backup would trigger the next.
   */
  private static final Pattern AWS_SOURCE = Pattern.compile("(?is)lambda|aws[.:].*");

  record ParsedEvent(ScheduledEvent event, boolean isFromPipeline) {}

  /** Parses an event. Use the result only if {@code problems} is empty. */
  ParsedEvent parse(String text) {
    JsonObject json = parseObject("The event", text);
    ScheduledEvent event = new ScheduledEvent();
    event.setDetail(Json.toMap(collectDetail(json)));
    boolean isFromPipeline = checkAndDetectPipeline(json);
    Optional.ofNullable(json.get("time")).flatMap(this::parseTime).ifPresent(event::setTime);
    return new ParsedEvent(event, isFromPipeline);
  }

  /** Returns whether a pipeline sent the event. Reports a forbidden source, and unknown keys. */
  private boolean checkAndDetectPipeline(JsonObject event) {
    Optional<String> source = Json.text(event, "source");
    if (source.filter(SCHEDULE_SOURCES::contains).isPresent()) {
      return false;
    }
    if (source.isPresent()
        && (!acceptsPipelines
            || source.get().isBlank()
            || AWS_SOURCE.matcher(source.get().strip()).matches())) {
      problems.add(
          "source",
          "is '%s', which isn't allowed to trigger this function. Remove the trigger that sends this event. %s"
              .formatted(source.get(), emptyEventAdvice));
      return false;
    }
    checkKeys(event.keySet());
    return source.isPresent() || PIPELINE_KEYS.stream().anyMatch(event::has);
  }

  private JsonObject collectDetail(JsonObject event) {
    JsonObject detail = parseObject("detail", String.valueOf(event.get("detail")));
    for (String key : allowedKeys) {
      if (event.has(key) && detail.has(key)) {
        problems.add(key, "is set twice in the event. Keep only the value under \"detail\"");
      } else if (event.has(key)) {
        detail.add(key, event.get(key));
      }
    }
    return detail;
  }

  /**
   * Parses the event or its {@code detail} as a JSON object, or adds a problem. The object may be
   * encoded as a JSON string, because EventBridge Scheduler sends {@code detail} that way.
   */
  private JsonObject parseObject(String subject, String text) {
    if (isEmpty(text)) {
      return new JsonObject();
    }
    return Json.parseHandWritten(text)
        .orElseGet(() -> {
          problems.add(subject, "isn't a JSON object. " + emptyEventAdvice);
          return new JsonObject();
        });
  }

  /** Unknown top-level keys are misspelled, or show that another AWS service sent the event. */
  private void checkKeys(Set<String> keys) {
    List<String> unknownKeys =
        keys.stream()
            .filter(key -> !ENVELOPE_KEYS.contains(key) && !allowedKeys.contains(key))
            .filter(key -> !key.matches(CONSOLE_TEST_KEY_REGEX))
            .filter(key -> !(acceptsPipelines && PIPELINE_KEYS.contains(key)))
            .toList();
    if (!unknownKeys.isEmpty()) {
      problems.add(
          "The event",
          "has unknown keys: %s. %s. If another AWS service sends this event, remove its trigger"
              .formatted(InputProblems.joinFirstTen(unknownKeys, ", "), emptyEventAdvice));
    }
  }

  private Optional<DateTime> parseTime(JsonElement time) {
    String text = time.isJsonPrimitive() ? time.getAsString() : time.toString();
    if (isEmpty(text)) {
      return Optional.empty();
    }
    try {
      return Optional.of(DateTime.parse(text.strip().replace(' ', 'T')));
    } catch (IllegalArgumentException unreadable) {
      problems.add("time", "is '" + text + "'. Use a time such as 2026-11-23T02:00:00Z");
      return Optional.empty();
    }
  }

  private static boolean isEmpty(String json) {
    return List.of("", "null", "\"\"").contains(json.strip());
  }
}
