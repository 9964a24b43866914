package vaultsnapshot.recovery.snapshot.items;

import java.io.IOException;
import java.util.Collection;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/** Visits each record under some storage prefixes, with its storage key parsed. */
public final class ItemScan {
  /** A record is decrypted only if the visitor reads its content. */
  @FunctionalInterface
  public interface Visitor {
    void accept(ParsedStorageKey key, LazyContent<byte[]> content) throws IOException;
  }

  private ItemScan() {}

  public static void visit(UnsealedSnapshot snapshot, Collection<String> prefixes, Visitor visitor)
      throws IOException {
    if (!prefixes.isEmpty()) {
      StorageKeyParser keyParser = new StorageKeyParser(snapshot);
      snapshot.scan(prefixes, (key, content) -> visitor.accept(keyParser.parse(key), content));
    }
  }
}
