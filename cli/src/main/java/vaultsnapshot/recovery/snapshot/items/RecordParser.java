package vaultsnapshot.recovery.snapshot.items;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.MfaConfigField;
import vaultsnapshot.recovery.snapshot.storage.Protos.MfaEnforcementField;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Parses a decrypted storage record into one {@code ItemRecord} for each item in it. That is
 * usually one, but a mount table or an identity storage bucket holds many items.
 */
public final class RecordParser {
  private final ParsedStorageKey parsedKey;
  private final byte[] content;

  private RecordParser(ParsedStorageKey parsedKey, byte[] content) {
    this.parsedKey = parsedKey;
    this.content = content;
  }

  /** Parses the content in its key's format. If that fails, returns one record with only a hash. */
  public static List<ItemRecord> parse(
      ParsedStorageKey parsedKey, byte[] content, Instant takenAt) {
    List<ItemRecord> records;
    try {
      records = new RecordParser(parsedKey, content).parseItemRecords(takenAt);
    } catch (IOException | RuntimeException unknownFormat) {
      records = List.of(new RecordParser(parsedKey.withUnknownType(), content).newOpaqueRecord());
    }
    for (ItemRecord record : records) {
      record.takenAt = takenAt;
    }
    return records;
  }

  private List<ItemRecord> parseItemRecords(Instant takenAt) throws IOException {
    return switch (parsedKey.type().format()) {
      case AUTOPILOT -> List.of(newRecord(Autopilot.toApiSettings(json())));
      case JSON, SETTINGS, OIDC_KEY, APP_ROLE, SECRET_ID, SECRET_ID_ACCESSOR ->
          List.of(newRecord(json()));
      case KV_V1_SECRET -> List.of(newRecord(contentHashFields()));
      case SECONDARY_RECORD ->
          List.of(
              newRecord(
                  parsedKey.isTransitArchive() ? hashIgnoringUnsetFields() : contentHashFields()));
      case JSON_BY_ID -> List.of(newRecordStoredById(Json.text(json(), "name").orElse(""), json()));
      case MFA_METHOD -> List.of(newRecord(mfaMethodFields()));
      case MFA_ENFORCEMENT -> List.of(mfaEnforcement());
      case ROLE_ID -> {
        // The role's own storage key has its name in lowercase.
        String role = Json.text(json(), "name").orElse("").toLowerCase(Locale.ROOT);
        yield List.of(newRecordWithName(role, contentHashFields()));
      }
      case KV_SETTINGS -> List.of(kvSettings());
      case KV_METADATA -> List.of(kvSecret(takenAt));
      case IDENTITIES ->
          IdentityBucket.read(parsedKey.storageKey(), content).identities().stream()
              .map(identity -> identity.toRecord(parsedKey))
              .toList();
      case MOUNTS -> mountsAndTunings();
      case AUDIT_DEVICES ->
          tableEntries().stream()
              .map(entry -> newRecordWithName(pathWithoutTrailingSlash(entry), entry))
              .toList();
      case NAMESPACE -> {
        // Keep only the last segment of the stored path, such as b of a/b/.
        String path =
            parsedKey.path() + pathWithoutTrailingSlash(json()).replaceFirst("(?s).*/", "");
        yield List.of(
            new ItemRecord(parsedKey, parsedKey.type(), parsedKey.storageKey(), path, json()));
      }
      case KV_VERSION, TUNING, SALT_OR_KEY, SEAL, CORE, UNDECRYPTABLE, ROUTINE, UNKNOWN ->
          List.of(newOpaqueRecord());
    };
  }

  private ItemRecord newRecord(JsonObject fields) {
    return newRecordWithName("", fields);
  }

  /** For an item whose name is in the content. The name completes both its ID and its path. */
  private ItemRecord newRecordWithName(String name, JsonObject fields) {
    String id = parsedKey.itemId(name);
    return new ItemRecord(parsedKey, parsedKey.type(), id, parsedKey.path() + name, fields);
  }

  /** The item's ID is the storage key. A name, if any, replaces the path's last segment. */
  private ItemRecord newRecordStoredById(String name, JsonObject fields) {
    String path = parsedKey.path();
    String namedPath = name.isEmpty() ? path : path.substring(0, path.lastIndexOf('/') + 1) + name;
    return new ItemRecord(parsedKey, parsedKey.type(), parsedKey.storageKey(), namedPath, fields);
  }

  private ItemRecord newOpaqueRecord() {
    String id = "record " + parsedKey.storageKey();
    return new ItemRecord(parsedKey, parsedKey.type(), id, parsedKey.path(), contentHashFields());
  }

  /** The ID is the storage key, because a secret named "config" has the same path. */
  private ItemRecord kvSettings() {
    JsonObject settings = KvMetadata.engineSettings(ProtobufMessage.parse(content));
    return new ItemRecord(
        parsedKey, parsedKey.type(), parsedKey.storageKey(), parsedKey.path(), settings);
  }

  private ItemRecord kvSecret(Instant takenAt) {
    KvMetadata metadata = new KvMetadata(content);
    JsonObject fields =
        Json.of(
            "version", metadata.currentVersion(),
            "oldest_version", metadata.rawOldestVersion(),
            "created_time", metadata.createdAt().map(Instant::toString),
            "deleted_versions", metadata.deletedVersions(takenAt),
            "destroyed_versions", metadata.destroyedVersions(),
            "stored_versions", metadata.undestroyedVersions());
    fields.asMap().putAll(metadata.settings().asMap());
    ItemRecord record = newRecordWithName(metadata.name(), fields);
    record.isSoftDeleted = metadata.isDeletedOrGone(takenAt);
    record.changedAt = metadata.changedAt(takenAt);
    return record;
  }

  private List<ItemRecord> mountsAndTunings() throws IOException {
    List<ItemRecord> records = new ArrayList<>();
    for (JsonObject entry : tableEntries()) {
      // The table's name is the key's first two segments: core/mounts in core/mounts/UUID.
      Mount mount = new Mount(parsedKey.relativeKey().replaceFirst("^(core/[^/]+).*", "$1"), entry);
      String path = parsedKey.namespace() + mount.path();
      String prefix = parsedKey.mountStoragePrefix() + mount.storagePrefix();
      JsonObject mountFields = Json.of("path", path, "tainted", mount.isTainted());
      ItemRecord record = new ItemRecord(parsedKey, parsedKey.type(), prefix, path, mountFields);
      record.isAutoCreated = mount.isBuiltIn();
      String tunePath = (mount.isAuthMethod() ? "sys/" : "sys/mounts/") + mount.path() + "tune";
      ItemRecord tuning =
          new ItemRecord(
              parsedKey,
              ItemTable.TUNING,
              "tuning " + prefix,
              parsedKey.namespace() + tunePath,
              UpgradeRules.withUpgradeDefaults(entry));
      tuning.tunedMountPath = Optional.of(path);
      records.addAll(List.of(record, tuning));
    }
    return records;
  }

  /** Vault stores a whole table in one record, while OpenBao can store each entry separately. */
  private List<JsonObject> tableEntries() throws IOException {
    JsonObject table = json();
    return table.has("entries") ? Json.objects(table, "entries") : List.of(table);
  }

  private static String pathWithoutTrailingSlash(JsonObject entry) {
    return Json.text(entry, "path").orElse("").replaceFirst("/$", "");
  }

  private JsonObject json() throws IOException {
    return StoredJson.parse(parsedKey.storageKey(), content);
  }

  private JsonObject mfaMethodFields() {
    ProtobufMessage method = ProtobufMessage.parse(content);
    String name = method.text(MfaConfigField.NAME);
    String hash = Sha256.hex(method.withoutFields(MfaConfigField.NAME).toBytes());
    return Json.of("name", name, ItemRecord.CONTENT_HASH_FIELD, hash);
  }

  private ItemRecord mfaEnforcement() {
    ProtobufMessage enforcement = ProtobufMessage.parse(content);
    // Hash the remaining fields, except the ID, so that a change is detected but not displayed.
    ProtobufMessage otherFields =
        enforcement.withoutFields(
            MfaEnforcementField.NAME,
            MfaEnforcementField.MFA_METHOD_IDS,
            MfaEnforcementField.AUTH_METHOD_ACCESSORS,
            MfaEnforcementField.AUTH_METHOD_TYPES,
            MfaEnforcementField.IDENTITY_GROUP_IDS,
            MfaEnforcementField.IDENTITY_ENTITY_IDS,
            MfaEnforcementField.ID);
    JsonObject fields =
        Json.of(
            "name", enforcement.text(MfaEnforcementField.NAME),
            "mfa_method_ids", enforcement.texts(MfaEnforcementField.MFA_METHOD_IDS),
            "auth_method_accessors", enforcement.texts(MfaEnforcementField.AUTH_METHOD_ACCESSORS),
            "auth_method_types", enforcement.texts(MfaEnforcementField.AUTH_METHOD_TYPES),
            "identity_group_ids", enforcement.texts(MfaEnforcementField.IDENTITY_GROUP_IDS),
            "identity_entity_ids", enforcement.texts(MfaEnforcementField.IDENTITY_ENTITY_IDS));
    fields.addProperty(ItemRecord.CONTENT_HASH_FIELD, Sha256.hex(otherFields.toBytes()));
    return newRecordStoredById(enforcement.text(MfaEnforcementField.NAME), fields);
  }

  private JsonObject contentHashFields() {
    return Json.of(ItemRecord.CONTENT_HASH_FIELD, Sha256.hex(content));
  }

  /** An upgrade can add empty fields to a transit key's versions, which isn't a change. */
  private JsonObject hashIgnoringUnsetFields() throws IOException {
    String fields = UpgradeRules.withoutZeroValues(json()).toString();
    return Json.of(ItemRecord.CONTENT_HASH_FIELD, Sha256.hex(fields.getBytes(UTF_8)));
  }
}
