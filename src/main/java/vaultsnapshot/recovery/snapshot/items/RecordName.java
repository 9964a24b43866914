package vaultsnapshot.recovery.snapshot.items;

import vaultsnapshot.recovery.snapshot.Namespace;

/**
 * What a record's key shows, without decrypting the record.
 *
 * @param namespace the namespace's path, with a slash at its end; empty for the root namespace
 * @param mountPath the mount's path with its namespace. Outside mounts, it ends with {@code
 *     sys/raw/}
 * @param folder the mount's folder in the storage, which contains its UUID
 * @param name the rest of the key
 */
public record RecordName(
    RecordType type, String namespace, String mountPath, String folder, String name) {

  public String key() {
    return storageFolder() + name;
  }

  /**
   * Returns the part of the record's key before its name. Workflows are stored outside their
   * mount's prefix.
   */
  public String storageFolder() {
    return name.startsWith(Namespace.WORKFLOWS) && folder.endsWith("sys/")
        ? folder.substring(0, folder.length() - "sys/".length())
        : folder;
  }

  /** Returns the path that the table gives it. Some types have the rest in their content. */
  public String path() {
    return (type.path().startsWith("/") ? namespace : mountPath) + itemName();
  }

  /** Returns the item's path below its mount, or below its namespace if the row says so. */
  public String itemName() {
    return type.fill(type.path().startsWith("/") ? type.path().substring(1) : type.path(), name);
  }

  /** Returns the same record with its name in the storage as its path. */
  public RecordName asUnknown() {
    return new RecordName(ItemTable.UNKNOWN, namespace, mountPath, folder, name);
  }

  /** Returns what {@link ItemPart#secretIdFolder} returns for the role of this secret ID. */
  public String secretIdFolder() {
    return folder + name.substring(0, name.lastIndexOf('/') + 1);
  }

  public boolean isToken() {
    return folder.endsWith("sys/") && name.startsWith("token/id/");
  }

  public boolean isQuota() {
    return folder.endsWith("sys/") && name.startsWith(Quotas.FOLDER);
  }

  public boolean isTransitKey() {
    return type.isKey() && name.startsWith("policy/");
  }

  /** Returns whether the record has all versions of a transit key. */
  public boolean isTransitArchive() {
    return type.form() == RecordType.Form.COMPANION && name.startsWith("archive/");
  }

  /** Returns whether the record belongs to an auth method. */
  public boolean isOfAuthMethod() {
    return folder.matches("(namespaces/[^/]+/)?auth/.+");
  }

  /** Returns whether the record lists the certificates that an auth method refuses. */
  public boolean isRevocationList() {
    return isOfAuthMethod() && name.startsWith("crls/");
  }
}
