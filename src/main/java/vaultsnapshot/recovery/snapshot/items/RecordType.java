package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A row of the {@link ItemTable}. Its methods name fields as {@link Fields} does. */
public final class RecordType {
  private final Form form;

  /** Matches the records' storage keys, relative to their mount's prefix. */
  private final Pattern names;

  /**
   * The item's path below its mount, with {@code $1} for a group of {@link #names}. With a leading
   * slash, it is relative to the namespace. For routine records (noise), it is their category.
   */
  private final String path;

  private final Fields fields = new Fields();
  private Recreation recreation = Recreation.UNKNOWN;
  private Optional<String> owned = Optional.empty();
  private Expiry expiry = Expiry.NEVER;
  private boolean holdsKey;
  private boolean isRotatedPassword;
  private boolean onlyByName;
  private boolean needsAnotherSystem;

  /** A record's format, and its role in its item. */
  public enum Form {
    /** An item in JSON. */
    JSON,
    /** JSON whose field {@code name}, if set, replaces the ID in the path. */
    NAMED_JSON,
    /** A JSON config. If the record is missing, the defaults apply. */
    SETTINGS,
    /** An item of which nothing may be shown, not even the names of its fields. */
    OPAQUE,
    /** Protobuf with a name. Of its other fields, nothing may be shown. */
    MFA_METHOD,
    /** Protobuf, whose name replaces the ID in the path. */
    MFA_ENFORCEMENT,
    /** An OIDC key: JSON with a key ring. See {@link ItemPart#ownedRecords}. */
    OIDC_KEY,
    /** Autopilot's configuration, which stores a zero for each default. See {@link Autopilot}. */
    AUTOPILOT,
    /**
     * A secondary record of an item, such as a transit key's archive. It changes together with the
     * main record.
     */
    COMPANION,
    KV_METADATA,
    KV_SETTINGS,
    /** The data of a version. See {@link ItemPart#versionKeys}. */
    KV_VERSION,
    /** An AppRole, which has secret IDs. */
    APP_ROLE,
    /** The index entry that maps a role ID to its AppRole. */
    ROLE_ID,
    /** An AppRole secret ID. See {@link ItemPart#secretIdFolder}. */
    SECRET_ID,
    /**
     * A secret ID's accessor. Its {@code secret_id_hmac} is the last segment of the secret ID's
     * storage key.
     */
    SECRET_ID_ACCESSOR,
    /** Many entities, groups or aliases in one record. */
    IDENTITIES,
    /** One or all entries of a mount table. Each is an item, with a {@link #TUNING}. */
    MOUNTS,
    TUNING,
    AUDIT_DEVICES,
    NAMESPACE,
    /** A salt or key that a mount creates for itself, once. */
    ENGINE_KEY,
    /** A record that changes with the unseal keys or the seal. */
    SEAL,
    /** Any other record in {@code core/}. */
    CORE,
    /** A record in a namespace that the cluster's keyring can't decrypt. */
    LOCKED,
    /**
     * A routine record, such as a token, lease or counter, that changes during normal operation.
     */
    NOISE,
    /**
     * The table doesn't know the record. Its path is the mount's path and its name in the storage.
     */
    UNKNOWN;

    /**
     * Returns whether an item of this form exists even without a record, and then has its defaults.
     */
    public boolean hasDefaults() {
      return this == SETTINGS || this == KV_SETTINGS || this == AUTOPILOT;
    }

    /**
     * Returns whether the storage key contains the item's ID, so that a recreated item gets another
     * record.
     */
    public boolean isStoredById() {
      return this == NAMED_JSON
          || this == MFA_METHOD
          || this == MFA_ENFORCEMENT
          || this == IDENTITIES;
    }

    /** Returns whether the item's fields are those of its record, which is JSON. */
    public boolean isJson() {
      return this == JSON
          || this == NAMED_JSON
          || this == SETTINGS
          || this == OIDC_KEY
          || this == APP_ROLE;
    }

    /**
     * Returns whether such a record is one user-visible item of its mount, such as a secret or a
     * role.
     */
    public boolean isEntry() {
      return switch (this) {
        case JSON,
            NAMED_JSON,
            OPAQUE,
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

  private RecordType(Form form, String names, String path) {
    this.form = form;
    this.names = Pattern.compile(names, Pattern.DOTALL);
    this.path = path;
  }

  static RecordType row(Form form, String names, String path) {
    return new RecordType(form, names, path);
  }

  static RecordType json(String names, String path) {
    return row(Form.JSON, names, path);
  }

  static RecordType settings(String names, String path) {
    return row(Form.SETTINGS, names, path);
  }

  static RecordType noise(String names, String kind) {
    return row(Form.NOISE, names, kind);
  }

  /**
   * Returns a row for a password that the server rotates, and stores in a separate record from its
   * role.
   */
  static RecordType rotatedPassword(String names) {
    RecordType row = noise(names, "rotated passwords");
    row.isRotatedPassword = true;
    return row;
  }

  /** Returns a row for a user or role whose logins get tokens. */
  static RecordType login(String names, String path) {
    return login(Form.JSON, names, path);
  }

  static RecordType login(Form form, String names, String path) {
    return row(form, names, path)
        .shows("token_policies policies Policies token_bound_cidrs token_num_uses")
        .shows("token_no_default_policy")
        .showsDurations("token_ttl token_max_ttl token_explicit_max_ttl token_period");
  }

  RecordType shows(String shown) {
    fields.shows(shown);
    return this;
  }

  RecordType withDocument(String field) {
    fields.withDocument(field);
    return this;
  }

  RecordType showsDurations(String shown) {
    fields.showsDurations(shown);
    return this;
  }

  RecordType withCredentials(String credentials) {
    fields.withCredentials(credentials);
    return this;
  }

  /** Names a password or key, and the name, address or certificate that belongs to it. */
  RecordType withAccount(String password, String others) {
    fields.withAccount(password, others);
    return this;
  }

  RecordType ignores(String ignored) {
    fields.ignores(ignored);
    return this;
  }

  RecordType hasMap(String field) {
    fields.hasMap(field);
    return this;
  }

  RecordType nests(String objects) {
    fields.nests(objects);
    return this;
  }

  RecordType withDefaults(JsonObject defaults) {
    fields.withDefaults(defaults);
    return this;
  }

  /**
   * Marks credentials that the server rotates on its own. A rotation isn't reported as a change.
   */
  RecordType rotates(String credentials) {
    return withCredentials(credentials).ignores(credentials);
  }

  /** Names fields that the server keeps downloading from the address in another field. */
  RecordType downloads(String downloaded, String addressField) {
    fields.downloads(downloaded, addressField);
    return this;
  }

  /** Says that the server deletes the item some time after its expiry. */
  RecordType expires(Expiry rule) {
    expiry = rule;
    return this;
  }

  RecordType isCreatedAgainIf(Recreation rule) {
    recreation = rule;
    return this;
  }

  /**
   * Names an additional record or storage prefix that the item needs to work, with {@code $1} as in
   * the path. The server changes these records on its own, so also give them a {@code noise} row.
   */
  RecordType owns(String records) {
    owned = Optional.of(records);
    return this;
  }

  /** Marks the item as a cryptographic key. A conflicting key is renamed, and never deleted. */
  RecordType holdsKey() {
    holdsKey = true;
    return this;
  }

  /** Marks the item as recovered only by its exact path, never as part of a prefix. */
  RecordType onlyByName() {
    onlyByName = true;
    return this;
  }

  /** Marks the item as one that the server reads by calling an external system. */
  RecordType needsAnotherSystem() {
    needsAnotherSystem = true;
    return this;
  }

  public Form form() {
    return form;
  }

  public String path() {
    return path;
  }

  public Fields fields() {
    return fields;
  }

  public boolean isKey() {
    return holdsKey;
  }

  /**
   * Returns whether a recreated item of this type can always be distinguished from the original.
   */
  public boolean hasId() {
    return form.isStoredById() || (!recreation.equals(Recreation.UNKNOWN) && form != Form.OIDC_KEY);
  }

  /**
   * Returns whether users name the items of this type, as they do roles. A mount has one config.
   */
  public boolean hasManyItems() {
    return names.pattern().contains(".+");
  }

  public boolean isRotatedPassword() {
    return isRotatedPassword;
  }

  public boolean isOnlyByName() {
    return onlyByName;
  }

  public boolean isReadLocally() {
    return !needsAnotherSystem;
  }

  Expiry expiry() {
    return expiry;
  }

  Recreation recreation() {
    return recreation;
  }

  Optional<String> owned() {
    return owned;
  }

  boolean matches(String name) {
    return names.matcher(name).matches();
  }

  /**
   * Expands {@code $1} and similar references in a template with the regex groups of a record's
   * name.
   */
  String fill(String template, String name) {
    Matcher match = names.matcher(name);
    if (!match.matches()) {
      throw new IllegalStateException("The row doesn't match its record");
    }
    StringBuilder filled = new StringBuilder();
    match.appendReplacement(filled, template);
    return filled.toString();
  }
}
