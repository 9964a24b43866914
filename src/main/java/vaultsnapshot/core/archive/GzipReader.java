package vaultsnapshot.core.archive;

import java.io.IOException;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses an archive that is exactly one gzip member (RFC 1952).
 *
 * <p>{@link java.util.zip.GZIPInputStream} is too lenient for verification: it also accepts several
 * members, and ignores bytes after the last member.
 */
final class GzipReader implements AutoCloseable {
  private final CompressedInput input;
  private final Inflater inflater = new Inflater(true);
  private final CRC32 crc = new CRC32();
  private final byte[] buffer = new byte[64 << 10];
  private int position;
  private int limit;
  private long sizeBytes;

  private GzipReader(CompressedInput input) {
    this.input = input;
  }

  static GzipReader open(CompressedInput input) throws IOException {
    GzipHeader.skip(input);
    return new GzipReader(input);
  }

  /** Names the part of the archive that is read next, for error messages. */
  void setCurrentPart(String part) {
    input.setCurrentPart(part);
  }

  /** Returns the array that {@link #readAtMost} reads into. */
  byte[] buffer() {
    return buffer;
  }

  boolean atEnd() throws IOException {
    return position == limit && !refill();
  }

  /**
   * Reads between 1 and {@code maxBytes} bytes, and returns their number, or throws at the end.
   * Until the next call, they are in {@link #buffer()} and end at {@link #position()}.
   */
  int readAtMost(long maxBytes) throws IOException {
    if (atEnd()) {
      throw endedEarlyError();
    }
    int byteCount = (int) Math.min(maxBytes, limit - position);
    position += byteCount;
    return byteCount;
  }

  int position() {
    return position;
  }

  void readFully(byte[] block) throws IOException {
    if (readUpTo(block) < block.length) {
      throw endedEarlyError();
    }
  }

  /** Fills the block, unless the content ends first. Returns the number of bytes read. */
  int readUpTo(byte[] block) throws IOException {
    int filledBytes = 0;
    while (filledBytes < block.length && !atEnd()) {
      int byteCount = readAtMost(block.length - filledBytes);
      System.arraycopy(buffer, position - byteCount, block, filledBytes, byteCount);
      filledBytes += byteCount;
    }
    return filledBytes;
  }

  DamagedArchiveException endedEarlyError() {
    return DamagedArchiveException.truncated(
        "its content ended early, in %s, because the server stopped writing it. The server's log says why"
            .formatted(input.currentPart()));
  }

  /** Checks the gzip trailer, and that nothing follows it. Call it at the end of the content. */
  void finish() throws IOException {
    setCurrentPart("the gzip trailer");
    input.unread(inflater.getRemaining());
    checkTrailerField("CRC-32", crc.getValue());
    checkTrailerField("size", sizeBytes & 0xffff_ffffL);
    long archiveEnd = input.nextOffset();
    if (input.read() >= 0) {
      throw DamagedArchiveException.forTrailingBytes(archiveEnd);
    }
  }

  @Override
  public void close() {
    inflater.end();
  }

  private boolean refill() throws IOException {
    position = 0;
    limit = 0;
    while (limit == 0 && !inflater.finished()) {
      if (inflater.needsInput()) {
        input.feed(inflater);
      }
      limit = inflate();
    }
    crc.update(buffer, 0, limit);
    sizeBytes += limit;
    return limit > 0;
  }

  private int inflate() throws DamagedArchiveException {
    try {
      return inflater.inflate(buffer);
    } catch (DataFormatException damaged) {
      throw new DamagedArchiveException(
          "it can't be decompressed (gzip error in %s: %s)"
              .formatted(input.currentPart(), damaged.getMessage()));
    }
  }

  private void checkTrailerField(String name, long actual) throws IOException {
    long expected = 0;
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      expected |= (long) input.readOrThrow() << shift;
    }
    if (actual != expected) {
      throw new DamagedArchiveException(
          "it fails gzip's integrity check (the %s of its content is 0x%08x, but should be 0x%08x)"
              .formatted(name, actual, expected));
    }
  }
}
