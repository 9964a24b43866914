package vaultsnapshot.recovery.snapshot.items;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader;
import vaultsnapshot.recovery.snapshot.storage.Hmac;

/**
 * What one storage record holds of one item, such as a secret or a role. An item can span several
 * records. The fields can contain secrets.
 */
public final class ItemRecord {
  /** The pseudo-field that holds a hash of content which must not be displayed. */
  public static final String CONTENT_HASH_FIELD = "data";

  private final ParsedStorageKey parsedKey;
  private final RecordType type;
  private final String id;
  private final String path;
  private final JsonObject fields;

  // The following fields are only assigned while the record is read.
  Instant takenAt = Instant.EPOCH;
  boolean isSoftDeleted;
  boolean isAutoCreated;
  OidcClients oidcClients = OidcClients.NONE;
  Optional<Instant> changedAt = Optional.empty();
  Optional<String> tunedMountPath = Optional.empty();

  ItemRecord(
      ParsedStorageKey parsedKey, RecordType type, String id, String path, JsonObject content) {
    this.parsedKey = parsedKey;
    this.type = type;
    this.id = id;
    this.path = path;
    this.fields = type.fieldRules().flatten(content);
  }

  public ParsedStorageKey parsedKey() {
    return parsedKey;
  }

  public RecordType type() {
    return type;
  }

  /**
   * Returns the item's ID, which is the same in all its records and snapshots, even after its mount
   * was moved. Items in a recreated mount have different IDs.
   */
  public String id() {
    return id;
  }

  /** Returns the path for {@code vault read} or {@code vault kv get}, including the namespace. */
  public String path() {
    return path;
  }

  /**
   * Returns the {@linkplain FieldRules#flatten flattened} fields. JSON records keep their stored
   * names. Other formats get names from {@link RecordParser}, such as {@code stored_versions}.
   */
  public JsonObject fields() {
    return fields;
  }

  /** Returns whether this is the item's main record, without which the item doesn't exist. */
  public boolean isMainRecord() {
    return type.format() != RecordFormat.SECONDARY_RECORD && type.format() != RecordFormat.ROLE_ID;
  }

  /** Returns whether the item is a KV secret that has no readable newest version. */
  public boolean isSoftDeleted() {
    return isSoftDeleted;
  }

  /** Returns whether a login or the server made the item, as with a local alias or {@code sys/}. */
  public boolean isAutoCreated() {
    return isAutoCreated;
  }

  /** The server may delete an expired item on its own. */
  public boolean isExpiredAt(Instant snapshotTime) {
    // Allow one more second, because a snapshot's time is rounded to seconds.
    return type.expiryRule()
        .expiryTimeOf(fields)
        .filter(snapshotTime.plusSeconds(1)::isAfter)
        .isPresent();
  }

  /** Returns when the newest version of a KV secret was written or deleted. */
  public Optional<Instant> changedAt() {
    return changedAt;
  }

  public Optional<String> tunedMountPath() {
    return tunedMountPath;
  }

  public Instant takenAt() {
    return takenAt;
  }

  /** Returns the storage keys of the data of this KV v2 secret's undestroyed versions. */
  public List<String> versionStorageKeys(String salt) {
    return Json.textList(fields, "stored_versions").stream()
        .map(version -> versionKey(salt, Long.parseLong(version)))
        .toList();
  }

  public String currentVersionKey(String salt) {
    return versionKey(salt, Json.wholeNumber(fields, "version").orElse(0L));
  }

  private String versionKey(String salt, long version) {
    KvMount mount = new KvMount(parsedKey.mountPath(), kvStoragePrefix(), /* isVersioned= */ true);
    return KvVersionReader.dataStorageKey(
        mount, salt, path.substring(parsedKey.mountPath().length()), version);
  }

  /**
   * Returns the storage keys and prefixes of the additional records that the item needs to work,
   * such as an OIDC key's public keys, or the password of an Active Directory role.
   */
  List<String> extraStorageKeys() {
    if (type.format() == RecordFormat.OIDC_KEY) {
      return oidcKeyIds().stream()
          .map(keyId -> parsedKey.mountStoragePrefix() + "oidc_tokens/public_keys/" + keyId)
          .toList();
    }
    return type.extraKeyTemplate().stream()
        .map(template -> type.expandTemplate(template, parsedKey.relativeKey()))
        .map(key -> parsedKey.mountStoragePrefix() + key)
        .toList();
  }

  /** Returns the IDs of this OIDC key's current and next signing keys, and of its key ring. */
  List<String> oidcKeyIds() {
    Set<String> ids = new LinkedHashSet<>();
    Json.objects(fields, "key_ring").forEach(key -> Json.text(key, "key_id").ifPresent(ids::add));
    for (String key : List.of("signing_key", "next_signing_key")) {
      Json.text(Json.objectOrEmpty(fields, key), "kid").ifPresent(ids::add);
    }
    return List.copyOf(ids);
  }

  /**
   * Returns a map key made of the item's mount and name. Unlike the ID, it is always the same for
   * an item that was deleted and recreated under the same name.
   */
  public String qualifiedName() {
    if (type.format() == RecordFormat.MFA_METHOD || type.format() == RecordFormat.MFA_ENFORCEMENT) {
      String mfaName = Json.text(fields, "name").orElse("");
      return mfaName.isEmpty()
          ? id
          : parsedKey.mountStoragePrefix() + type.format() + " " + mfaName;
    }
    String name = path.substring(parsedKey.mountPath().length());
    return parsedKey.mountStoragePrefix()
        + (type.format() == RecordFormat.IDENTITIES ? name.toLowerCase(Locale.ROOT) : name);
  }

  /** Returns the storage key of the KV engine's salt, which {@link #versionStorageKeys} needs. */
  public String saltStorageKey() {
    return kvStoragePrefix() + "salt";
  }

  /** KV v2's relative keys start with a second UUID, as in {@code UUID/metadata/NAME}. */
  private String kvStoragePrefix() {
    return parsedKey.mountStoragePrefix()
        + parsedKey.relativeKey().substring(0, parsedKey.relativeKey().indexOf('/') + 1);
  }

  public Optional<String> secretIdPrefix() {
    String prefix = Json.text(fields, "secret_id_prefix").orElse("");
    String name = parsedKey.relativeKey().substring(parsedKey.relativeKey().indexOf('/') + 1);
    return Json.text(fields, "hmac_key")
        .filter(key -> type.format() == RecordFormat.APP_ROLE && !key.isEmpty())
        .map(key ->
            parsedKey.mountStoragePrefix()
                + (prefix.isEmpty() ? "secret_id/" : prefix)
                + hmac(key, name)
                + "/");
  }

  private static String hmac(String key, String text) {
    return HexFormat.of().formatHex(Hmac.sha256(key.getBytes(UTF_8), text.getBytes(UTF_8)));
  }

  /**
   * Returns whether this AppRole secret ID has no use limit and hasn't expired by {@code time}. If
   * such a secret ID is missing at that time, someone must have destroyed it.
   */
  public boolean isSecretIdSurelyValidAt(Instant time) {
    return Json.wholeNumber(fields, "secret_id_num_uses").orElse(0L) == 0
        && (Json.wholeNumber(fields, "secret_id_ttl").orElse(0L) == 0
            || Json.text(fields, "expiration_time")
                .map(expiryTime -> Instant.parse(expiryTime).isAfter(time))
                .orElse(true));
  }

  /** Applies only to an AppRole's secret ID. */
  public boolean wasIssuedBefore(Instant time) {
    return Json.text(fields, "creation_time").map(Instant::parse).filter(time::isAfter).isPresent();
  }
}
