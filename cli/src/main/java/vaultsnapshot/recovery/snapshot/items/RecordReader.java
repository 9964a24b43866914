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
 * Parses a decrypted storage record into {@code ItemPart}s. Most records hold a part of one item,
 * but a mount table or an identity storage bucket holds many items.
 */
public final class RecordReader {
  private final ParsedStorageKey parsedKey;
  private final byte[] content;

  private RecordReader(ParsedStorageKey parsedKey, byte[] content) {
    this.parsedKey = parsedKey;
    this.content = content;
  }

  /**
   * Parses a decrypted record. If it doesn't have the format that its {@code ItemTable} row
   * expects, the result is one part of the unknown type, whose only field is a hash of the content.
   */
  public static List<ItemPart> read(ParsedStorageKey parsedKey, byte[] content, Instant takenAt) {
    List<ItemPart> parts;
    try {
      parts = new RecordReader(parsedKey, content).parts(takenAt);
    } catch (IOException | RuntimeException unknownFormat) {
      parts = List.of(new RecordReader(parsedKey.asUnknown(), content).unknownPart());
    }
    for (ItemPart part : parts) {
      part.takenAt = takenAt;
    }
    return parts;
  }

  private List<ItemPart> parts(Instant takenAt) throws IOException {
    return switch (parsedKey.type().form()) {
      case AUTOPILOT -> List.of(part(Autopilot.toApiSettings(json())));
      case JSON, SETTINGS, OIDC_KEY, APP_ROLE, SECRET_ID, SECRET_ID_ACCESSOR ->
          List.of(part(json()));
      case OPAQUE -> List.of(part(contentHashFields()));
      case COMPANION ->
          List.of(
              part(parsedKey.isTransitArchive() ? hashIgnoringUnsetFields() : contentHashFields()));
      case NAMED_JSON ->
          List.of(partWithNameReplacingId(Json.text(json(), "name").orElse(""), json()));
      case MFA_METHOD -> List.of(part(mfaMethodFields()));
      case MFA_ENFORCEMENT -> List.of(mfaEnforcementPart());
      case ROLE_ID -> {
        String role = Json.text(json(), "name").orElse("").toLowerCase(Locale.ROOT);
        yield List.of(partWithNameAppended(role, contentHashFields()));
      }
      case KV_SETTINGS -> List.of(kvSettingsPart());
      case KV_METADATA -> List.of(kvSecretPart(takenAt));
      case IDENTITIES ->
          IdentityBucket.read(parsedKey.storageKey(), content).identities().stream()
              .map(identity -> identity.toPart(parsedKey))
              .toList();
      case MOUNTS -> mountAndTuningParts();
      case AUDIT_DEVICES ->
          tableEntries().stream()
              .map(entry -> partWithNameAppended(pathWithoutTrailingSlash(entry), entry))
              .toList();
      case NAMESPACE -> {
        String path =
            parsedKey.path() + pathWithoutTrailingSlash(json()).replaceFirst("(?s).*/", "");
        yield List.of(
            new ItemPart(parsedKey, parsedKey.type(), parsedKey.storageKey(), path, json()));
      }
      case KV_VERSION, TUNING, ENGINE_KEY, SEAL, CORE, LOCKED, NOISE, UNKNOWN ->
          List.of(unknownPart());
    };
  }

  private ItemPart part(JsonObject fields) {
    return partWithNameAppended("", fields);
  }

  private ItemPart partWithNameAppended(String name, JsonObject fields) {
    String id = parsedKey.itemId(name);
    return new ItemPart(parsedKey, parsedKey.type(), id, parsedKey.path() + name, fields);
  }

  private ItemPart partWithNameReplacingId(String name, JsonObject fields) {
    String path = parsedKey.path();
    String namedPath = name.isEmpty() ? path : path.substring(0, path.lastIndexOf('/') + 1) + name;
    return new ItemPart(parsedKey, parsedKey.type(), parsedKey.storageKey(), namedPath, fields);
  }

  private ItemPart unknownPart() {
    String id = "record " + parsedKey.storageKey();
    return new ItemPart(parsedKey, parsedKey.type(), id, parsedKey.path(), contentHashFields());
  }

  /** The ID is the storage key, because a secret named "config" has the same path. */
  private ItemPart kvSettingsPart() {
    JsonObject settings = KvMetadata.engineSettings(ProtobufMessage.parse(content));
    return new ItemPart(
        parsedKey, parsedKey.type(), parsedKey.storageKey(), parsedKey.path(), settings);
  }

  private ItemPart kvSecretPart(Instant takenAt) {
    KvMetadata secret = new KvMetadata(content);
    JsonObject fields =
        Json.of(
            "version", secret.currentVersion(),
            "oldest_version", secret.storedOldestVersion(),
            "created_time", secret.createdAt().map(Instant::toString),
            "deleted_versions", secret.deletedVersions(takenAt),
            "destroyed_versions", secret.destroyedVersions(),
            "stored_versions", secret.undestroyedVersions());
    fields.asMap().putAll(secret.settings().asMap());
    ItemPart part = partWithNameAppended(secret.name(), fields);
    part.isSoftDeleted = secret.isDeleted(takenAt);
    part.changedAt = secret.changedAt(takenAt);
    return part;
  }

  private List<ItemPart> mountAndTuningParts() throws IOException {
    List<ItemPart> parts = new ArrayList<>();
    for (JsonObject entry : tableEntries()) {
      Mount mount = new Mount(parsedKey.relativeKey().replaceFirst("^(core/[^/]+).*", "$1"), entry);
      String path = parsedKey.namespace() + mount.path();
      String prefix = parsedKey.mountStoragePrefix() + mount.storagePrefix();
      JsonObject mountFields = Json.of("path", path, "tainted", mount.isTainted());
      ItemPart part = new ItemPart(parsedKey, parsedKey.type(), prefix, path, mountFields);
      part.isCreatedByServer = mount.isDefaultMount();
      String tunePath = (mount.isAuthMethod() ? "sys/" : "sys/mounts/") + mount.path() + "tune";
      ItemPart tuning =
          new ItemPart(
              parsedKey,
              ItemTable.TUNING,
              "tuning " + prefix,
              parsedKey.namespace() + tunePath,
              UpgradeRules.withLocationHeaderAllowed(entry));
      tuning.tunedMountPath = Optional.of(path);
      parts.addAll(List.of(part, tuning));
    }
    return parts;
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
    return Json.of("name", name, ItemPart.CONTENT_HASH_FIELD, hash);
  }

  private ItemPart mfaEnforcementPart() {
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
    fields.addProperty(ItemPart.CONTENT_HASH_FIELD, Sha256.hex(otherFields.toBytes()));
    return partWithNameReplacingId(enforcement.text(MfaEnforcementField.NAME), fields);
  }

  private JsonObject contentHashFields() {
    return Json.of(ItemPart.CONTENT_HASH_FIELD, Sha256.hex(content));
  }

  private JsonObject hashIgnoringUnsetFields() throws IOException {
    String fields = UpgradeRules.withoutUnsetFields(json()).toString();
    return Json.of(ItemPart.CONTENT_HASH_FIELD, Sha256.hex(fields.getBytes(UTF_8)));
  }
}
