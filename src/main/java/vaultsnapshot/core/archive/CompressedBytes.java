package vaultsnapshot.core.archive;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.Inflater;
import vaultsnapshot.core.stream.Crc32c;

/** Reads the compressed archive and computes its size, SHA-256 and CRC32C. */
final class CompressedBytes {
  private final InputStream in;
  private final byte[] buffer = new byte[256 << 10];
  private final MessageDigest sha256 = Sha256.newDigest();
  private final Crc32c crc32c = new Crc32c();
  private int position;
  private int limit;
  private long sizeBytes;
  private String part = "the gzip header";

  CompressedBytes(InputStream in) {
    this.in = in;
  }

  /** Names the part of the archive that is read next, for error messages. */
  void setPart(String newPart) {
    part = newPart;
  }

  String part() {
    return part;
  }

  /** Returns the next byte, or -1 at the end of the stream. */
  int read() throws IOException {
    if (!hasMore()) {
      return -1;
    }
    return buffer[position++] & 0xff;
  }

  /**
   * Returns the next byte.
   *
   * @throws DamagedArchiveException at the end of the stream
   */
  int readRequired() throws IOException {
    int value = read();
    if (value < 0) {
      throw endedEarly();
    }
    return value;
  }

  /** Gives the inflater the rest of the buffer, or the next bytes, without copying them. */
  void feed(Inflater inflater) throws IOException {
    if (!hasMore()) {
      throw endedEarly();
    }
    inflater.setInput(buffer, position, limit - position);
    position = limit;
  }

  /** Puts back the last {@code count} bytes, which the inflater didn't use. */
  void unread(int count) {
    position -= count;
  }

  /** Returns the number of bytes received so far. */
  long sizeBytes() {
    return sizeBytes;
  }

  String crc32c() {
    return crc32c.base64();
  }

  /** Returns the SHA-256 in hexadecimal and resets it, so call it once. */
  String sha256() {
    return HexFormat.of().formatHex(sha256.digest());
  }

  private DamagedArchiveException endedEarly() {
    return new DamagedArchiveException(
        "it ended early, after %d bytes, in %s. The server or the connection cut it off"
            .formatted(sizeBytes, part));
  }

  private boolean hasMore() throws IOException {
    if (position < limit) {
      return true;
    }
    position = 0;
    // A single read returns only one TLS record, which would cost a backup 5 % more CPU time.
    limit = in.readNBytes(buffer, 0, buffer.length);
    sizeBytes += limit;
    sha256.update(buffer, 0, limit);
    crc32c.update(buffer, limit);
    return limit > 0;
  }
}
