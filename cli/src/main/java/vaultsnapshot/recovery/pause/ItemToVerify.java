package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * An item that Vault's API must return after a pause has recovered it.
 *
 * @param reportedPath the path under which a problem is reported: that of the {@link PauseItem}, or
 *     of the mount if it is recovered as a whole
 * @param apiPath the path to read, including its namespace. Reading it changes nothing, and issues
 *     no credentials
 * @param wasMissing whether the running cluster had no storage record for the item before the pause
 */
public record ItemToVerify(String reportedPath, String apiPath, boolean wasMissing) {

  /** Returns the items that an API read can verify, with only samples of each whole mount. */
  static List<ItemToVerify> allOf(
      PauseContent content, UnsealedSnapshot oldSnapshot, SnapshotMounts currentMounts)
      throws IOException {
    List<ItemToVerify> items = new ArrayList<>();
    StorageKeyParser keyParser = new StorageKeyParser(currentMounts.snapshot());
    for (PauseItem item : content.items()) {
      for (RecordChange record : item.recordChanges()) {
        ParsedStorageKey parsedKey = keyParser.parse(record.key());
        // Only named items, such as roles, count as missing. For a mount's single configuration,
        // the API can return defaults without a storage record.
        boolean wasMissing = record.before().isEmpty() && parsedKey.type().hasUserNamedItems();
        record
            .after()
            .flatMap(bytes -> apiPath(parsedKey, bytes))
            .ifPresent(path -> items.add(new ItemToVerify(item.path(), path, wasMissing)));
      }
      for (IdentityChange change : item.identityChanges()) {
        change
            .after()
            .map(identity -> item.mount().fullPathText() + identity.idPath())
            .map(path -> new ItemToVerify(item.path(), path, change.before().isEmpty()))
            .ifPresent(items::add);
      }
    }
    SnapshotMounts oldMounts = new SnapshotMounts(oldSnapshot);
    for (NamespacedMount mount : content.mounts()) {
      for (String path : sampleApiPaths(oldMounts, mount, content.omittedStorageKeys())) {
        items.add(new ItemToVerify(mount.fullPathText(), path, /* wasMissing= */ false));
      }
    }
    return items;
  }

  /**
   * Returns the API path of one item of each record type in a mount. A mount can have millions of
   * items, but those of one type share a storage layout, so one sample is enough.
   */
  private static List<String> sampleApiPaths(
      SnapshotMounts oldMounts, NamespacedMount mount, Set<String> omittedKeys) throws IOException {
    String prefix = oldMounts.storagePrefixOf(mount);
    String mountKind = ItemTable.mountKindOf(mount.tableEntry());
    Set<RecordType> seenTypes = new HashSet<>();
    List<String> paths = new ArrayList<>();
    oldMounts
        .snapshot()
        .scan(
            List.of(prefix),
            (key, content) -> {
              String relativeKey = key.substring(prefix.length());
              RecordType type = ItemTable.recordTypeOf(mountKind, relativeKey);
              if (!omittedKeys.contains(key) && seenTypes.add(type) && isVerifiableByApi(type)) {
                ParsedStorageKey parsedKey =
                    new ParsedStorageKey(
                        type, mount.namespacePrefix(), mount.fullPathText(), prefix, relativeKey);
                apiPath(parsedKey, content.read()).ifPresent(paths::add);
              }
            });
    return paths;
  }

  private static Optional<String> apiPath(ParsedStorageKey parsedKey, byte[] bytes) {
    if (!isVerifiableByApi(parsedKey.type())) {
      return Optional.empty();
    }
    // These types have one item per record, and its path doesn't depend on the snapshot's time.
    ItemRecord item = RecordParser.parse(parsedKey, bytes, Instant.EPOCH).getFirst();
    String path =
        parsedKey.type().format() == RecordType.RecordFormat.KV_METADATA
            ? parsedKey.mountPath()
                + "metadata/"
                + item.path().substring(parsedKey.mountPath().length())
            : item.path();
    // Check the type again: if the record's content doesn't match the format that ItemTable
    // expects, it is parsed as an unknown type.
    return isVerifiableByApi(item.type()) ? Optional.of(path) : Optional.empty();
  }

  private static boolean isVerifiableByApi(RecordType type) {
    return type.format().isUserManaged() // Excludes settings, which always return a value.
        && type.format() != RecordType.RecordFormat.UNKNOWN // A read could issue credentials.
        && !type.isRevocation() // A revoked certificate is read from another record.
        && type.isReadableWithoutExternalCall(); // Such a call can fail for unrelated reasons.
  }
}
