package vaultsnapshot.core.telemetry;

import com.google.gson.JsonPrimitive;

/** A named value in a log line. */
public record LogField(String name, JsonPrimitive value) {
  static final String EXPLANATION = "explanation";

  /**
   * Returns a field that explains a log event to users. A terminal shows this text instead of the
   * event's message, which can't be reworded because log filters match it.
   */
  public static LogField explanation(String text) {
    return field(EXPLANATION, text);
  }

  public static LogField field(String name, String value) {
    return new LogField(name, new JsonPrimitive(value));
  }

  /** Returns a numeric field. Include the unit in the field's name, as in {@code durationMs}. */
  public static LogField field(String name, long value) {
    return new LogField(name, new JsonPrimitive(value));
  }

  public static LogField field(String name, boolean value) {
    return new LogField(name, new JsonPrimitive(value));
  }
}
