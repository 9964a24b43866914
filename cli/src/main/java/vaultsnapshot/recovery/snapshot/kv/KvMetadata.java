package vaultsnapshot.recovery.snapshot.kv;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.AttributionField;
import vaultsnapshot.recovery.snapshot.storage.Protos.KeyMetadataField;
import vaultsnapshot.recovery.snapshot.storage.Protos.KvConfigField;
import vaultsnapshot.recovery.snapshot.storage.Protos.MapEntryField;
import vaultsnapshot.recovery.snapshot.storage.Protos.OpenBaoKvField;
import vaultsnapshot.recovery.snapshot.storage.Protos.TimeField;
import vaultsnapshot.recovery.snapshot.storage.Protos.VersionMetadataField;

/** Reads the metadata of a KV v2 secret, which is Vault's protobuf message {@code KeyMetadata}. */
public final class KvMetadata {
  private final String name;
  private final long currentVersion;
  private final long rawOldestVersion;

  /** This protobuf timestamp is decoded on demand, because only comparisons need it. */
  private final byte[] encodedCreatedTime;

  private final List<Version> versions = new ArrayList<>(1);
  private final Settings settings;
  private final Map<String, String> customMetadata = new TreeMap<>();

  /** The metadata of one version of the secret. A time that isn't set is {@link Instant#EPOCH}. */
  private record Version(
      long number, Instant createdAt, Instant deletionTime, boolean isDestroyed, String author) {
    /**
     * Returns whether the deletion time, which can be in the future, had passed when the snapshot
     * was taken. It allows one more second, because a snapshot's time is rounded to seconds.
     */
    boolean isDeletedAt(Instant takenAt) {
      return deletionTime.isAfter(Instant.EPOCH) && !deletionTime.isAfter(takenAt.plusSeconds(1));
    }
  }

  /**
   * The settings that both a KV v2 secret and a KV v2 engine have. The unknown protobuf fields are
   * those that a newer server has added.
   */
  private record Settings(
      long maxVersions,
      boolean casRequired,
      long deleteAfterSeconds,
      boolean metadataCasRequired,
      List<Integer> unknownFieldNumbers) {
    static Settings ofSecret(ProtobufMessage metadata) {
      return new Settings(
          metadata.varint(KeyMetadataField.MAX_VERSIONS),
          metadata.varint(KeyMetadataField.CAS_REQUIRED) > 0,
          metadata.message(KeyMetadataField.DELETE_VERSION_AFTER).varint(TimeField.SECONDS),
          requiresMetadataCas(metadata),
          unknownFields(metadata, KeyMetadataField.LAST_UPDATED_BY));
    }

    static Settings ofEngine(ProtobufMessage config) {
      return new Settings(
          config.varint(KvConfigField.MAX_VERSIONS),
          config.varint(KvConfigField.CAS_REQUIRED) > 0,
          config.message(KvConfigField.DELETE_VERSION_AFTER).varint(TimeField.SECONDS),
          requiresMetadataCas(config),
          unknownFields(config, KvConfigField.DELETE_VERSION_AFTER));
    }

    private static List<Integer> unknownFields(ProtobufMessage message, int lastKnownField) {
      return message.fieldNumbers(field ->
          field > lastKnownField
              && field != OpenBaoKvField.METADATA_CAS_REQUIRED
              && field != OpenBaoKvField.CURRENT_METADATA_VERSION);
    }

    JsonObject toJson() {
      Optional<Boolean> metadataCas = metadataCasRequired ? Optional.of(true) : Optional.empty();
      JsonObject json =
          Json.of(
              "max_versions", maxVersions,
              "cas_required", casRequired,
              "delete_version_after", formatDuration(deleteAfterSeconds),
              "metadata_cas_required", metadataCas);
      // Add a placeholder for each unknown field. No server returns fields with these names, so a
      // recovery through the API reports the unknown settings as lost.
      unknownFieldNumbers.forEach(field -> json.addProperty("unknown_field_" + field, true));
      return json;
    }
  }

  /** Unlike {@link #read}, this throws an unchecked exception if the entry is malformed. */
  public KvMetadata(byte[] content) {
    this(ProtobufMessage.parse(content));
  }

  private KvMetadata(ProtobufMessage message) {
    name = message.text(KeyMetadataField.KEY);
    currentVersion = message.varint(KeyMetadataField.CURRENT_VERSION);
    rawOldestVersion = message.varint(KeyMetadataField.OLDEST_VERSION);
    encodedCreatedTime = message.bytes(KeyMetadataField.CREATED_TIME);
    settings = Settings.ofSecret(message);
    for (ProtobufMessage entry : message.messages(KeyMetadataField.VERSIONS)) {
      ProtobufMessage version = entry.message(MapEntryField.VALUE);
      ProtobufMessage createdBy = version.message(VersionMetadataField.CREATED_BY);
      versions.add(
          new Version(
              entry.varint(MapEntryField.KEY),
              toInstant(version.message(VersionMetadataField.CREATED_TIME)),
              toInstant(version.message(VersionMetadataField.DELETION_TIME)),
              version.varint(VersionMetadataField.DESTROYED) != 0,
              // Many versions share a few authors.
              createdBy.text(AttributionField.ACTOR).intern()));
    }
    for (ProtobufMessage pair : message.messages(KeyMetadataField.CUSTOM_METADATA)) {
      customMetadata.put(pair.text(MapEntryField.KEY), pair.text(MapEntryField.VALUE));
    }
  }

  /** Parses a secret's decrypted metadata entry. The key is only for the error message. */
  public static KvMetadata read(String key, byte[] content) throws ExplainedException {
    return ProtobufMessage.read(key, content, KvMetadata::new);
  }

  /**
   * Returns when a secret's newest version was deleted or will expire. It is faster than {@link
   * #read}, because it parses nothing else.
   */
  public static Optional<Instant> readDeletionTime(byte[] content) throws ExplainedException {
    return ProtobufMessage.read("KV metadata", content, KvMetadata::deletionTime);
  }

  private static Optional<Instant> deletionTime(ProtobufMessage metadata) {
    long newestVersion = metadata.varint(KeyMetadataField.CURRENT_VERSION);
    for (ProtobufMessage entry : metadata.messages(KeyMetadataField.VERSIONS)) {
      if (entry.varint(MapEntryField.KEY) == newestVersion) {
        Instant deletionTime =
            toInstant(
                entry.message(MapEntryField.VALUE).message(VersionMetadataField.DELETION_TIME));
        return deletionTime.equals(Instant.EPOCH) ? Optional.empty() : Optional.of(deletionTime);
      }
    }
    return Optional.empty();
  }

  /** Returns the secret's path below its mount. */
  public String name() {
    return name;
  }

  /** Returns the number of the newest version, or 0 if the secret has no version yet. */
  public long currentVersion() {
    return currentVersion;
  }

  /** Returns whether the newest version was deleted, destroyed or absent at the snapshot's time. */
  public boolean isDeletedOrGone(Instant takenAt) {
    return isDeletedOrGone(currentVersion, takenAt);
  }

  boolean isDeletedOrGone(long number, Instant takenAt) {
    Optional<Version> version = version(number);
    if (version.isEmpty() || version.get().isDestroyed()) {
      return true;
    }
    Instant deletionTime = version.get().deletionTime();
    // Allow one more second, because a snapshot's time is rounded to seconds.
    return !deletionTime.equals(Instant.EPOCH) && !deletionTime.isAfter(takenAt.plusSeconds(1));
  }

  private Optional<Version> version(long number) {
    for (Version version : versions) {
      if (version.number() == number) {
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  Optional<ListedSecret.Version> newestVersion() {
    return version(currentVersion)
        .map(
            version -> new ListedSecret.Version(version.number(), formatTime(version.createdAt())));
  }

  /** Returns the number of the requested version. As in Vault, no version or 0 means the newest. */
  public long resolveVersionNumber(Optional<Long> version) {
    return version.filter(number -> number != 0).orElse(currentVersion);
  }

  /** Returns all versions except the destroyed ones. Deleted versions still have their data. */
  public List<Long> undestroyedVersions() {
    List<Long> versionNumbers = new ArrayList<>(versions.size());
    for (Version version : versions) {
      if (!version.isDestroyed()) {
        versionNumbers.add(version.number());
      }
    }
    versionNumbers.sort(null);
    return versionNumbers;
  }

  /** Returns the newest version's deletion time, past or scheduled. */
  public Optional<Instant> newestDeletionTime() {
    return version(currentVersion).map(Version::deletionTime).filter(Instant.EPOCH::isBefore);
  }

  /**
   * Finds the versions that were written after {@code writtenSince} while {@code
   * delete_version_after} was exactly {@code lifetime}, and returns their deletion times by version
   * number. Destroyed versions are left out.
   */
  public Map<Long, Instant> findScheduledDeletions(Duration lifetime, Instant writtenSince) {
    Map<Long, Instant> deletionTimes = new TreeMap<>();
    versions.stream()
        .filter(version -> !version.isDestroyed() && version.createdAt().isAfter(writtenSince))
        .filter(version -> version.createdAt().plus(lifetime).equals(version.deletionTime()))
        .forEach(version -> deletionTimes.put(version.number(), version.deletionTime()));
    return deletionTimes;
  }

  /** Returns whether this is a later state of the same secret, with no recreation in between. */
  boolean continues(KvMetadata earlier) {
    return Arrays.equals(encodedCreatedTime, earlier.encodedCreatedTime)
        && currentVersion >= earlier.currentVersion
        && version(earlier.currentVersion).stream()
            .allMatch(same -> earlier.newestWriteTime().equals(Optional.of(same.createdAt())));
  }

  Optional<Instant> newestWriteTime() {
    return version(currentVersion).map(Version::createdAt);
  }

  /** Returns when a version was deleted or expired, if that was before the snapshot was taken. */
  Optional<Instant> pastDeletionTime(long number, Instant takenAt) {
    return version(number).filter(each -> each.isDeletedAt(takenAt)).map(Version::deletionTime);
  }

  /**
   * Returns the deletion time that {@code delete_version_after} gave a version. Unlike a deletion,
   * an expiry follows the creation by whole seconds.
   */
  public Optional<Instant> expiryTime(long number) {
    return version(number)
        .filter(each -> Duration.between(each.createdAt(), each.deletionTime()).toNanosPart() == 0)
        .map(Version::deletionTime)
        .filter(Instant.EPOCH::isBefore);
  }

  /** Returns the oldest version that {@code max_versions} hasn't removed, or 0 if there is none. */
  public long oldestVersion() {
    return versions.stream().mapToLong(Version::number).min().orElse(0);
  }

  /** Unlike {@link #oldestVersion}, the stored field doesn't always name an existing version. */
  public long rawOldestVersion() {
    return rawOldestVersion;
  }

  public Optional<Instant> createdAt() {
    return Optional.of(toInstant(ProtobufMessage.parse(encodedCreatedTime)))
        .filter(Instant.EPOCH::isBefore);
  }

  /** Returns the newest version's deletion time if that had passed, or else its creation time. */
  public Optional<Instant> changedAt(Instant takenAt) {
    return versions.stream()
        .max(Comparator.comparingLong(Version::number))
        .map(newest -> newest.isDeletedAt(takenAt) ? newest.deletionTime() : newest.createdAt())
        .filter(Instant.EPOCH::isBefore);
  }

  /** Returns the versions whose deletion time had passed when the snapshot was taken. */
  public List<Long> deletedVersions(Instant takenAt) {
    return versions.stream()
        .filter(version -> version.isDeletedAt(takenAt))
        .map(Version::number)
        .sorted()
        .toList();
  }

  public List<KvVersion> versionStates(Instant takenAt) {
    return versions.stream()
        .map(version ->
            new KvVersion(
                version.number(),
                version.createdAt(),
                KvVersion.State.of(version.isDestroyed(), version.isDeletedAt(takenAt)),
                version.number() == currentVersion,
                Optional.of(version.author()).filter(name -> !name.isEmpty())))
        .toList();
  }

  public List<Long> destroyedVersions() {
    return versions.stream().filter(Version::isDestroyed).map(Version::number).sorted().toList();
  }

  /** Returns the {@code metadata} that Vault's API returns for this version, if it exists. */
  public Optional<JsonObject> apiMetadataOf(long number) {
    return version(number).map(this::apiMetadataOf);
  }

  private JsonObject apiMetadataOf(Version version) {
    JsonObject apiMetadata = Json.of("created_time", formatTime(version.createdAt()));
    apiMetadata.add(
        "custom_metadata", customMetadata.isEmpty() ? JsonNull.INSTANCE : customMetadata());
    apiMetadata.addProperty("deletion_time", formatTime(version.deletionTime()));
    apiMetadata.addProperty("destroyed", version.isDestroyed());
    apiMetadata.addProperty("version", version.number());
    return apiMetadata;
  }

  /** Returns when a version was written, or an empty string if it doesn't exist. */
  public String versionCreatedTime(long number) {
    return version(number).map(version -> formatTime(version.createdAt())).orElse("");
  }

  /** Returns the secret's custom metadata and all its settings, in the API's format. */
  public JsonObject settings() {
    JsonObject json = settings.toJson();
    json.add("custom_metadata", customMetadata());
    return json;
  }

  /** Converts the stored configuration of a KV v2 engine to the API's format. */
  public static JsonObject engineSettings(ProtobufMessage config) {
    return Settings.ofEngine(config).toJson();
  }

  /** Reads this OpenBao-only setting from a secret's metadata or an engine's configuration. */
  public static boolean requiresMetadataCas(ProtobufMessage message) {
    return message.varint(OpenBaoKvField.METADATA_CAS_REQUIRED) > 0;
  }

  /** Formats as the server does, such as {@code 1h0m0s}, or {@code -1s}, which means never. */
  private static String formatDuration(long seconds) {
    String minutes = seconds < 60 ? "" : seconds / 60 % 60 + "m";
    String hours = seconds < 3_600 ? "" : seconds / 3_600 + "h";
    return hours + minutes + seconds % 60 + "s";
  }

  private JsonObject customMetadata() {
    JsonObject json = new JsonObject();
    customMetadata.forEach(json::addProperty);
    return json;
  }

  /** Formats a timestamp as Vault's API does, or returns an empty string if it isn't set. */
  public static String formatTime(ProtobufMessage timestamp) {
    return formatTime(toInstant(timestamp));
  }

  private static String formatTime(Instant time) {
    return time.equals(Instant.EPOCH)
        ? ""
        : DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
  }

  private static Instant toInstant(ProtobufMessage timestamp) {
    return Instant.ofEpochSecond(
        timestamp.varint(TimeField.SECONDS), timestamp.varint(TimeField.NANOS));
  }
}
