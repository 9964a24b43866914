package vaultsnapshot.recovery.contents;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/** Reads the metadata of a KV v2 secret, which is Vault's protobuf message {@code KeyMetadata}. */
public final class KvMetadata {
  private final ProtobufMessage message;

  public KvMetadata(byte[] content) {
    this.message = ProtobufMessage.parse(content);
  }

  /** Returns the secret's path below its mount. */
  public String name() {
    return message.text(1);
  }

  /** Returns 0 if the secret has no version yet. */
  public long currentVersion() {
    return message.number(3);
  }

  /**
   * Returns whether the newest version was deleted or destroyed when the snapshot was taken, or is
   * missing.
   *
   * @param takenAt the archive's time, which is rounded to seconds
   */
  public boolean isDeleted(Instant takenAt) {
    Optional<ProtobufMessage> current = version(currentVersion());
    if (current.isEmpty() || current.get().number(3) != 0) {
      return true;
    }
    ProtobufMessage deletion = current.get().message(2);
    return !time(deletion).isEmpty() && !instant(deletion).isAfter(takenAt.plusSeconds(1));
  }

  private Optional<ProtobufMessage> version(long number) {
    return message.messages(2).stream()
        .filter(entry -> entry.number(1) == number)
        .map(entry -> entry.message(2))
        .findFirst();
  }

  /** Returns all versions except the destroyed ones. Deleted versions still have their data. */
  public List<Long> readableVersions() {
    return message.messages(2).stream()
        .filter(version -> version.message(2).number(3) == 0)
        .map(version -> version.number(1))
        .sorted()
        .toList();
  }

  /** Returns the {@code metadata} that Vault's API returns for this version, if it exists. */
  public Optional<JsonObject> describe(long number) {
    return version(number).map(version -> describe(number, version));
  }

  private JsonObject describe(long number, ProtobufMessage version) {
    JsonObject description = Json.of("created_time", time(version.message(1)));
    description.add("custom_metadata", custom().isEmpty() ? JsonNull.INSTANCE : custom());
    description.addProperty("deletion_time", time(version.message(2)));
    description.addProperty("destroyed", version.number(3) == 1);
    description.addProperty("version", number);
    return description;
  }

  /** Returns when a version was written, or an empty text if it doesn't exist. */
  public String createdTime(long number) {
    return describe(number).map(version -> version.get("created_time").getAsString()).orElse("");
  }

  /** Returns the custom metadata and all settings, as the API has them. */
  public JsonObject settings() {
    JsonObject settings = settings(message, 7);
    settings.add("custom_metadata", custom());
    return settings;
  }

  /**
   * Returns the settings that secrets and engines have in common.
   *
   * @param firstField the number of the message's field {@code max_versions}
   */
  public static JsonObject settings(ProtobufMessage message, int firstField) {
    return Json.of(
        "max_versions", message.number(firstField),
        "cas_required", message.number(firstField + 1) > 0,
        "delete_version_after", duration(message.message(firstField + 2).number(1)));
  }

  /** Formats seconds as the server does, such as {@code 1h0m0s}. -1 means never. */
  private static String duration(long seconds) {
    String minutes = seconds < 60 ? "" : seconds / 60 % 60 + "m";
    String hours = seconds < 3_600 ? "" : seconds / 3_600 + "h";
    return hours + minutes + seconds % 60 + "s";
  }

  private JsonObject custom() {
    JsonObject custom = new JsonObject();
    message.messages(10).stream()
        .sorted(Comparator.comparing(pair -> pair.text(1)))
        .forEach(pair -> custom.addProperty(pair.text(1), pair.text(2)));
    return custom;
  }

  /** Formats a timestamp as Vault does. A missing one is an empty text. */
  public static String time(ProtobufMessage timestamp) {
    Instant time = instant(timestamp);
    return time.equals(Instant.EPOCH)
        ? ""
        : DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
  }

  private static Instant instant(ProtobufMessage timestamp) {
    return Instant.ofEpochSecond(timestamp.number(1), timestamp.number(2));
  }
}
