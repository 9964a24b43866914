package vaultsnapshot.recovery.snapshot.items;

import vaultsnapshot.recovery.snapshot.NamespaceReader;

/**
 * A storage key split into namespace, mount and name, with the {@code ItemTable} row that matches
 * it. It can be determined without decrypting the record.
 *
 * @param namespace the namespace's path, with a trailing slash; empty for the root namespace
 * @param mountPath the mount's path, including its namespace. For a record outside all mounts, it
 *     is {@code sys/raw/} followed by the namespace's storage prefix
 * @param mountStoragePrefix the mount's storage prefix, or outside all mounts the namespace's
 * @param relativeKey the storage key after {@link #prefixBeforeRelativeKey}
 */
public record ParsedStorageKey(
    RecordType type,
    String namespace,
    String mountPath,
    String mountStoragePrefix,
    String relativeKey) {

  public String storageKey() {
    return prefixBeforeRelativeKey() + relativeKey;
  }

  /**
   * Returns the mount's storage prefix, except for OpenBao's workflows, which belong to {@code
   * sys/} but are stored outside that mount's prefix.
   */
  public String prefixBeforeRelativeKey() {
    return relativeKey.startsWith(NamespaceReader.WORKFLOWS_PREFIX)
            && mountStoragePrefix.endsWith("sys/")
        ? mountStoragePrefix.substring(0, mountStoragePrefix.length() - "sys/".length())
        : mountStoragePrefix;
  }

  /**
   * Returns the Vault path of the record's item, including its namespace. For some records, such as
   * KV v2 metadata, it lacks the item's name, which is in the encrypted content.
   */
  public String path() {
    return (type.pathTemplate().startsWith("/") ? namespace : mountPath) + relativePath();
  }

  /** Returns the item's path below its mount, or its namespace if the template starts with "/". */
  public String relativePath() {
    return type.relativePathOf(relativeKey);
  }

  /**
   * Returns the ID that matches an item across snapshots, even after its mount was moved. {@code
   * nameInContent} completes {@link #path}, and is empty if that is already complete.
   */
  public String itemId(String nameInContent) {
    return mountStoragePrefix + relativePath() + nameInContent;
  }

  public ParsedStorageKey withUnknownType() {
    return new ParsedStorageKey(
        ItemTable.UNKNOWN, namespace, mountPath, mountStoragePrefix, relativeKey);
  }

  /** For an AppRole secret ID, this equals its role's {@link ItemRecord#secretIdPrefix}. */
  public String secretIdPrefix() {
    return mountStoragePrefix + relativeKey.substring(0, relativeKey.lastIndexOf('/') + 1);
  }

  public boolean isToken() {
    return mountStoragePrefix.endsWith("sys/") && relativeKey.startsWith("token/id/");
  }

  public boolean isQuota() {
    return mountStoragePrefix.endsWith("sys/") && relativeKey.startsWith(Quotas.RATE_LIMIT_PREFIX);
  }

  public boolean isTransitKey() {
    return type.holdsKeyMaterial() && relativeKey.startsWith("policy/");
  }

  /** A transit key's {@code archive/NAME} entry holds all of the key's versions. */
  public boolean isTransitArchive() {
    return type.format() == RecordType.RecordFormat.SECONDARY_RECORD
        && relativeKey.startsWith("archive/");
  }

  public boolean belongsToAuthMethod() {
    return mountStoragePrefix.matches("(namespaces/[^/]+/)?auth/.+");
  }

  public boolean isRevocationList() {
    return belongsToAuthMethod() && relativeKey.startsWith("crls/");
  }
}
