package vaultsnapshot.core.archive;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;

/**
 * The header of a tar member, in the ustar format that Go's tar writer uses.
 *
 * @param type {@code 0} for a regular file, {@code x} for pax records
 * @param time when the member was written; 1970 if the header doesn't say it
 */
public record TarHeader(String name, char type, long sizeBytes, Instant time) {
  public static final int BLOCK_BYTES = 512;
  public static final char TYPE_REGULAR_FILE = '0';
  static final char TYPE_PAX = 'x';

  private static final int CHECKSUM_OFFSET = 148;
  private static final int CHECKSUM_BYTES = 8;

  /** Parses a header block. Error messages say that it comes before {@code nextPart}. */
  public static TarHeader parse(byte[] block, String nextPart) throws DamagedArchiveException {
    long expected = parseOctal(block, CHECKSUM_OFFSET, CHECKSUM_BYTES, nextPart, "checksum");
    long actual = (long) CHECKSUM_BYTES * ' ';
    for (int i = 0; i < block.length; i++) {
      boolean isOutsideChecksum = i < CHECKSUM_OFFSET || i >= CHECKSUM_OFFSET + CHECKSUM_BYTES;
      actual += isOutsideChecksum ? block[i] & 0xff : 0;
    }
    if (actual != expected) {
      throw new DamagedArchiveException(
          "the tar header before " + nextPart + " has a wrong checksum");
    }
    if (!parseText(block, /* offset= */ 257, /* length= */ 5).equals("ustar")) { // Magic field.
      throw new DamagedArchiveException(
          "its tar archive is corrupt or in an unsupported format (no ustar header before %s)"
              .formatted(nextPart));
    }
    String pathPrefix = parseText(block, /* offset= */ 345, /* length= */ 155);
    String name = parseText(block, 0, 100);
    String time = parseText(block, 136, 12).strip();
    return new TarHeader(
        pathPrefix.isEmpty() ? name : pathPrefix + "/" + name,
        /* type= */ (char) (block[156] & 0xff),
        parseSize(block, nextPart),
        Instant.ofEpochSecond(time.matches("[0-7]{1,11}") ? Long.parseLong(time, 8) : 0));
  }

  /** The size is octal, but from 8 GiB it can be base-256, which the field's high bit marks. */
  private static long parseSize(byte[] block, String nextPart) throws DamagedArchiveException {
    long binarySize = ByteBuffer.wrap(block).getLong(128); // The last 8 of the 12 bytes at 124.
    return block[124] == (byte) 0x80 && binarySize >= 0
        ? binarySize
        : parseOctal(block, 124, 12, nextPart, "size");
  }

  /** A block of zeros marks the end of an archive. */
  public static boolean isAllZeros(byte[] block) {
    return Arrays.equals(block, new byte[block.length]);
  }

  /** Returns the field up to its first zero byte. */
  private static String parseText(byte[] block, int offset, int length) {
    String field = new String(block, offset, length, StandardCharsets.ISO_8859_1);
    int end = field.indexOf('\0');
    return end < 0 ? field : field.substring(0, end);
  }

  private static long parseOctal(
      byte[] block, int offset, int length, String nextPart, String field)
      throws DamagedArchiveException {
    String digits = parseText(block, offset, length).strip();
    if (!digits.matches("[0-7]{1,12}")) {
      throw new DamagedArchiveException(
          "the tar header before " + nextPart + " has an invalid " + field);
    }
    return Long.parseLong(digits, 8);
  }
}
