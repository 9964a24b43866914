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
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/** One of the two compared snapshots, and the record that the comparison has reached in it. */
final class SnapshotCursor implements Closeable {
  final OpenSnapshot snapshot;
  final StorageKeyParser keyParser;
  final EntryReader reader;
  final Instant takenAt;
  private boolean hasRecord;

  SnapshotCursor(OpenSnapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    this.keyParser = new StorageKeyParser(snapshot);
    this.reader = new EntryReader(snapshot.archive().open());
    this.takenAt = reader.archive().time();
  }

  void advance() throws IOException {
    hasRecord = reader.next(/* prefix= */ "");
  }

  boolean hasRecord() {
    return hasRecord;
  }

  /** Compares the current storage keys in snapshot order. A cursor at its end sorts last. */
  int compareKey(SnapshotCursor other) {
    return hasRecord && other.hasRecord
        ? Arrays.compareUnsigned(reader.key().getBytes(UTF_8), other.reader.key().getBytes(UTF_8))
        : Boolean.compare(other.hasRecord, hasRecord);
  }

  ParsedStorageKey parsedKey() {
    return keyParser.parse(reader.key());
  }

  /** Returns the path that the other snapshot's item has here, where its mount may have moved. */
  Optional<String> correspondingPath(ParsedStorageKey parsedKey, String path) {
    return keyParser.hasUserMount(parsedKey.mountStoragePrefix())
            && path.startsWith(parsedKey.mountPath())
        ? Optional.of(
            keyParser.parse(parsedKey.storageKey()).mountPath()
                + path.substring(parsedKey.mountPath().length()))
        : Optional.empty();
  }

  byte[] readContent() throws IOException {
    byte[] value = reader.value();
    return Keyring.isEncrypted(value) ? snapshot.keyring().decrypt(reader.key(), value) : value;
  }

  List<ItemPart> readParts(ParsedStorageKey parsedKey) throws IOException {
    return RecordReader.read(parsedKey, readContent(), takenAt);
  }

  /** Rereads the items under the given storage prefixes. */
  void scanItemParts(Collection<String> prefixes, Consumer<ItemPart> receiver) throws IOException {
    snapshot.scan(
        prefixes,
        (key, content) ->
            RecordReader.read(keyParser.parse(key), content.read(), takenAt).forEach(receiver));
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
