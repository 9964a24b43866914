package vaultsnapshot.recovery.snapshot.seal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds unseal, recovery and static seal keys in a line of input, in the forms in which people
 * store them, such as {@code "KEY",}, {@code NAME=KEY} or {@code Unseal Key 1: KEY}. It works on
 * bytes, because Strings can't be zeroed.
 */
public final class KeyLine {
  private static final int KEY_BYTES = ShamirShares.KEY_BYTES;
  private static final int SHARE_BYTES = KEY_BYTES + 1;

  /** No plain encoding of one key is this long, so a longer value counts as PGP-encrypted. */
  private static final int MAX_UNENCRYPTED_BYTES = 120;

  private static final byte PGP_SESSION_KEY_TAG = (byte) 0xc1;
  private static final byte PGP_ENCRYPTED_DATA_TAG = (byte) 0xd2;

  private KeyLine() {}

  /** Returns the keys in a line. The caller zeroes both the line and the keys. */
  public static List<byte[]> keysIn(byte[] line) {
    List<byte[]> keys = directKeysIn(line);
    if (keys.isEmpty()) {
      // Retry without spaces, because a key may be written in space-separated groups.
      byte[] compactLine = withoutSpaces(line);
      keys.addAll(directKeysIn(compactLine));
      erase(compactLine);
    }
    if (keys.isEmpty()) {
      // Decode once more, because a Kubernetes Secret contains the key's text in base64.
      for (byte[] value : decodeWords(line)) {
        keys.addAll(directKeysIn(value));
        erase(value);
      }
    }
    return keys;
  }

  public static boolean hasKey(byte[] line) {
    List<byte[]> keys = keysIn(line);
    keys.forEach(KeyLine::erase);
    return !keys.isEmpty();
  }

  static boolean looksEncrypted(byte[] line) {
    List<byte[]> values = decodeWords(line);
    values.forEach(KeyLine::erase);
    return values.stream().anyMatch(value -> value.length > MAX_UNENCRYPTED_BYTES);
  }

  private static List<byte[]> directKeysIn(byte[] line) {
    List<byte[]> keys = new ArrayList<>();
    for (byte[] word : words(line)) {
      byte[] value = decode(word);
      if (value.length == KEY_BYTES || value.length == SHARE_BYTES) {
        keys.add(value.clone());
      } else if (isHexOfAtLeastOneKey(word)
          && value.length % SHARE_BYTES == 0
          && !isPgpMessage(value)) {
        // Several shares can run together, because 'gpg -d' prints no line break after a share.
        for (int start = 0; start < value.length; start += SHARE_BYTES) {
          keys.add(Arrays.copyOfRange(value, start, start + SHARE_BYTES));
        }
      }
      erase(word);
      erase(value);
    }
    return keys;
  }

  /**
   * Returns whether the value begins like a key that Vault has encrypted with PGP: a session key
   * packet, followed by an encrypted data packet (RFC 4880, sections 4.2 and 5.1).
   */
  private static boolean isPgpMessage(byte[] value) {
    // A length below 192 takes one byte, and one up to 8383 two. The packet's version, 3, follows.
    int firstLengthByte = value[1] & 0xff;
    int headerLength = firstLengthByte < 192 ? 2 : 3;
    int nextPacket =
        headerLength
            + (firstLengthByte < 192
                ? firstLengthByte
                : ((firstLengthByte - 192) << 8) + (value[2] & 0xff) + 192);
    return value[0] == PGP_SESSION_KEY_TAG
        && value[headerLength] == 3
        && nextPacket < value.length
        && value[nextPacket] == PGP_ENCRYPTED_DATA_TAG;
  }

  private static List<byte[]> decodeWords(byte[] line) {
    List<byte[]> words = words(line);
    List<byte[]> values = words.stream().map(KeyLine::decode).toList();
    words.forEach(KeyLine::erase);
    return values;
  }

  /**
   * Splits a line into runs of base64 characters. An equals sign also ends a run, which splits
   * {@code NAME=KEY} and does no harm, because base64 can be decoded without its padding.
   */
  private static List<byte[]> words(byte[] line) {
    List<byte[]> words = new ArrayList<>();
    int start = 0;
    for (int end = 0; end <= line.length; end++) {
      if (end == line.length || !isKeyCharacter(line[end])) {
        words.add(Arrays.copyOfRange(line, start, end));
        start = end + 1;
      }
    }
    return words;
  }

  private static boolean isKeyCharacter(byte character) {
    return Character.isLetterOrDigit(character) || character == '+' || character == '/';
  }

  /** Decodes a word as hexadecimal or base64. Returns an empty array if it is neither. */
  private static byte[] decode(byte[] word) {
    if (!isHexOfAtLeastOneKey(word)) {
      // No base64 text has such a length, and the decoder would throw.
      return word.length % 4 == 1 ? new byte[0] : Base64.getDecoder().decode(word);
    }
    byte[] value = new byte[word.length / 2];
    for (int i = 0; i < value.length; i++) {
      value[i] =
          (byte)
              (16 * HexFormat.fromHexDigit(word[2 * i]) + HexFormat.fromHexDigit(word[2 * i + 1]));
    }
    return value;
  }

  private static boolean isHexOfAtLeastOneKey(byte[] word) {
    return word.length >= 2 * KEY_BYTES
        && word.length % 2 == 0
        && IntStream.range(0, word.length).allMatch(i -> HexFormat.isHexDigit(word[i]));
  }

  private static byte[] withoutSpaces(byte[] line) {
    byte[] compactLine = new byte[line.length];
    int length = 0;
    for (byte next : line) {
      if (!Character.isWhitespace(next)) {
        compactLine[length++] = next;
      }
    }
    return compactLine; // The zeros at its end do no harm, because they separate words.
  }

  private static void erase(byte[] secret) {
    Arrays.fill(secret, (byte) 0);
  }
}
