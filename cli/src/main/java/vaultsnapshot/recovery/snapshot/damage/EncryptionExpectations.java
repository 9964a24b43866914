package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.snapshot.MountTables;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.origin.TestedVersions;

/** Decides which records of a snapshot should be decryptable with the cluster's keyring. */
final class EncryptionExpectations {
  private static final String NAMESPACES_PREFIX = "namespaces/";
  private static final Pattern CORE_TABLE_KEY =
      Pattern.compile("core/((local-)?(mounts|auth|audit)|namespaces)(/.*)?");

  private final UnsealedSnapshot snapshot;
  private final Set<String> namespacePrefixes = new HashSet<>();
  private final Set<String> mountPrefixes = new HashSet<>();

  enum Expectation {
    ENCRYPTED,
    /**
     * The record must decrypt only if it begins with the header of keyring encryption. Servers
     * store some records of {@code core/} in plain text, or encrypted by the seal.
     */
    ENCRYPTED_IF_HEADER,
    /** The record isn't checked: its namespace has its own keys, or is being deleted or damaged. */
    SKIPPED_NAMESPACE,
    /** A failure to decrypt isn't damage, as in a large write's chunks or a disabled mount. */
    ANY_FORM
  }

  EncryptionExpectations(UnsealedSnapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    addNamespace("");
  }

  /** Skips damaged mount tables, so that the rest is still checked. */
  private void addNamespace(String prefix) throws IOException {
    namespacePrefixes.add(prefix);
    for (String table : MountTables.TABLE_KEYS) {
      if (snapshot.coreKeysUnder(prefix + table).stream().allMatch(this::canDecrypt)) {
        for (List<Mount> mounts :
            new MountTables(snapshot, prefix).mountsByStorageKey(table).values()) {
          mounts.forEach(mount -> mountPrefixes.add(prefix + mount.storagePrefix()));
        }
      }
    }
    for (String key : snapshot.coreKeysUnder(prefix + NamespaceReader.CHILD_TABLE_PREFIX)) {
      String childPrefix = NAMESPACES_PREFIX + key.substring(key.lastIndexOf('/') + 1) + "/";
      if (canDecrypt(key)
          && !NamespaceReader.isBeingDeleted(snapshot, key)
          && !NamespaceReader.hasSeparateKeyring(snapshot, childPrefix)) {
        addNamespace(childPrefix);
      }
    }
  }

  private boolean canDecrypt(String key) {
    byte[] value = Objects.requireNonNull(snapshot.rawCoreEntries().get(key));
    return snapshot.keyring().canDecrypt(key, value);
  }

  /** Returns whether every record that must decrypt here must also decrypt in the other one. */
  boolean areNoStricterThan(EncryptionExpectations other) throws IOException {
    return other.namespacePrefixes.containsAll(namespacePrefixes)
        && other.mountPrefixes.containsAll(mountPrefixes)
        && hasKnownFormat() == other.hasKnownFormat();
  }

  Expectation expectationFor(String key) {
    int endOfNamespace =
        key.startsWith(NAMESPACES_PREFIX) ? key.indexOf('/', NAMESPACES_PREFIX.length()) + 1 : 0;
    if (endOfNamespace > 0 && !namespacePrefixes.contains(key.substring(0, endOfNamespace))) {
      return Expectation.SKIPPED_NAMESPACE;
    }
    String relativeKey = key.substring(endOfNamespace);
    if (relativeKey.startsWith("core/")) {
      return CORE_TABLE_KEY.matcher(relativeKey).matches()
          ? Expectation.ENCRYPTED
          : Expectation.ENCRYPTED_IF_HEADER;
    }
    if (relativeKey.startsWith("sys/")
        || relativeKey.startsWith(NamespaceReader.WORKFLOWS_PREFIX)) {
      return relativeKey.equals("sys/uiconfig_plaintext")
          ? Expectation.ANY_FORM
          : Expectation.ENCRYPTED;
    }
    // A mount's prefix has two segments, such as logical/UUID/.
    int endOfMount = key.indexOf('/', key.indexOf('/', endOfNamespace) + 1) + 1;
    return mountPrefixes.contains(key.substring(0, endOfMount))
        ? Expectation.ENCRYPTED
        : Expectation.ANY_FORM;
  }

  /** Enterprise seal-wraps additional records, and an untested version may use another format. */
  boolean hasKnownFormat() throws IOException {
    try {
      ServerVersion version = ServerVersion.lastInstalled(snapshot);
      return !version.isEnterprise()
          && version.number().isPresent()
          && !TestedVersions.isNewerThanTested(version);
    } catch (DamagedArchiveException unknownVersion) {
      return false;
    }
  }
}
