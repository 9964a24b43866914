package vaultsnapshot.core.stream;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.CRC32C;

/** Computes a CRC32C and formats it as S3 does: four bytes, big endian, in base64. */
public final class Crc32c {
  private final CRC32C checksum = new CRC32C();

  public static String base64Of(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return base64Of(bytes, bytes.length);
  }

  public static String base64Of(byte[] bytes, int length) {
    Crc32c crc32c = new Crc32c();
    crc32c.update(bytes, length);
    return crc32c.base64();
  }

  public void update(byte[] bytes, int length) {
    checksum.update(bytes, 0, length);
  }

  public String base64() {
    byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array();
    return Base64.getEncoder().encodeToString(bytes);
  }
}
