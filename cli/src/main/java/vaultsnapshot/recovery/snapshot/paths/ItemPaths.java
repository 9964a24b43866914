package vaultsnapshot.recovery.snapshot.paths;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType;

/** Lists the paths of a snapshot's items, and decrypts only the records that contain a name. */
public final class ItemPaths {
  /** Receives the path and the ID of each item. */
  @FunctionalInterface
  public interface Visitor {
    void accept(String path, String id);
  }

  private ItemPaths() {}

  public static void scan(UnsealedSnapshot snapshot, List<String> storagePrefixes, Visitor visitor)
      throws IOException {
    Instant takenAt = snapshot.takenAt();
    ItemScan.visit(
        snapshot,
        storagePrefixes,
        (parsedKey, content) -> {
          RecordType.RecordFormat format = parsedKey.type().format();
          if (format.isStoredById() || format == RecordType.RecordFormat.KV_METADATA) {
            RecordParser.parse(parsedKey, content.read(), takenAt)
                .forEach(record -> visitor.accept(record.path(), record.id()));
          } else if (format.isUserManaged()) {
            visitor.accept(parsedKey.path(), parsedKey.path());
          }
        });
  }
}
