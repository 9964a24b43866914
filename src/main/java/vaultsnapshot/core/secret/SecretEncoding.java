package vaultsnapshot.core.secret;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.regex.Pattern;

/**
 * Decodes a secret that was stored from a file, in the encodings that editors and Windows shells
 * use. The text must begin with a byte order mark or an ASCII character.
 */
final class SecretEncoding {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  /** Matches text whose UTF-8 or UTF-16 byte order mark was wrongly decoded as Windows-1252. */
  private static final Pattern MISREAD_BOM =
      Pattern.compile("(\u00EF\u00BB\u00BF|\u00FF\u00FE|\u00FE\u00FF).*", Pattern.DOTALL);

  private SecretEncoding() {}

  /** Decodes UTF-8 or UTF-16, and removes the byte order mark. */
  static String decode(byte[] bytes) {
    String text = new String(bytes, detectCharset(bytes));
    return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
  }

  /**
   * Repairs text that the AWS CLI read from a file. The AWS CLI keeps byte order marks, and on
   * Windows it decodes every file as Windows-1252.
   */
  static String fixEncoding(String text) {
    boolean isMisread = MISREAD_BOM.matcher(text).matches();
    return decode(text.getBytes(isMisread ? Charset.forName("windows-1252") : UTF_8));
  }

  /** UTF-16 text starts with a byte order mark, or an ASCII character, which has a zero byte. */
  private static Charset detectCharset(byte[] bytes) {
    if (bytes.length >= 2 && (bytes[0] == 0 || bytes[0] == (byte) 0xFE)) {
      return UTF_16BE;
    }
    return bytes.length >= 2 && (bytes[1] == 0 || bytes[0] == (byte) 0xFF) ? UTF_16LE : UTF_8;
  }
}
