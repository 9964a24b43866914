package vaultsnapshot.recovery.snapshot.unpacked;

import java.io.IOException;
import java.util.Arrays;
import vaultsnapshot.core.stream.TempFile;

/**
 * A buffered position in an unpacked {@code state.bin}, which moves forward from entry to entry.
 *
 * <p>Each entry begins with its length as a varint. The lengths aren't checked here, because they
 * were verified during unpacking, and nobody else can write to the file.
 */
final class EntryCursor {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_VARINT_BYTES = 10;

  private final TempFile stateFile;
  private final long sizeBytes;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private long bufferStartOffset;
  private long bufferEndOffset;
  private long position;

  EntryCursor(TempFile stateFile, long sizeBytes) {
    this.stateFile = stateFile;
    this.sizeBytes = sizeBytes;
  }

  long position() {
    return position;
  }

  boolean hasEntry() {
    return position < sizeBytes;
  }

  /** Moves to an entry's offset or to the end of the file, unless the cursor is already past it. */
  void advanceTo(long offset) {
    position = Math.max(position, offset);
  }

  byte[] readEntry() throws IOException {
    byte[] entry = new byte[readLength()];
    if (entry.length > BUFFER_BYTES) {
      readFully(entry, entry.length);
    } else {
      System.arraycopy(buffer, bufferAndGetIndex(entry.length), entry, 0, entry.length);
    }
    position += entry.length;
    return entry;
  }

  /**
   * Moves both cursors past their next entries if those are identical and fit into the buffer, and
   * returns whether it did. Both must have a next entry.
   */
  boolean skipIfIdentical(EntryCursor other) throws IOException {
    long start = position;
    int length = readLength();
    int byteCount = (int) (position - start) + length;
    position = start;
    if (byteCount > BUFFER_BYTES || byteCount > other.sizeBytes - other.position) {
      return false;
    }
    int bufferIndex = bufferAndGetIndex(byteCount);
    int otherBufferIndex = other.bufferAndGetIndex(byteCount);
    if (!Arrays.equals(
        buffer,
        bufferIndex,
        bufferIndex + byteCount,
        other.buffer,
        otherBufferIndex,
        otherBufferIndex + byteCount)) {
      return false;
    }
    position += byteCount;
    other.position += byteCount;
    return true;
  }

  private int readLength() throws IOException {
    int bufferIndex = bufferAndGetIndex(MAX_VARINT_BYTES);
    int length = 0;
    for (int shift = 0, nextByte = -1; nextByte < 0; shift += 7, position++) {
      nextByte = buffer[bufferIndex++];
      length |= (int) ((nextByte & 0x7fL) << shift);
    }
    return length;
  }

  /**
   * Buffers the next {@code byteCount} bytes, or the rest of the file if that is less. Returns the
   * buffer index of the first byte.
   */
  private int bufferAndGetIndex(int byteCount) throws IOException {
    if (position + byteCount > bufferEndOffset && bufferEndOffset < sizeBytes) {
      int bytesToRead = (int) Math.min(BUFFER_BYTES, sizeBytes - position);
      readFully(buffer, bytesToRead);
      bufferStartOffset = position;
      bufferEndOffset = position + bytesToRead;
    }
    return (int) (position - bufferStartOffset);
  }

  /** Reads at the current position, without advancing it. */
  private void readFully(byte[] target, int byteCount) throws IOException {
    if (stateFile.openAt(position).readNBytes(target, 0, byteCount) < byteCount) {
      throw new IOException(
          "The temporary copy of the snapshot on this machine is incomplete. Run the command again");
    }
  }
}
