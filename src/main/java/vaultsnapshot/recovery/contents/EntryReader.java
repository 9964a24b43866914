package vaultsnapshot.recovery.contents;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import vaultsnapshot.core.archive.ArchiveReader;

/** Reads the entries of an archive, one at a time. */
public final class EntryReader implements Closeable {
  private final InputStream in;
  private final ArchiveReader archive;
  private byte[] bytes = {};

  /** Whether the last search ended at an entry that the next one must examine too. */
  private boolean isAhead;

  private ProtobufMessage entry = ProtobufMessage.parse(bytes);

  /** Closing the reader closes {@code in}. */
  public EntryReader(InputStream in) throws IOException {
    this.in = in;
    this.archive = new ArchiveReader(in);
  }

  /** Returns the archive, to read what stands before and after the entries. */
  public ArchiveReader archive() {
    return archive;
  }

  /**
   * Moves to the next entry whose key begins with {@code prefix}. Returns false if there is none.
   * Entries are sorted by the bytes of their keys, so it needn't read the rest of the archive.
   */
  public boolean next(String prefix) throws IOException {
    byte[] wanted = prefix.getBytes(StandardCharsets.UTF_8);
    while (isAhead || read()) {
      byte[] key = entry.bytes(1);
      int length = Math.min(key.length, wanted.length);
      int order = Arrays.compareUnsigned(key, 0, length, wanted, 0, wanted.length);
      isAhead = order > 0;
      if (order >= 0) {
        return order == 0;
      }
    }
    return false;
  }

  private boolean read() throws IOException {
    Optional<byte[]> next = archive.readEntry();
    next.ifPresent(read -> {
      bytes = read;
      entry = ProtobufMessage.parse(read);
    });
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
    return entry.text(1);
  }

  public byte[] value() {
    return entry.bytes(2);
  }

  @Override
  public void close() throws IOException {
    archive.close();
    in.close();
  }
}
