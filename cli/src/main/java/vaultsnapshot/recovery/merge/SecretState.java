package vaultsnapshot.recovery.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.FieldRules;

/**
 * A KV secret in one state of the cluster. It usually holds only hashes of the secret's value,
 * because the values of all secrets may not fit into memory.
 *
 * @param name the secret's path below the engine
 * @param valueHash the hash of the newest version's value, or empty if that version is deleted or
 *     there is none; {@link #UNREAD_HASH} if the value wasn't read
 * @param entryHashes a hash for each entry of the value, only used to show which keys differ
 * @param settings the secret's metadata settings, such as its version limit, in the API's format;
 *     empty for KV v1
 * @param version the number of the newest version; 0 for KV v1
 * @param writtenAt when the newest version was written; empty without a version
 * @param deletionTime the newest version's deletion time, past or scheduled
 * @param versionCount how many versions the metadata lists
 * @param oldestWrittenAt when the oldest of those was written; empty without a version
 * @param heldValue the value itself, if an undo may write it and the first snapshot doesn't have it
 */
public record SecretState(
    String engineUuid,
    String name,
    Optional<String> valueHash,
    Map<String, Integer> entryHashes,
    JsonObject settings,
    long version,
    String writtenAt,
    Optional<Instant> deletionTime,
    List<String> destroyedVersions,
    int versionCount,
    String oldestWrittenAt,
    Optional<JsonElement> heldValue) {

  /** Stands in for the hash of a value that exists or existed, but that wasn't read. */
  public static final Optional<String> UNREAD_HASH = Optional.of("unread");

  public static final FieldRules FIELD_RULES =
      FieldRules.forApiJson().addDefaults(Json.of("delete_version_after", "0s"));

  /** Hashes the compact JSON, so that a stored value and one from the API get the same hash. */
  public static String hashOf(JsonElement value) {
    return Sha256.hex(withSortedKeys(value).toString().getBytes(UTF_8));
  }

  /** A put stores the keys in sorted order, but a patch doesn't. Arrays are never patched. */
  private static JsonElement withSortedKeys(JsonElement value) {
    if (!(value instanceof JsonObject object)) {
      return value;
    }
    JsonObject sorted = new JsonObject();
    new TreeMap<>(object.asMap()).forEach((key, entry) -> sorted.add(key, withSortedKeys(entry)));
    return sorted;
  }

  public SecretState withHashesOf(JsonElement value) {
    Map<String, Integer> hashesByKey = new HashMap<>();
    if (value instanceof JsonObject object) {
      object
          .asMap()
          .forEach(
              (key, entry) -> hashesByKey.put(key, withSortedKeys(entry).toString().hashCode()));
    }
    return new SecretState(
        engineUuid,
        name,
        Optional.of(hashOf(value)),
        Map.copyOf(hashesByKey),
        settings,
        version,
        writtenAt,
        deletionTime,
        destroyedVersions,
        versionCount,
        oldestWrittenAt,
        heldValue);
  }

  public SecretState holding(JsonElement value) {
    return new SecretState(
        engineUuid,
        name,
        valueHash,
        entryHashes,
        settings,
        version,
        writtenAt,
        deletionTime,
        destroyedVersions,
        versionCount,
        oldestWrittenAt,
        Optional.of(value));
  }

  /** Returns this secret with another current version, of which only the hash is known. */
  public SecretState atVersion(
      long number,
      String newWrittenAt,
      Optional<String> newValueHash,
      Optional<Instant> newDeletionTime) {
    return new SecretState(
        engineUuid,
        name,
        newValueHash,
        Map.of(),
        settings,
        number,
        newWrittenAt,
        newDeletionTime,
        destroyedVersions,
        versionCount,
        oldestWrittenAt,
        Optional.empty());
  }

  /** Returns this secret's settings and history, with the other state's current version. */
  public SecretState withValueOf(SecretState other) {
    return new SecretState(
        engineUuid,
        name,
        other.valueHash,
        other.entryHashes,
        settings,
        other.version,
        other.writtenAt,
        other.deletionTime,
        destroyedVersions,
        versionCount,
        oldestWrittenAt,
        other.heldValue);
  }

  /**
   * Returns whether this secret's version of that number was written after the other's current one.
   */
  public boolean isVersionNewerThan(long number, SecretState earlier) {
    // A recreated secret counts from 1 again, so its numbers say nothing.
    return earlier.writtenAt.isEmpty()
        || oldestWrittenAt.isEmpty()
        || Instant.parse(oldestWrittenAt).isAfter(Instant.parse(earlier.writtenAt))
        || number > earlier.version;
  }

  public boolean hasValue() {
    return valueHash.isPresent();
  }

  public boolean hasDeletionTime() {
    return deletionTime.isPresent();
  }

  /** Returns whether the earlier state's value is gone only because its scheduled time has come. */
  boolean hasExpiredSince(SecretState earlier) {
    return valueHash.isEmpty()
        && earlier.valueHash.isPresent()
        && hasDeletionTime()
        && deletionTime.equals(earlier.deletionTime)
        && !destroyedVersions.contains(Long.toString(version));
  }

  /** The merge compares each metadata setting as one field, and the whole value as another. */
  JsonObject comparableFields() {
    JsonObject fields = settings.deepCopy();
    valueHash.ifPresent(value -> fields.addProperty(FieldMerge.VALUE_HASH_FIELD, value));
    return fields;
  }

  /** Returns only the name, to keep the hashes and metadata out of logs and error messages. */
  @Override
  public String toString() {
    return name;
  }
}
