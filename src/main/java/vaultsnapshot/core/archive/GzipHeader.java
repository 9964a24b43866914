package vaultsnapshot.core.archive;

import java.io.IOException;

/** Skips the header of a gzip member (RFC 1952, section 2.3). */
final class GzipHeader {
  private static final int DEFLATE = 8;

  private static final int HEADER_CRC_FLAG = 1 << 1;
  private static final int EXTRA_FLAG = 1 << 2;
  private static final int NAME_FLAG = 1 << 3;
  private static final int COMMENT_FLAG = 1 << 4;

  /** The total length of the header fields MTIME, XFL and OS, which are skipped. */
  private static final int IGNORED_BYTES = 6;

  /** The longest name or comment that Go's gzip reader, and so Vault's restore, accepts. */
  private static final int MAX_TEXT_BYTES = 511;

  private GzipHeader() {}

  static void skip(CompressedInput bytes) throws IOException {
    skipMagicNumber(bytes);
    int method = bytes.readOrThrow();
    if (method != DEFLATE) {
      throw new DamagedArchiveException(
          "its gzip header is corrupt (unknown compression method " + method + ")");
    }
    int flags = bytes.readOrThrow();
    skipBytes(bytes, IGNORED_BYTES);
    if ((flags & EXTRA_FLAG) != 0) {
      skipBytes(bytes, bytes.readOrThrow() | bytes.readOrThrow() << 8);
    }
    if ((flags & NAME_FLAG) != 0) {
      skipText(bytes);
    }
    if ((flags & COMMENT_FLAG) != 0) {
      skipText(bytes);
    }
    if ((flags & HEADER_CRC_FLAG) != 0) {
      skipBytes(bytes, 2);
    }
  }

  private static void skipMagicNumber(CompressedInput bytes) throws IOException {
    int firstByte = bytes.read();
    if (firstByte < 0) {
      throw new DamagedArchiveException("it is empty. The server or the connection sent no data");
    }
    int secondByte = bytes.readOrThrow();
    if (firstByte != 0x1f || secondByte != 0x8b) {
      throw new DamagedArchiveException(
          "it isn't a gzip archive (it begins with the bytes %02x %02x instead of 1f 8b)%s"
              .formatted(firstByte, secondByte, formatHint(firstByte)));
    }
  }

  static String formatHint(int firstByte) {
    return switch (firstByte) {
      case '{' -> ". It looks like JSON, such as an error message from the server or a proxy";
      case '<' -> ". It looks like HTML or XML, such as a page from a proxy or load balancer";
      default -> "";
    };
  }

  private static void skipText(CompressedInput bytes) throws IOException {
    for (int length = 0; bytes.readOrThrow() != 0; length++) {
      if (length == MAX_TEXT_BYTES) {
        throw new DamagedArchiveException(
            "Vault can't read its gzip header (the name or comment is longer than %s bytes)"
                .formatted(MAX_TEXT_BYTES));
      }
    }
  }

  private static void skipBytes(CompressedInput bytes, int count) throws IOException {
    for (int skipped = 0; skipped < count; skipped++) {
      bytes.readOrThrow();
    }
  }
}
