package vaultsnapshot.recovery.snapshot.items;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A row of the {@link ItemTable}. Fields have their stored names. {@code a.b} is the field {@code
 * b} in the object {@code a}.
 *
 * @param names the records' names below their engine's folder
 * @param path the item's path below its engine, with {@code $1} for a group of {@code names}. With
 *     a slash in front, it is below the namespace. For noise, this is the kind of noise
 * @param shown the only fields whose values may be shown
 * @param durations those of {@code shown} whose numbers are nanoseconds
 * @param credentials the fields that clients or other systems must match, and their counters
 * @param ignored the fields that the server changes by itself
 */
public record RecordType(
    Form form,
    Pattern names,
    String path,
    List<String> shown,
    List<String> durations,
    List<String> credentials,
    List<String> ignored) {

  /** How to read a record, and what it is to its item. */
  public enum Form {
    /** An item in JSON. */
    JSON,
    /** JSON whose field {@code name}, if set, replaces the ID in the path. */
    NAMED_JSON,
    /** JSON with settings. Without the record, they have their defaults. */
    SETTINGS,
    /** An item of which nothing may be shown, not even the names of its fields. */
    OPAQUE,
    /** Like {@link #OPAQUE}. It is protobuf, whose first field is its name. */
    NAMED_OPAQUE,
    /** Another record of the item with the same path. It changes together with the main one. */
    COMPANION,
    KV_METADATA,
    KV_SETTINGS,
    /** The data of a version. See {@link ItemPart#versionKeys}. */
    KV_VERSION,
    /** An AppRole, which has secret IDs. */
    APP_ROLE,
    /** Leads from a role ID to the AppRole that it names. */
    ROLE_ID,
    /** See {@link ItemPart#secretIdFolder}. */
    SECRET_ID,
    /** Leads to the secret ID whose last name is its {@code secret_id_hmac}. */
    SECRET_ID_ACCESSOR,
    /** Many entities, groups or aliases in one record. */
    IDENTITIES,
    /** One or all entries of a mount table. Each is an item, with a {@link #TUNING}. */
    MOUNTS,
    TUNING,
    AUDIT_DEVICES,
    NAMESPACE,
    /** A salt or key that an engine creates for itself, once. */
    ENGINE_KEY,
    /** Changes with the unseal keys or the seal. */
    SEAL,
    /** Something else that describes the cluster. */
    CORE,
    /** In a namespace that the cluster's keys don't open. */
    LOCKED,
    /** Comes and goes while the cluster works. */
    NOISE,
    /** The table doesn't know it. Its path is the engine's path and its name in the storage. */
    UNKNOWN;

    /** Returns whether people would count such a record as one entry of its engine. */
    public boolean isEntry() {
      return switch (this) {
        case JSON, NAMED_JSON, OPAQUE, NAMED_OPAQUE, KV_METADATA, APP_ROLE, UNKNOWN -> true;
        default -> false;
      };
    }
  }

  static RecordType row(Form form, String names, String path) {
    Pattern pattern = Pattern.compile(names, Pattern.DOTALL);
    return new RecordType(form, pattern, path, List.of(), List.of(), List.of(), List.of());
  }

  RecordType shows(String fields) {
    return new RecordType(form, names, path, plus(shown, fields), durations, credentials, ignored);
  }

  RecordType showsDurations(String fields) {
    return new RecordType(
        form, names, path, plus(shown, fields), plus(durations, fields), credentials, ignored);
  }

  RecordType withCredentials(String fields) {
    return new RecordType(form, names, path, shown, durations, plus(credentials, fields), ignored);
  }

  RecordType ignores(String fields) {
    return new RecordType(form, names, path, shown, durations, credentials, plus(ignored, fields));
  }

  /** Returns whether the table names fields inside this one. In others, users choose the names. */
  boolean looksInto(String field) {
    return Stream.of(shown, credentials, ignored)
        .flatMap(List::stream)
        .anyMatch(name -> name.startsWith(field + "."));
  }

  private static List<String> plus(List<String> fields, String more) {
    return Stream.concat(fields.stream(), Stream.of(more.strip().split("\\s+"))).toList();
  }
}
