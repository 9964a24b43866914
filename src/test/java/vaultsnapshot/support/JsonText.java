package vaultsnapshot.support;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

/** JSON as tests write it, with single quotes, which need no escaping in Java's strings. */
public final class JsonText {
  private JsonText() {}

  /** Parses an object. If there are values, the text is a format string for them. */
  @SuppressWarnings("AnnotateFormatMethod") // Without values, the text isn't a format string.
  public static JsonObject json(String text, Object... values) {
    return JsonParser.parseString(values.length == 0 ? text : text.formatted(values))
        .getAsJsonObject();
  }
}
