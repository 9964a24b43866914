package vaultsnapshot.recovery.snapshot.items;

import java.util.regex.Matcher;

/**
 * What a record's key shows, without decrypting the record.
 *
 * @param namespace the namespace's path, with a slash at its end; empty for the root namespace
 * @param enginePath the engine's path with its namespace. Outside engines, it ends with {@code
 *     sys/raw/}
 * @param folder the engine's folder in the storage, which contains its UUID
 * @param name the rest of the key
 */
public record RecordName(
    RecordType type, String namespace, String enginePath, String folder, String name) {

  public String key() {
    return folder + name;
  }

  /** Returns the path that the table gives it. Some types have the rest in their content. */
  public String path() {
    return (type.path().startsWith("/") ? namespace : enginePath) + itemName();
  }

  String itemName() {
    Matcher match = type.names().matcher(name);
    if (!match.matches()) {
      throw new IllegalStateException("The row doesn't match its record");
    }
    StringBuilder path = new StringBuilder();
    match.appendReplacement(path, type.path().replaceFirst("^/", ""));
    return path.toString();
  }

  /** Returns the same record with its name in the storage as its path. */
  public RecordName asUnknown() {
    return new RecordName(ItemTable.UNKNOWN, namespace, enginePath, folder, name);
  }

  /** Returns what {@link ItemPart#secretIdFolder} returns for the role of this secret ID. */
  public String secretIdFolder() {
    return folder + name.substring(0, name.lastIndexOf('/') + 1);
  }
}
