package vaultsnapshot.support.backup;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Unchecked;

/** The events of the folder {@code events/}, and variants of them. */
public final class Events {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private static final Path FOLDER = Repository.file("events");

  private Events() {}

  static List<String> files() {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Reads a file. */
  public static JsonObject file(String name) {
    return Unchecked.get(() ->
        Json.parseObject(Files.readString(FOLDER.resolve(name)))
            .orElseThrow(() -> new AssertionError(name + " is not a JSON object")));
  }

  static String fileAt(String name, Instant time) {
    JsonObject event = file(name);
    event.addProperty("time", time.truncatedTo(ChronoUnit.SECONDS).toString());
    return event.toString();
  }

  /** The event that EventBridge sends at {@code time}. */
  public static String scheduledAt(Instant time) {
    return fileAt("scheduled.json", time);
  }

  static String manual(JsonObject detail) {
    return Json.of("detail", detail).toString();
  }

  /** A manual backup with a label. */
  public static String labelled(String label) {
    return manual(Json.of("label", label));
  }

  /** The time as it is in a key. */
  public static String stamp(Instant time) {
    return STAMP.format(time);
  }
}
