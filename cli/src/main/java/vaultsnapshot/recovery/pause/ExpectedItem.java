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

  /**
   * Returns the items of a pause that an API read can verify. For a mount that is recovered as a
   * whole, it returns one sample item of each record type.
   */
  static List<ExpectedItem> allOf(PauseContent content, OpenSnapshot older, SnapshotMounts current)
      throws IOException {
    List<ExpectedItem> expected = new ArrayList<>();
    StorageKeyParser keyParser = new StorageKeyParser(current.snapshot());
    for (PauseItem item : content.items()) {
      for (RecordChange record : item.records()) {
        ParsedStorageKey parsedKey = keyParser.parse(record.key());
        // Settings never count as missing, because the API can return their defaults without a
        // storage record. It never does that for named items, such as roles.
        boolean wasMissing = record.before().isEmpty() && parsedKey.type().hasManyItems();
        record
            .after()
            .flatMap(stored -> apiPath(parsedKey, stored))
            .ifPresent(path -> expected.add(new ExpectedItem(item.path(), path, wasMissing)));
      }
      for (IdentityChange change : item.identities()) {
        change
            .after()
            .map(identity -> item.mount().pathText() + identity.idPath())
            .map(path -> new ExpectedItem(item.path(), path, change.before().isEmpty()))
            .ifPresent(expected::add);
      }
    }
    SnapshotMounts oldMounts = new SnapshotMounts(older);
    for (NamespacedMount mount : content.mounts()) {
      for (String path : oneOfEachKind(oldMounts, mount, content.omittedStorageKeys())) {
        expected.add(new ExpectedItem(mount.pathText(), path, false));
      }
    }
    return expected;
  }

  /**
   * Returns the API path of one item of each record type in a mount. A mount can have millions of
   * items, but those of one type share a storage layout, so one sample is enough.
   */
  private static List<String> oneOfEachKind(
      SnapshotMounts older, NamespacedMount mount, Set<String> leftOut) throws IOException {
    String prefix = older.storagePrefixOf(mount);
    String kind = ItemTable.kindOf(mount.entry());
    Set<RecordType> seen = new HashSet<>();
    List<String> paths = new ArrayList<>();
    older
        .snapshot()
        .scan(
            List.of(prefix),
            (key, content) -> {
              String rest = key.substring(prefix.length());
              RecordType row = ItemTable.find(kind, rest);
              if (!leftOut.contains(key) && seen.add(row) && hasApi(row)) {
                ParsedStorageKey parsedKey =
                    new ParsedStorageKey(
                        row, mount.namespacePrefix(), mount.pathText(), prefix, rest);
                apiPath(parsedKey, content.read()).ifPresent(paths::add);
              }
            });
    return paths;
  }

  private static Optional<String> apiPath(ParsedStorageKey parsedKey, byte[] stored) {
    if (!hasApi(parsedKey.type())) {
      return Optional.empty();
    }
    ItemPart item = RecordReader.read(parsedKey, stored, Instant.EPOCH).getFirst();
    String path =
        parsedKey.type().form() == RecordType.Form.KV_METADATA
            ? parsedKey.mountPath()
                + "metadata/"
                + item.path().substring(parsedKey.mountPath().length())
            : item.path();
    // Check the type again: if the record's content doesn't match the format that ItemTable
    // expects, it is parsed as an unknown type.
    return hasApi(item.type()) ? Optional.of(path) : Optional.empty();
  }

  /**
   * Returns whether an API read can verify this type of record. It can't for settings, which always
   * return a value, or for a revoked certificate, which is read from another record. Reading an
   * unknown record's path could issue credentials, and a read that calls an external system can
   * fail for unrelated reasons.
   */
  private static boolean hasApi(RecordType row) {
    return row.form().isUserItem()
        && row.form() != RecordType.Form.UNKNOWN
        && !row.isRecoveredOnlyByExactPath()
        && row.isReadableWithoutExternalCall();
  }
}
