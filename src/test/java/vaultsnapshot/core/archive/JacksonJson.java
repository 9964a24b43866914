package vaultsnapshot.core.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.thirdparty.jackson.core.JsonFactory;
import software.amazon.awssdk.thirdparty.jackson.core.JsonParser;
import software.amazon.awssdk.thirdparty.jackson.core.JsonToken;
import software.amazon.awssdk.thirdparty.jackson.core.StreamReadFeature;

/**
 * Reads JSON with the AWS SDK's copy of Jackson, so that tests can compare it with the product's
 * reader.
 */
public final class JacksonJson {
  private static final JsonFactory FACTORY =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  /** The text of a number, which can be too large for any Java type. */
  public record Digits(String text) {}

  private final JsonParser parser;

  private JacksonJson(JsonParser parser) {
    this.parser = parser;
  }

  /**
   * Parses an object, and ignores a byte order mark before it.
   *
   * @throws IOException if {@code text} isn't exactly one object without duplicate keys
   */
  public static Map<String, Object> object(String text) throws IOException {
    try (JsonParser parser = FACTORY.createParser(text.replaceFirst("^\ufeff", ""))) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("The text isn't an object.");
      }
      Map<String, Object> object = new JacksonJson(parser).object();
      if (parser.nextToken() != null) {
        throw new IOException("There is more text after the object.");
      }
      return object;
    }
  }

  private Map<String, Object> object() throws IOException {
    Map<String, Object> object = new LinkedHashMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      parser.nextToken();
      object.put(name, value());
    }
    return object;
  }

  private List<Object> array() throws IOException {
    List<Object> array = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      array.add(value());
    }
    return array;
  }

  private Object value() throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object();
      case START_ARRAY -> array();
      case VALUE_STRING -> parser.getText();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Digits(parser.getText());
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      default -> parser.currentToken();
    };
  }
}
