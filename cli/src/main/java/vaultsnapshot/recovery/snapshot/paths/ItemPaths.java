package vaultsnapshot.recovery.snapshot.paths;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;

/** Lists the paths of a snapshot's items, and decrypts only the records that contain a name. */
public final class ItemPaths {
  /** Receives the path and the ID of each item. */
  @FunctionalInterface
  public interface Visitor {
    void accept(String path, String id);
  }

  private ItemPaths() {}

  public static void scan(OpenSnapshot snapshot, List<String> storagePrefixes, Visitor visitor)
      throws IOException {
    if (storagePrefixes.isEmpty()) {
      return;
    }
    StorageKeyParser keyParser = new StorageKeyParser(snapshot);
    Instant takenAt = snapshot.takenAt();
    snapshot.scan(
        storagePrefixes,
        (key, content) -> {
          ParsedStorageKey parsedKey = keyParser.parse(key);
          RecordType.RecordFormat form = parsedKey.type().form();
          if (form.isStoredById() || form == RecordType.RecordFormat.KV_METADATA) {
            RecordReader.read(parsedKey, content.read(), takenAt)
                .forEach(part -> visitor.accept(part.path(), part.id()));
          } else if (form.isUserItem()) {
            visitor.accept(parsedKey.path(), parsedKey.path());
          }
        });
  }
}
