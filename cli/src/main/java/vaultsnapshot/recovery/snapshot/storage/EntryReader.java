package vaultsnapshot.recovery.snapshot.storage;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.archive.ArchiveCursor;
import vaultsnapshot.core.archive.ArchiveReader;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.snapshot.storage.Protos.StorageEntryField;

/** A forward-only cursor over a snapshot's storage entries, in key order. It doesn't decrypt. */
public final class EntryReader implements Closeable {
  private final ArchiveCursor cursor;
  private byte[] entryBytes = {};

  /** Whether the cursor stopped beyond a prefix, at an entry that the next call must examine. */
  private boolean hasPendingEntry;

  private ProtobufMessage entry = ProtobufMessage.parse(entryBytes);
  private byte[] key = {};

  /** The current storage key, decoded lazily because most entries are skipped. */
  private @Nullable String keyText;

  /** Doesn't verify the archive. Closing the reader closes {@code in}. */
  public EntryReader(InputStream in) throws IOException {
    this(ArchiveReader.openOwning(in));
  }

  /** Closing the reader closes {@code cursor}. */
  public EntryReader(ArchiveCursor cursor) {
    this.cursor = cursor;
  }

  public ArchiveCursor cursor() {
    return cursor;
  }

  /**
   * Moves to the next entry with this prefix, and returns false if there is none. Entries are
   * sorted by the bytes of their keys, so the search stops at the first key beyond the prefix.
   */
  public boolean nextWithPrefix(String prefix) throws IOException {
    byte[] prefixBytes = prefix.getBytes(StandardCharsets.UTF_8);
    while (hasPendingEntry || readNextEntry()) {
      int length = Math.min(key.length, prefixBytes.length);
      int comparison = Arrays.compareUnsigned(key, 0, length, prefixBytes, 0, prefixBytes.length);
      hasPendingEntry = comparison > 0;
      if (comparison >= 0) {
        return comparison == 0;
      }
      cursor.skipTowards(prefixBytes);
    }
    return false;
  }

  /** Sorts keys or prefixes as in an archive, so that one forward-only reader finds them all. */
  public static List<String> inArchiveOrder(Collection<String> keys) {
    return keys.stream()
        .map(key -> key.getBytes(StandardCharsets.UTF_8))
        .sorted(Arrays::compareUnsigned)
        .map(key -> new String(key, StandardCharsets.UTF_8))
        .toList();
  }

  /**
   * Skips ahead over the entries under a storage prefix, which must end with a slash. This is only
   * an optimization: some of them may still be returned.
   */
  public void trySkipPrefix(String prefix) {
    byte[] keyAfterPrefix = prefix.getBytes(StandardCharsets.UTF_8);
    keyAfterPrefix[keyAfterPrefix.length - 1]++;
    cursor.skipTowards(keyAfterPrefix);
  }

  private boolean readNextEntry() throws IOException {
    Optional<byte[]> nextEntry = cursor.readEntry();
    if (nextEntry.isPresent()) {
      entryBytes = nextEntry.get();
      try {
        entry = ProtobufMessage.parse(entryBytes);
      } catch (BufferUnderflowException otherFormat) {
        throw new DamagedArchiveException(
            "its Vault data (state.bin) contains an entry that can't be parsed");
      }
      key = entry.bytes(StorageEntryField.KEY);
      keyText = null;
    }
    return nextEntry.isPresent();
  }

  /** False if the key is missing or passed. A miss can consume a longer key with this prefix. */
  public boolean seekTo(String key) throws IOException {
    return nextWithPrefix(key) && key().equals(key);
  }

  /** Returns the current entry as a serialized protobuf message, with its key and its value. */
  public byte[] serializedEntry() {
    return entryBytes;
  }

  public String key() {
    if (keyText == null) {
      keyText = new String(key, StandardCharsets.UTF_8);
    }
    return keyText;
  }

  public byte[] value() {
    return entry.bytes(StorageEntryField.VALUE);
  }

  /** Returns the storage key without copying it, so the caller must not change it. */
  public byte[] keyBytes() {
    return key;
  }

  /** Returns the value as a range of {@link #serializedEntry}, without copying it. */
  ByteBuffer valueView() {
    return entry.view(StorageEntryField.VALUE);
  }

  @Override
  public void close() throws IOException {
    cursor.close();
  }
}
