package vaultsnapshot.recovery.snapshot.items;

import vaultsnapshot.recovery.snapshot.Namespace;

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
    return storageFolder() + name;
  }

  /** Returns what its key has before its name. Workflows lie outside their engine's folder. */
  public String storageFolder() {
    return name.startsWith(Namespace.WORKFLOWS) && folder.endsWith("sys/")
        ? folder.substring(0, folder.length() - "sys/".length())
        : folder;
  }

  /** Returns the path that the table gives it. Some types have the rest in their content. */
  public String path() {
    return (type.path().startsWith("/") ? namespace : enginePath) + itemName();
  }

  /** Returns its path below its engine, or below its namespace if the row says so. */
  public String itemName() {
    return type.fill(type.path().startsWith("/") ? type.path().substring(1) : type.path(), name);
  }

  /** Returns the same record with its name in the storage as its path. */
  public RecordName asUnknown() {
    return new RecordName(ItemTable.UNKNOWN, namespace, enginePath, folder, name);
  }

  /** Returns what {@link ItemPart#secretIdFolder} returns for the role of this secret ID. */
  public String secretIdFolder() {
    return folder + name.substring(0, name.lastIndexOf('/') + 1);
  }

  /** Returns whether it is the record of a token. */
  public boolean isToken() {
    return folder.endsWith("sys/") && name.startsWith("token/id/");
  }

  public boolean isQuota() {
    return folder.endsWith("sys/") && name.startsWith(Quotas.FOLDER);
  }

  public boolean isTransitKey() {
    return type.isKey() && name.startsWith("policy/");
  }

  /** Returns whether it has all versions of a transit key. */
  public boolean isTransitArchive() {
    return type.form() == RecordType.Form.COMPANION && name.startsWith("archive/");
  }

  /** Returns whether it belongs to a login method. */
  public boolean isOfLoginMethod() {
    return folder.matches("(namespaces/[^/]+/)?auth/.+");
  }

  /** Returns whether it lists the certificates that a login method refuses. */
  public boolean isRevocationList() {
    return isOfLoginMethod() && name.startsWith("crls/");
  }
}
