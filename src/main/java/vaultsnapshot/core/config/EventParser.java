package vaultsnapshot.core.config;

import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.joda.time.DateTime;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Json;

/**
 * Parses an event into AWS's event class. That class silently drops unknown keys, so this parser
 * first moves them into {@code detail} or rejects them.
 *
 * @param detailKeys the keys that may also appear outside of {@code detail}
 * @param acceptsPipelines whether custom sources, Step Functions and Terraform may send the event
 * @param advice the error hint that says how to invoke the function with an empty event
 */
record EventParser(
    Set<String> detailKeys, boolean acceptsPipelines, String advice, Problems problems) {
  /** The keys of all events from EventBridge. */
  private static final Set<String> ENVELOPE =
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

  /** The keys of the console's default test event. */
  private static final String TEST_KEY = "key[1-3]";

  /** Step Functions' default input has a Comment, and Terraform's aws_lambda_invocation adds tf. */
  private static final Set<String> PIPELINE_KEYS = Set.of("Comment", "tf");

  private static final Set<String> SCHEDULES = Set.of("aws.events", "aws.scheduler");

  /**
   * Matches AWS event sources, which are rejected: with an S3 notification or a Lambda destination,
   * each backup would trigger the next.
   */
  private static final Pattern AWS_SOURCE = Pattern.compile("(?is)lambda|aws[.:].*");

  record Parsed(ScheduledEvent event, boolean fromPipeline) {}

  /** Parses an event. Use the result only if there are no problems. */
  Parsed parse(String text) {
    JsonObject json = object("The event", text);
    ScheduledEvent event = new ScheduledEvent();
    event.setDetail(Json.map(detail(json).toString()));
    boolean fromPipeline = checkSender(json);
    Optional.ofNullable(json.get("time")).flatMap(this::time).ifPresent(event::setTime);
    return new Parsed(event, fromPipeline);
  }

  /**
   * Rejects senders that may not trigger the function. Returns whether the sender is a pipeline.
   */
  private boolean checkSender(JsonObject event) {
    Optional<String> source = Json.text(event, "source");
    if (source.filter(SCHEDULES::contains).isPresent()) {
      return false;
    }
    if (source.isPresent()
        && (!acceptsPipelines
            || source.get().isBlank()
            || AWS_SOURCE.matcher(source.get().strip()).matches())) {
      problems.add(
          "source",
          "is '%s', which isn't allowed to trigger this function. Remove the trigger that sends this event. %s"
              .formatted(source.get(), advice));
      return false;
    }
    checkKeys(event.keySet());
    return source.isPresent() || PIPELINE_KEYS.stream().anyMatch(event::has);
  }

  private JsonObject detail(JsonObject event) {
    JsonObject detail = object("detail", String.valueOf(event.get("detail")));
    for (String key : detailKeys) {
      if (event.has(key) && detail.has(key)) {
        problems.add(key, "is set twice in the event. Keep only the value under \"detail\"");
      } else if (event.has(key)) {
        detail.add(key, event.get(key));
      }
    }
    return detail;
  }

  /** EventBridge Scheduler sends {@code detail} as a JSON string. */
  private JsonObject object(String subject, String text) {
    if (isEmpty(text)) {
      return new JsonObject();
    }
    return Json.handWritten(text)
        .orElseGet(() -> {
          problems.add(subject, "isn't a JSON object. " + advice);
          return new JsonObject();
        });
  }

  /** Rejects events from other AWS services, and misspelled keys. */
  private void checkKeys(Set<String> keys) {
    List<String> unknown =
        keys.stream()
            .filter(key -> !ENVELOPE.contains(key) && !detailKeys.contains(key))
            .filter(key -> !key.matches(TEST_KEY))
            .filter(key -> !(acceptsPipelines && PIPELINE_KEYS.contains(key)))
            .toList();
    if (!unknown.isEmpty()) {
      problems.add(
          "The event",
          "has unknown keys: %s. %s. If another AWS service sends this event, remove its trigger"
              .formatted(Problems.firstOf(unknown, ", "), advice));
    }
  }

  private Optional<DateTime> time(JsonElement time) {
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
