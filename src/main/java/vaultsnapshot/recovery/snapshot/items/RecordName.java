package vaultsnapshot.recovery.snapshot.items;

import vaultsnapshot.recovery.snapshot.Namespace;

/**
 * A storage key split into namespace, mount and name, with the record's type. It needs no
 * decryption.
 *
 * @param namespace the namespace's path, with a slash at its end; empty for the root namespace
 * @param mountPath the mount's path with its namespace. Outside mounts, it ends with {@code
 *     sys/raw/}
 * @param folder the mount's storage prefix, which contains its UUID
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

  /**
   * Returns the Vault path of the record's item. For some types, the rest of the path is in the
   * record's content.
   */
  public String path() {
    return (type.path().startsWith("/") ? namespace : mountPath) + itemName();
  }

  /** Returns the item's path below its mount, or below its namespace if the row says so. */
  public String itemName() {
    return type.fill(type.path().startsWith("/") ? type.path().substring(1) : type.path(), name);
  }

  /** Returns the same record as an unknown type, whose path is its storage key below the mount. */
  public RecordName asUnknown() {
    return new RecordName(ItemTable.UNKNOWN, namespace, mountPath, folder, name);
  }

  /**
   * Returns this secret ID's storage prefix, which equals {@link ItemPart#secretIdFolder} of its
   * role.
   */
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

  /** Returns whether the record is a CRL of an auth method. */
  public boolean isRevocationList() {
    return isOfAuthMethod() && name.startsWith("crls/");
  }
}
