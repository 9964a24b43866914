package vaultsnapshot.recovery.snapshot.seal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Combines unseal keys with Shamir's secret sharing over GF(2^8). */
public final class ShamirShares {
  private static final int KEY_BYTES = 32;

  private ShamirShares() {}

  /**
   * Returns the unseal keys in a line. People also store or paste {@code "KEY",} or {@code Unseal
   * Key 1: KEY} or several keys in one line.
   */
  public static List<byte[]> findIn(byte[] line) {
    List<byte[]> keys = new ArrayList<>();
    int start = 0;
    for (int end = 0; end <= line.length; end++) {
      if (end == line.length || !isKeyCharacter(line[end])) {
        byte[] word = Arrays.copyOfRange(line, start, end);
        find(word).ifPresent(keys::add);
        Arrays.fill(word, (byte) 0);
        start = end + 1;
      }
    }
    return keys;
  }

  private static boolean isKeyCharacter(byte character) {
    return Character.isLetterOrDigit(character)
        || character == '+'
        || character == '/'
        || character == '=';
  }

  private static Optional<byte[]> find(byte[] text) {
    try {
      byte[] share =
          text.length >= 2 * KEY_BYTES
              ? HexFormat.of().parseHex(StandardCharsets.ISO_8859_1.decode(ByteBuffer.wrap(text)))
              : Base64.getDecoder().decode(text);
      return Optional.of(share)
          .filter(key -> key.length == KEY_BYTES || key.length == KEY_BYTES + 1);
    } catch (IllegalArgumentException notAKey) {
      return Optional.empty();
    }
  }

  /**
   * Combines the shares into the seal's key.
   *
   * @param shares the parsed unseal keys, each with 32 values and an x coordinate. A single unseal
   *     key is the seal's key itself.
   */
  public static byte[] combine(List<byte[]> shares) throws WrongKeyException {
    if (shares.size() == 1) {
      return shares.getFirst().clone();
    }
    int[] x = shares.stream().mapToInt(share -> share[share.length - 1] & 0xff).toArray();
    if (Arrays.stream(x).distinct().count() < x.length) {
      throw new WrongKeyException("An unseal key was entered twice. Enter each key only once.");
    }
    byte[] key = new byte[KEY_BYTES];
    for (int i = 0; i < x.length; i++) {
      // The weight is this share's Lagrange polynomial at 0.
      int weight = 1;
      for (int other : x) {
        if (other != x[i]) {
          weight = multiply(weight, multiply(other, inverse(other ^ x[i])));
        }
      }
      for (int position = 0; position < KEY_BYTES; position++) {
        key[position] ^= (byte) multiply(shares.get(i)[position] & 0xff, weight);
      }
    }
    return key;
  }

  /** Multiplies in the field of AES, which has the polynomial 0x11B. */
  private static int multiply(int left, int right) {
    int product = 0;
    for (int bit = 7; bit >= 0; bit--) {
      product = (product << 1) ^ ((product >> 7) * 0x11b) ^ (((right >> bit) & 1) * left);
    }
    return product;
  }

  private static int inverse(int number) {
    int inverse = 1;
    while (multiply(number, inverse) != 1) {
      inverse++;
    }
    return inverse;
  }
}
