package vaultsnapshot.core.archive;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;

/**
 * The header of a tar member, in the ustar format that Go's tar writer uses.
 *
 * @param name the member's path
 * @param type {@code 0} for a regular file, {@code x} for pax records
 * @param sizeBytes the size of the member's content
 * @param time when the member was written; 1970 if the header doesn't say it
 */
public record TarHeader(String name, char type, long sizeBytes, Instant time) {
  public static final int BLOCK_BYTES = 512;
  public static final char REGULAR = '0';
  static final char PAX = 'x';

  private static final int CHECKSUM = 148;
  private static final int CHECKSUM_BYTES = 8;

  /**
   * Parses a header block.
   *
   * @param part the name of the archive part that is expected after this header, for error messages
   * @throws DamagedArchiveException if the checksum or a field is wrong
   */
  public static TarHeader parse(byte[] block, String part) throws DamagedArchiveException {
    long expected = octal(block, CHECKSUM, CHECKSUM_BYTES, part, "checksum");
    long actual = (long) CHECKSUM_BYTES * ' ';
    for (int index = 0; index < block.length; index++) {
      boolean counted = index < CHECKSUM || index >= CHECKSUM + CHECKSUM_BYTES;
      actual += counted ? block[index] & 0xff : 0;
    }
    if (actual != expected) {
      throw new DamagedArchiveException("the tar header before " + part + " has a wrong checksum");
    }
    if (!text(block, 257, 5).equals("ustar")) {
      throw new DamagedArchiveException(
          "its tar archive is corrupt or in an unsupported format (no ustar header before "
              + part
              + ")");
    }
    String folder = text(block, 345, 155);
    String name = text(block, 0, 100);
    String time = text(block, 136, 12).strip();
    return new TarHeader(
        folder.isEmpty() ? name : folder + "/" + name,
        (char) (block[156] & 0xff),
        size(block, part),
        Instant.ofEpochSecond(time.matches("[0-7]{1,11}") ? Long.parseLong(time, 8) : 0));
  }

  /**
   * Parses the size field. It is normally octal, but sizes of 8 GiB and more can be binary
   * (base-256), which the field's high bit indicates.
   */
  private static long size(byte[] block, String part) throws DamagedArchiveException {
    long binary = ByteBuffer.wrap(block).getLong(128);
    return block[124] == (byte) 0x80 && binary >= 0 ? binary : octal(block, 124, 12, part, "size");
  }

  /** Returns whether {@code block} contains only zeros, which marks the end of an archive. */
  public static boolean isZero(byte[] block) {
    return Arrays.equals(block, new byte[block.length]);
  }

  /** Returns the field up to its first zero byte. */
  private static String text(byte[] block, int offset, int length) {
    String field = new String(block, offset, length, StandardCharsets.ISO_8859_1);
    int end = field.indexOf('\0');
    return end < 0 ? field : field.substring(0, end);
  }

  private static long octal(byte[] block, int offset, int length, String part, String field)
      throws DamagedArchiveException {
    String digits = text(block, offset, length).strip();
    if (!digits.matches("[0-7]{1,12}")) {
      throw new DamagedArchiveException(
          "the tar header before " + part + " has an invalid " + field);
    }
    return Long.parseLong(digits, 8);
  }
}
