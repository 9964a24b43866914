package vaultsnapshot.core.secret;

import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.Optional;
import java.util.regex.Pattern;

/** Locates a syntax error in a secret's JSON, without revealing any of its text. */
final class JsonSyntax {
  /** Gson shows its position only as text, followed by a path that contains the JSON's keys. */
  private static final Pattern POSITION =
      Pattern.compile("^JsonReader at line (\\d+) column (\\d+)");

  private JsonSyntax() {}

  /**
   * Returns where parsing stopped, such as "line 3, column 2". Returns empty if the syntax is
   * valid, or the text doesn't begin like an object.
   */
  static Optional<String> findErrorPosition(String text) {
    if (!text.stripLeading().startsWith("{")) {
      return Optional.empty();
    }
    JsonReader reader = new JsonReader(new StringReader(text));
    try {
      reader.skipValue();
      // This fails if anything follows the object.
      var _ = reader.peek();
      return Optional.empty();
    } catch (IOException malformed) {
      return POSITION
          .matcher(reader.toString())
          .results()
          .findFirst()
          .map(match -> "line %s, column %s".formatted(match.group(1), match.group(2)));
    }
  }
}
