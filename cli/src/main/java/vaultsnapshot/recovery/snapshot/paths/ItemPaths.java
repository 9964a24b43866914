package vaultsnapshot.recovery.snapshot.paths;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
import vaultsnapshot.recovery.snapshot.items.RecordType;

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
    RecordNames names = new RecordNames(snapshot);
    Instant takenAt = snapshot.takenAt();
    snapshot.scan(
        storagePrefixes,
        (key, content) -> {
          RecordName name = names.of(key);
          RecordType.Form form = name.type().form();
          if (form.isStoredById() || form == RecordType.Form.KV_METADATA) {
            RecordReader.read(name, content.read(), takenAt)
                .forEach(part -> visitor.accept(part.path(), part.id()));
          } else if (form.isEntry()) {
            visitor.accept(name.path(), name.path());
          }
        });
  }
}
