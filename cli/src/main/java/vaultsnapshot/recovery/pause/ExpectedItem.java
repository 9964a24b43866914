package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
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
public record ExpectedItem(String reportedPath, String apiPath, boolean wasMissing) {

  /** Returns the items that an API read can verify, with only samples of each whole mount. */
  static List<ExpectedItem> allOf(
      PauseContent content, OpenSnapshot older, SnapshotMounts currentMounts) throws IOException {
    List<ExpectedItem> expectedItems = new ArrayList<>();
    StorageKeyParser keyParser = new StorageKeyParser(currentMounts.snapshot());
    for (PauseItem item : content.items()) {
      for (RecordChange record : item.recordChanges()) {
        ParsedStorageKey parsedKey = keyParser.parse(record.key());
        // Settings never count as missing, because the API can return their defaults without a
        // storage record. It never does that for named items, such as roles.
        boolean wasMissing = record.before().isEmpty() && parsedKey.type().hasUserNamedItems();
        record
            .after()
            .flatMap(recordBytes -> apiPath(parsedKey, recordBytes))
            .ifPresent(path -> expectedItems.add(new ExpectedItem(item.path(), path, wasMissing)));
      }
      for (IdentityChange change : item.identityChanges()) {
        change
            .after()
            .map(identity -> item.mount().pathText() + identity.idPath())
            .map(path -> new ExpectedItem(item.path(), path, change.before().isEmpty()))
            .ifPresent(expectedItems::add);
      }
    }
    SnapshotMounts oldMounts = new SnapshotMounts(older);
    for (NamespacedMount mount : content.mounts()) {
      for (String path : sampleApiPaths(oldMounts, mount, content.omittedStorageKeys())) {
        expectedItems.add(new ExpectedItem(mount.pathText(), path, /* wasMissing= */ false));
      }
    }
    return expectedItems;
  }

  /**
   * Returns the API path of one item of each record type in a mount. A mount can have millions of
   * items, but those of one type share a storage layout, so one sample is enough.
   */
  private static List<String> sampleApiPaths(
      SnapshotMounts older, NamespacedMount mount, Set<String> omittedStorageKeys)
      throws IOException {
    String prefix = older.storagePrefixOf(mount);
    String mountKind = ItemTable.kindOf(mount.entry());
    Set<RecordType> seenTypes = new HashSet<>();
    List<String> paths = new ArrayList<>();
    older
        .snapshot()
        .scan(
            List.of(prefix),
            (key, content) -> {
              String relativeKey = key.substring(prefix.length());
              RecordType recordType = ItemTable.findRow(mountKind, relativeKey);
              if (!omittedStorageKeys.contains(key)
                  && seenTypes.add(recordType)
                  && isVerifiableByApi(recordType)) {
                ParsedStorageKey parsedKey =
                    new ParsedStorageKey(
                        recordType, mount.namespacePrefix(), mount.pathText(), prefix, relativeKey);
                apiPath(parsedKey, content.read()).ifPresent(paths::add);
              }
            });
    return paths;
  }

  private static Optional<String> apiPath(ParsedStorageKey parsedKey, byte[] recordBytes) {
    if (!isVerifiableByApi(parsedKey.type())) {
      return Optional.empty();
    }
    ItemPart item = RecordReader.read(parsedKey, recordBytes, Instant.EPOCH).getFirst();
    String path =
        parsedKey.type().form() == RecordType.RecordFormat.KV_METADATA
            ? parsedKey.mountPath()
                + "metadata/"
                + item.path().substring(parsedKey.mountPath().length())
            : item.path();
    // Check the type again: if the record's content doesn't match the format that ItemTable
    // expects, it is parsed as an unknown type.
    return isVerifiableByApi(item.type()) ? Optional.of(path) : Optional.empty();
  }

  /**
   * Returns whether an API read can verify this type of record. It can't for settings, which always
   * return a value, or for a revoked certificate, which is read from another record. Reading an
   * unknown record's path could issue credentials, and a read that calls an external system can
   * fail for unrelated reasons.
   */
  private static boolean isVerifiableByApi(RecordType recordType) {
    return recordType.form().isUserItem()
        && recordType.form() != RecordType.RecordFormat.UNKNOWN
        && !recordType.isRecoveredOnlyByExactPath()
        && recordType.isReadableWithoutExternalCall();
  }
}
