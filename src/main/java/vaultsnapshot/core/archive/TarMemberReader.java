package vaultsnapshot.core.archive;

import java.io.IOException;

/** Reads the content of one tar member and computes its SHA-256. */
final class TarMemberReader {
  private final GzipReader gzip;
  private final long sizeBytes;

  /** The buffer of {@code gzip}. The unread bytes are from position to limit. */
  private final byte[] buffer;

  private int position;
  private int limit;
  private long unbufferedBytes;
  private StreamHasher hasher = new StreamHasher(Threading.SINGLE);
  private boolean isHashing = true;

  TarMemberReader(GzipReader gzip, long sizeBytes) {
    this.gzip = gzip;
    this.sizeBytes = sizeBytes;
    this.buffer = gzip.buffer();
    this.unbufferedBytes = sizeBytes;
  }

  /** The caller closes the hasher. Call this before reading the first byte. */
  void setHasher(StreamHasher newHasher) {
    hasher = newHasher;
  }

  /** Disables hashing to save time. The hash is then invalid. */
  void disableHashing() {
    isHashing = false;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  long remaining() {
    return unbufferedBytes + limit - position;
  }

  /** Returns the next byte. Check {@link #remaining()} first. */
  int read() throws IOException {
    refillIfEmpty();
    return buffer[position++] & 0xff;
  }

  /** Skips {@code count} bytes, at most {@link #remaining()}. */
  void skip(long count) throws IOException {
    long bytesLeft = count;
    while (bytesLeft > 0) {
      refillIfEmpty();
      int step = (int) Math.min(bytesLeft, limit - position);
      position += step;
      bytesLeft -= step;
    }
  }

  /** Returns the next {@code count} bytes, at most {@link #remaining()}. */
  byte[] read(int count) throws IOException {
    byte[] bytes = new byte[count];
    read(bytes, count);
    return bytes;
  }

  void read(byte[] bytes, int count) throws IOException {
    for (int filledBytes = 0; filledBytes < count; ) {
      refillIfEmpty();
      int step = Math.min(count - filledBytes, limit - position);
      System.arraycopy(buffer, position, bytes, filledBytes, step);
      position += step;
      filledBytes += step;
    }
  }

  /** Returns the SHA-256 in hexadecimal. Call it once, after reading the complete content. */
  String finishSha256() throws IOException {
    return hasher.finish();
  }

  private void refillIfEmpty() throws IOException {
    if (remaining() == 0) {
      throw new IllegalStateException(
          "Internal error: vault-snapshot read past the end of a file in the snapshot archive");
    }
    if (position == limit) {
      int byteCount = gzip.readAtMost(unbufferedBytes);
      limit = gzip.position();
      position = limit - byteCount;
      unbufferedBytes -= byteCount;
      if (isHashing) {
        hasher.add(buffer, position, byteCount);
      }
    }
  }
}
