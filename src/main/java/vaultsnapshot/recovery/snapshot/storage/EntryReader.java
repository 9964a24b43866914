package vaultsnapshot.recovery.snapshot.storage;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.archive.ArchiveContent;
import vaultsnapshot.core.archive.ArchiveReader;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.snapshot.storage.Protos.StorageEntryField;

/** Reads the entries of an archive, one at a time. */
public final class EntryReader implements Closeable {
  private final InputStream in;
  private final ArchiveContent archive;
  private byte[] bytes = {};

  /**
   * Whether the last search read past its prefix, so that the next search must start with the
   * current entry.
   */
  private boolean isAhead;

  private ProtobufMessage entry = ProtobufMessage.parse(bytes);
  private byte[] key = {};

  /** The key as a String, decoded lazily because most entries are skipped. */
  private @Nullable String keyText;

  /** Creates a reader. Closing it closes {@code in}. */
  public EntryReader(InputStream in) throws IOException {
    this.in = in;
    this.archive = in instanceof ArchiveContent unpacked ? unpacked : new ArchiveReader(in);
  }

  /** Returns the archive, for reading its metadata and checksums. */
  public ArchiveContent archive() {
    return archive;
  }

  /**
   * Moves to the next entry whose key begins with {@code prefix}. Returns false if there is none.
   * Entries are sorted by the bytes of their keys, so it doesn't need to read the rest of the
   * archive.
   */
  public boolean next(String prefix) throws IOException {
    byte[] wanted = prefix.getBytes(StandardCharsets.UTF_8);
    while (isAhead || read()) {
      int length = Math.min(key.length, wanted.length);
      int order = Arrays.compareUnsigned(key, 0, length, wanted, 0, wanted.length);
      isAhead = order > 0;
      if (order >= 0) {
        return order == 0;
      }
      archive.skipTowards(wanted);
    }
    return false;
  }

  /** Sorts keys or prefixes as an archive does, so that one reader can find all of them. */
  public static List<String> inStoredOrder(Collection<String> keys) {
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
  public void skipMostOf(String folder) {
    byte[] end = folder.getBytes(StandardCharsets.UTF_8);
    end[end.length - 1]++;
    archive.skipTowards(end);
  }

  private boolean read() throws IOException {
    Optional<byte[]> next = archive.readEntry();
    if (next.isPresent()) {
      bytes = next.get();
      try {
        entry = ProtobufMessage.parse(bytes);
      } catch (BufferUnderflowException otherFormat) {
        throw new DamagedArchiveException(
            "its Vault data (state.bin) contains an entry that can't be parsed");
      }
      key = entry.bytes(StorageEntryField.KEY);
      keyText = null;
    }
    return next.isPresent();
  }

  /** Moves to the entry with this key. Entries are sorted, so earlier ones can't be found. */
  public boolean find(String key) throws IOException {
    return next(key) && key().equals(key);
  }

  /** Returns the entry as it is stored. */
  public byte[] entry() {
    return bytes;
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

  @Override
  public void close() throws IOException {
    archive.close();
    in.close();
  }
}
