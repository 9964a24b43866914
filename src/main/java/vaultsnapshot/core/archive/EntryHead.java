package vaultsnapshot.core.archive;

import java.io.IOException;
import java.util.Arrays;

/**
 * The first bytes of one storage entry, which is the Protobuf message {@code StorageEntry{1: key,
 * 2: value}}. The key or value is truncated if it doesn't fit in these bytes, or if the entry is
 * damaged. One instance is reused for all entries of an archive, because there can be millions.
 */
public final class EntryHead {
  // A tag is the field's number, followed by three bits for the wire type. 2 means length-prefixed.
  private static final byte KEY_TAG = 1 << 3 | 2;
  private static final byte VALUE_TAG = 2 << 3 | 2;

  private final byte[] bytes;
  private int limit;
  private int position;
  private int keyStart;
  private int keyEnd;

  /** Receives each entry, with its offset in {@code state.bin} and its size. */
  @FunctionalInterface
  public interface Receiver {
    void accept(EntryHead entry, long offset, long sizeBytes) throws IOException;
  }

  EntryHead(int maxBytes) {
    bytes = new byte[maxBytes];
  }

  /** Reads as much of the next entry as fits, and returns the number of bytes read. */
  int read(TarMemberReader stateContent, long sizeBytes) throws IOException {
    limit = (int) Math.min(sizeBytes, bytes.length);
    stateContent.read(bytes, limit);
    keyEnd = enterField(0);
    keyStart = position;
    return limit;
  }

  public byte[] key() {
    return Arrays.copyOfRange(bytes, keyStart, keyEnd);
  }

  byte[] firstBytes(int maxCount) {
    return Arrays.copyOf(bytes, Math.min(maxCount, limit));
  }

  boolean hasKey(byte[] key) {
    return Arrays.equals(bytes, keyStart, keyEnd, key, 0, key.length);
  }

  boolean keyStartsWith(byte[] prefix) {
    int end = Math.min(keyEnd, keyStart + prefix.length);
    return Arrays.equals(bytes, keyStart, end, prefix, 0, prefix.length);
  }

  byte[] value() {
    int end = enterField(keyEnd);
    return Arrays.copyOfRange(bytes, position, end);
  }

  /** Returns whether the entry, of this total size, has only the fields that servers write. */
  public boolean hasOnlyKeyAndValue(long sizeBytes) {
    if (bytes[0] != KEY_TAG || enterFieldUnclamped(0) != keyEnd) {
      return false;
    }
    // Protobuf leaves out an empty value.
    return keyEnd == sizeBytes
        || (keyEnd < limit
            && bytes[keyEnd] == VALUE_TAG
            && enterFieldUnclamped(keyEnd) == sizeBytes);
  }

  boolean isShortLived() {
    return LongLivedSize.isShortLived(bytes, keyStart, keyEnd);
  }

  /** Moves {@code position} to the content of the field at {@code start}, and returns its end. */
  private int enterField(int start) {
    long end = enterFieldUnclamped(start);
    return Math.clamp(end, position, limit);
  }

  /** Works like {@link #enterField}, but the result can lie beyond the bytes that were read. */
  private long enterFieldUnclamped(int start) {
    // Skip the tag byte, and decode the length, which is a varint.
    position = Math.min(start + 1, limit);
    long length = 0;
    byte nextByte = -1; // A negative byte has its high bit set, which means that another follows.
    for (int shift = 0; nextByte < 0 && position < limit; shift += 7) {
      nextByte = bytes[position++];
      length |= (long) (nextByte & 0x7f) << shift;
    }
    return (long) position + Math.clamp(length, 0, Integer.MAX_VALUE);
  }
}
