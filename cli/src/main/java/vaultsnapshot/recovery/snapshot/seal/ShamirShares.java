package vaultsnapshot.recovery.snapshot.seal;

import java.util.Arrays;
import java.util.List;

/** Combines unseal keys with Shamir's secret sharing over GF(2^8). */
public final class ShamirShares {
  static final int KEY_BYTES = 32;

  private ShamirShares() {}

  /** Each share has 32 bytes and then its x coordinate. A single share is the key itself. */
  public static byte[] combine(List<byte[]> shares) throws WrongKeyException {
    if (shares.size() == 1) {
      return shares.getFirst().clone();
    }
    int[] xCoordinates =
        shares.stream().mapToInt(share -> share[share.length - 1] & 0xff).toArray();
    if (Arrays.stream(xCoordinates).distinct().count() < xCoordinates.length) {
      throw new WrongKeyException("An unseal key was entered twice. Enter each key only once.");
    }
    byte[] key = new byte[KEY_BYTES];
    for (int i = 0; i < xCoordinates.length; i++) {
      // The weight is this share's Lagrange polynomial at 0.
      int weight = 1;
      for (int otherX : xCoordinates) {
        if (otherX != xCoordinates[i]) {
          weight = multiply(weight, multiply(otherX, inverse(otherX ^ xCoordinates[i])));
        }
      }
      for (int position = 0; position < KEY_BYTES; position++) {
        key[position] ^= (byte) multiply(shares.get(i)[position] & 0xff, weight);
      }
    }
    return key;
  }

  /** Multiplies two elements of GF(2^8), modulo the polynomial 0x11B, as AES does. */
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
