package vaultsnapshot.core.telemetry;

import com.google.gson.JsonPrimitive;

/** A named value in a log line. */
public record LogField(String name, JsonPrimitive value) {
  static final String EXPLANATION = "explanation";

  /**
   * Returns a field that explains a log event to users. The event's own message can't be reworded,
   * because log filters match it.
   */
  public static LogField explanation(String text) {
    return field(EXPLANATION, text);
  }

  /** Returns a text field. */
  public static LogField field(String name, String value) {
    return new LogField(name, new JsonPrimitive(value));
  }

  /** Returns a number field. Put the unit into the name: {@code durationMs}. */
  public static LogField field(String name, long value) {
    return new LogField(name, new JsonPrimitive(value));
  }

  /** Returns a field that is true or false. */
  public static LogField field(String name, boolean value) {
    return new LogField(name, new JsonPrimitive(value));
  }
}
