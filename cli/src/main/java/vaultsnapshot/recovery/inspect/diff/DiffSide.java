package vaultsnapshot.recovery.inspect.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/** One of the two compared snapshots, and the record that the comparison has reached in it. */
final class DiffSide implements Closeable {
  final UnsealedSnapshot snapshot;
  final StorageKeyParser keyParser;
  final EntryReader reader;
  final Instant takenAt;
  private boolean hasRecord;

  DiffSide(UnsealedSnapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    this.keyParser = new StorageKeyParser(snapshot);
    this.reader = new EntryReader(snapshot.archive().open());
    this.takenAt = reader.cursor().takenAt();
  }

  void advance() throws IOException {
    hasRecord = reader.nextWithPrefix(/* prefix= */ "");
  }

  boolean hasRecord() {
    return hasRecord;
  }

  /** Compares the current storage keys in snapshot order. A cursor at its end sorts last. */
  int compareKey(DiffSide other) {
    return hasRecord && other.hasRecord
        ? Arrays.compareUnsigned(reader.key().getBytes(UTF_8), other.reader.key().getBytes(UTF_8))
        : Boolean.compare(other.hasRecord, hasRecord);
  }

  ParsedStorageKey parsedKey() {
    return keyParser.parse(reader.key());
  }

  /**
   * Maps a path from the other snapshot to this one. A moved mount keeps its storage keys, so
   * parsing the key here gives its path here. Empty if the mount is built in, or missing here.
   */
  Optional<String> pathAfterMountMove(ParsedStorageKey otherKey, String path) {
    return keyParser.isUserMountPrefix(otherKey.mountStoragePrefix())
            && path.startsWith(otherKey.mountPath())
        ? Optional.of(
            keyParser.parse(otherKey.storageKey()).mountPath()
                + path.substring(otherKey.mountPath().length()))
        : Optional.empty();
  }

  byte[] readPlaintext() throws IOException {
    byte[] value = reader.value();
    return Keyring.looksEncrypted(value) ? snapshot.keyring().decrypt(reader.key(), value) : value;
  }

  List<ItemRecord> readItemRecords(ParsedStorageKey parsedKey) throws IOException {
    return RecordParser.parse(parsedKey, readPlaintext(), takenAt);
  }

  /** Rereads the items under the given storage prefixes. */
  void scanItemRecords(Collection<String> prefixes, Consumer<ItemRecord> receiver)
      throws IOException {
    snapshot.scan(
        prefixes,
        (key, content) ->
            RecordParser.parse(keyParser.parse(key), content.read(), takenAt).forEach(receiver));
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
