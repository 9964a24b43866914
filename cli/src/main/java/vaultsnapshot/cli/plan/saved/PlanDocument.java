package vaultsnapshot.cli.plan.saved;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.commons.io.input.BoundedInputStream;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.files.TextFile;

/**
 * The JSON of a plan's file, which is read as a stream. Its changes stay compact text until they
 * are needed, because Gson's tree of them would take several times the file's size.
 *
 * @param json the file's fields, with an empty list in place of the changes
 */
record PlanDocument(JsonObject json, List<String> changeTexts) {
  static final int MAX_BYTES = 256 << 20;

  static final String TOO_LARGE =
      "larger than %d MiB. Save several smaller plans, each for some of the paths"
          .formatted(MAX_BYTES >> 20);

  private static final TypeAdapter<JsonElement> TREE = new Gson().getAdapter(JsonElement.class);

  /** An error starts with {@code errorPrefix}, such as "--plan". */
  static PlanDocument read(Path file, String errorPrefix) throws InvalidInputException {
    String problem;
    try (InputStream in = openWithLimit(file)) {
      return parse(TextFile.openStrictly(in));
    } catch (TooLargeException tooLarge) {
      problem = "is " + TOO_LARGE;
    } catch (TextFile.EncodingException | CharacterCodingException wrongEncoding) {
      problem = "is not UTF-8 text. Copy the original file, or create a new plan with --out";
    } catch (MalformedJsonException | EOFException | IllegalStateException notAnObject) {
      problem = "is truncated or is not valid JSON. Copy it again, or create a new plan with --out";
    } catch (IOException unreadable) {
      problem = "doesn't exist or can't be read";
    }
    throw PlanFile.invalidFileError(errorPrefix, file + " " + problem);
  }

  private static InputStream openWithLimit(Path file) throws IOException {
    if (Files.size(file) > MAX_BYTES) {
      throw new TooLargeException();
    }
    // A pipe has no size, so the bytes are counted too.
    return BoundedInputStream.builder()
        .setInputStream(Files.newInputStream(file))
        .setMaxCount(MAX_BYTES + 1L)
        .setOnMaxCount((_, _) -> {
          throw new TooLargeException();
        })
        .get();
  }

  private static PlanDocument parse(Reader text) throws IOException {
    JsonReader reader = new JsonReader(text);
    reader.setStrictness(Strictness.STRICT);
    reader.setNestingLimit(Json.MAX_DEPTH);
    JsonObject json = new JsonObject();
    List<String> changeTexts = new ArrayList<>();
    reader.beginObject();
    while (reader.hasNext()) {
      String name = reader.nextName();
      // A person who reviews the JSON could read the other one of two fields with the same name.
      if (json.has(name)) {
        throw new MalformedJsonException("A field is repeated");
      }
      if (name.equals("changes") && reader.peek() == JsonToken.BEGIN_ARRAY) {
        readElements(reader, changeTexts);
        json.add(name, new JsonArray());
      } else {
        json.add(name, TREE.read(reader));
      }
    }
    reader.endObject();
    if (reader.peek() != JsonToken.END_DOCUMENT) {
      throw new MalformedJsonException("Text follows the object");
    }
    return new PlanDocument(json, changeTexts);
  }

  private static void readElements(JsonReader reader, List<String> texts) throws IOException {
    reader.beginArray();
    while (reader.hasNext()) {
      texts.add(TREE.read(reader).toString());
    }
    reader.endArray();
  }

  /** Converts one change at a time. Throws {@link JsonParseException} if one isn't an object. */
  <T> List<T> mapChanges(Function<JsonObject, T> converter) {
    List<T> changes = new ArrayList<>();
    for (String text : changeTexts) {
      if (!(JsonParser.parseString(text) instanceof JsonObject change)) {
        throw new JsonParseException("a change isn't an object");
      }
      changes.add(converter.apply(change));
    }
    return changes;
  }

  @Override
  public String toString() {
    return "plan document";
  }

  private static final class TooLargeException extends IOException {}
}
