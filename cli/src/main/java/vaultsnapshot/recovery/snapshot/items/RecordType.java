package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A row of the {@link ItemTable}, which describes one kind of storage record and the item that it
 * belongs to. Methods take field names as {@link FieldRules} does: in one space-separated string,
 * with {@code a.b} for a nested field.
 */
public final class RecordType {
  private final RecordFormat format;

  /** Matches the records' storage keys, relative to their mount's prefix. */
  private final Pattern keyPattern;

  /**
   * The template for the item's API path, in which {@code $1} is a group of {@link #keyPattern}. It
   * is relative to the mount, or to the namespace if it starts with a slash. For routine records,
   * it is instead the category under which they are counted, such as "leases".
   */
  private final String pathTemplate;

  private final FieldRules fieldRules = new FieldRules();
  private RecreationDetector recreationDetector = RecreationDetector.UNDETECTABLE;
  private Optional<String> extraKeyTemplate = Optional.empty();
  private ExpiryRule expiryRule = ExpiryRule.NEVER;
  private boolean holdsKeyMaterial;
  private boolean isRotatedPassword;
  private boolean markedAsRevocation;
  private boolean callsExternalSystemOnRead;

  /** How a record is encoded, and what it contributes to its item. */
  public enum RecordFormat {
    /** An ordinary item, such as a role, that is stored as one JSON record. */
    JSON,
    /**
     * A JSON item that is stored under its ID, such as a PKI issuer. If its field {@code name} is
     * set, the item's path has the name instead of the ID.
     */
    JSON_BY_ID,
    /** A configuration that is stored as JSON. If the record is missing, the defaults apply. */
    SETTINGS,
    /** A KV v1 secret, of which not even the field names may be displayed. */
    KV_V1_SECRET,
    /** A login MFA method, stored as protobuf. Only its name may be displayed. */
    MFA_METHOD,
    /** A login MFA enforcement, stored as protobuf under its ID. Its path has its name. */
    MFA_ENFORCEMENT,
    /** A named OIDC key, stored as JSON. Its public keys are separate records. */
    OIDC_KEY,
    /** Autopilot's configuration, which stores a zero for each default. See {@link Autopilot}. */
    AUTOPILOT,
    /** A record that changes together with its item's main record, such as a transit archive. */
    SECONDARY_RECORD,
    KV_METADATA, // A KV v2 secret's main record, stored as protobuf.
    KV_SETTINGS, // A KV v2 engine's configuration, stored as protobuf.
    /** The data of one version of a KV v2 secret. See {@link ItemRecord#versionStorageKeys}. */
    KV_VERSION,
    /** A role of the AppRole auth method. Its secret IDs are separate records. */
    APP_ROLE,
    /** The index entry that maps a role ID to its AppRole. */
    ROLE_ID,
    /** An AppRole secret ID. See {@link ItemRecord#secretIdPrefix}. */
    SECRET_ID,
    /** A secret ID's accessor. Its {@code secret_id_hmac} ends the secret ID's storage key. */
    SECRET_ID_ACCESSOR,
    /** An {@link IdentityBucket}, which packs many entities, groups or local aliases. */
    IDENTITIES,
    /** A mount table, or one entry of it. Each mount is an item, and so is its {@link #TUNING}. */
    MOUNTS,
    TUNING, // A mount's settings, which have no record apart from the mount table.
    AUDIT_DEVICES,
    NAMESPACE,
    /** A salt or internal encryption key that a mount creates for itself, once. */
    SALT_OR_KEY,
    /** A record that changes with the unseal keys or the seal. */
    SEAL,
    /** A record in {@code core/} that has no more specific form. */
    CORE,
    /** A record in a namespace that the cluster's keyring can't decrypt. */
    UNDECRYPTABLE,
    /** A record that changes during normal operation, such as a token, lease or counter. */
    ROUTINE,
    /** A record that matches no row. Its item is named after its storage key. */
    UNKNOWN;

    /** Returns whether the item exists even without a record, and then has its defaults. */
    public boolean isSettings() {
      return this == SETTINGS || this == KV_SETTINGS || this == AUTOPILOT;
    }

    /** Returns whether the storage key contains the item's ID, which changes if it is recreated. */
    public boolean isStoredById() {
      return this == JSON_BY_ID
          || this == MFA_METHOD
          || this == MFA_ENFORCEMENT
          || this == IDENTITIES;
    }

    /** Returns whether this is a recoverable item's main record, in JSON that is used as is. */
    public boolean isPlainJson() {
      return this == JSON
          || this == JSON_BY_ID
          || this == SETTINGS
          || this == OIDC_KEY
          || this == APP_ROLE;
    }

    /** Returns whether the record counts as one user-created item, such as a secret or a role. */
    public boolean isUserManaged() {
      return switch (this) {
        case JSON,
            JSON_BY_ID,
            KV_V1_SECRET,
            MFA_METHOD,
            MFA_ENFORCEMENT,
            OIDC_KEY,
            KV_METADATA,
            APP_ROLE,
            UNKNOWN ->
            true;
        default -> false;
      };
    }
  }

  private RecordType(RecordFormat format, String keyRegex, String pathTemplate) {
    this.format = format;
    this.keyPattern = Pattern.compile(keyRegex, Pattern.DOTALL);
    this.pathTemplate = pathTemplate;
  }

  static RecordType row(RecordFormat format, String keyRegex, String pathTemplate) {
    return new RecordType(format, keyRegex, pathTemplate);
  }

  static RecordType json(String keyRegex, String pathTemplate) {
    return row(RecordFormat.JSON, keyRegex, pathTemplate);
  }

  static RecordType settings(String keyRegex, String pathTemplate) {
    return row(RecordFormat.SETTINGS, keyRegex, pathTemplate);
  }

  static RecordType routine(String keyRegex, String category) {
    return row(RecordFormat.ROUTINE, keyRegex, category);
  }

  /** Returns a row for a password that the server rotates, and stores apart from its role. */
  static RecordType rotatedPassword(String keyRegex) {
    RecordType row = routine(keyRegex, "rotated passwords");
    row.isRotatedPassword = true;
    return row;
  }

  /** Returns a row that may display the auth methods' common {@code token_*} settings. */
  static RecordType jsonWithTokenSettings(String keyRegex, String pathTemplate) {
    return jsonWithTokenSettings(RecordFormat.JSON, keyRegex, pathTemplate);
  }

  static RecordType jsonWithTokenSettings(
      RecordFormat format, String keyRegex, String pathTemplate) {
    return row(format, keyRegex, pathTemplate)
        .showing("token_policies policies Policies token_bound_cidrs token_num_uses")
        .showing("token_no_default_policy")
        .showingDurations("token_ttl token_max_ttl token_explicit_max_ttl token_period");
  }

  /** Lets diffs and plans display these fields. Lists among them are compared without order. */
  RecordType showing(String fieldNames) {
    fieldRules.markVisibleAndUnordered(fieldNames);
    return this;
  }

  RecordType withPolicyTextField(String field) {
    fieldRules.markPolicyText(field);
    return this;
  }

  RecordType showingDurations(String fieldNames) {
    fieldRules.markDurations(fieldNames);
    return this;
  }

  RecordType withCredentials(String fieldNames) {
    fieldRules.markCredentials(fieldNames);
    return this;
  }

  RecordType withCredentialFor(String passwordFields, String accountFields) {
    fieldRules.addCredentialGroup(passwordFields, accountFields);
    return this;
  }

  RecordType notComparing(String ignored) {
    fieldRules.ignoreFields(ignored);
    return this;
  }

  /** For an object with user-chosen keys, in which an empty entry differs from a missing one. */
  RecordType withFreeFormMap(String field) {
    fieldRules.markFreeFormMap(field);
    return this;
  }

  /** For nested objects without users' maps, in which an unset field equals a missing one. */
  RecordType ignoringUnsetFieldsIn(String fieldNames) {
    fieldRules.ignoreUnsetFieldsIn(fieldNames);
    return this;
  }

  RecordType withDefaults(JsonObject defaults) {
    fieldRules.addDefaults(defaults);
    return this;
  }

  /** Marks credentials that the server rotates on its own, which isn't reported as a change. */
  RecordType withRotatedFields(String fieldNames) {
    return withCredentials(fieldNames).notComparing(fieldNames);
  }

  /** Marks fields that the server downloads. They count as equal while the URL is the same. */
  RecordType withDownloadedFields(String fieldNames, String urlField) {
    fieldRules.markDownloaded(fieldNames, urlField);
    return this;
  }

  RecordType withExpiry(ExpiryRule rule) {
    expiryRule = rule;
    return this;
  }

  RecordType withRecreationDetector(RecreationDetector detector) {
    recreationDetector = detector;
    return this;
  }

  /**
   * Declares another storage key or prefix that the item needs to work, and that is recovered with
   * it. The template is relative to the mount, and {@code $1} is a group of this row's regex. The
   * server changes such records on its own, so also give them a {@code routine} row.
   */
  RecordType withExtraRecord(String keyTemplate) {
    extraKeyTemplate = Optional.of(keyTemplate);
    return this;
  }

  /**
   * Marks the item as a cryptographic key, such as a transit key or a CA. If a different key has
   * taken its name, {@code undo} renames that key instead of deleting it.
   */
  RecordType withKeyMaterial() {
    holdsKeyMaterial = true;
    return this;
  }

  RecordType markedAsRevocation() {
    markedAsRevocation = true;
    return this;
  }

  RecordType withExternalCallOnRead() {
    callsExternalSystemOnRead = true;
    return this;
  }

  public RecordFormat format() {
    return format;
  }

  public String pathTemplate() {
    return pathTemplate;
  }

  public FieldRules fieldRules() {
    return fieldRules;
  }

  public boolean holdsKeyMaterial() {
    return holdsKeyMaterial;
  }

  /** Returns whether diffs always notice a recreation. They miss an OIDC key without clients. */
  public boolean canDetectRecreation() {
    return format.isStoredById()
        || (!recreationDetector.equals(RecreationDetector.UNDETECTABLE)
            && format != RecordFormat.OIDC_KEY);
  }

  /** This is true for roles, and false for a mount's single configuration. */
  public boolean hasUserNamedItems() {
    return keyPattern.pattern().contains(".+");
  }

  public boolean isRotatedPassword() {
    return isRotatedPassword;
  }

  public boolean isRevocation() {
    return markedAsRevocation;
  }

  public boolean isReadableWithoutExternalCall() {
    return !callsExternalSystemOnRead;
  }

  ExpiryRule expiryRule() {
    return expiryRule;
  }

  RecreationDetector recreationDetector() {
    return recreationDetector;
  }

  Optional<String> extraKeyTemplate() {
    return extraKeyTemplate;
  }

  String relativePathOf(String relativeKey) {
    String template = pathTemplate.startsWith("/") ? pathTemplate.substring(1) : pathTemplate;
    return expandTemplate(template, relativeKey);
  }

  boolean matches(String relativeKey) {
    return keyPattern.matcher(relativeKey).matches();
  }

  /** Replaces {@code $1} and the like with the groups of the row's regex in the key. */
  String expandTemplate(String template, String relativeKey) {
    Matcher match = keyPattern.matcher(relativeKey);
    if (!match.matches()) {
      throw new IllegalStateException("The row doesn't match its record");
    }
    StringBuilder result = new StringBuilder();
    match.appendReplacement(result, template);
    return result.toString();
  }
}
