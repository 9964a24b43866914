package vaultsnapshot.core.archive;

import java.io.IOException;
import java.util.Arrays;

/**
 * The first bytes of one storage entry, which is the Protobuf message {@code StorageEntry{1: key,
 * 2: value}}. The key or value is truncated if it doesn't fit in these bytes, or if the entry is
 * damaged. One instance is reused for all entries of an archive, because there can be millions.
 */
final class EntryStart {
  private final byte[] bytes;
  private int limit;
  private int position;
  private int keyStart;
  private int keyEnd;

  /** Receives each entry, with its offset in {@code state.bin} and its size. */
  @FunctionalInterface
  interface Receiver {
    void accept(EntryStart entry, long offset, long sizeBytes) throws IOException;
  }

  EntryStart(int maxBytes) {
    bytes = new byte[maxBytes];
  }

  /**
   * Reads as much of the next entry as fits in the buffer, and returns the number of bytes read.
   */
  int read(MemberContent state, long sizeBytes) throws IOException {
    limit = (int) Math.min(sizeBytes, bytes.length);
    state.read(bytes, limit);
    keyEnd = fieldEnd(0);
    keyStart = position;
    return limit;
  }

  byte[] key() {
    return Arrays.copyOfRange(bytes, keyStart, keyEnd);
  }

  boolean hasKey(byte[] key) {
    return Arrays.equals(bytes, keyStart, keyEnd, key, 0, key.length);
  }

  boolean keyStartsWith(byte[] prefix) {
    int end = Math.min(keyEnd, keyStart + prefix.length);
    return Arrays.equals(bytes, keyStart, end, prefix, 0, prefix.length);
  }

  byte[] value() {
    int end = fieldEnd(keyEnd);
    return Arrays.copyOfRange(bytes, position, end);
  }

  boolean isShortLived() {
    return LastingData.isShortLived(bytes, keyStart, keyEnd);
  }

  /**
   * Sets {@code position} to the first content byte of the Protobuf field that begins at {@code
   * start}, and returns the offset at which the field ends.
   */
  private int fieldEnd(int start) {
    // Skip the tag byte, which contains the field's number and wire type.
    position = Math.min(start + 1, limit);
    long length = 0;
    byte next = -1;
    for (int shift = 0; next < 0 && position < limit; shift += 7) {
      next = bytes[position++];
      length |= (long) (next & 0x7f) << shift;
    }
    return position + Math.clamp(length, 0, limit - position);
  }
}
