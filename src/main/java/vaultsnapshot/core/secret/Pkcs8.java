package vaultsnapshot.core.secret;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Converts the private keys that Vault's PKI engine returns by default to PKCS#8 (RFC 5208), the
 * only form that Java reads. That form is the same key in DER, with its algorithm in front.
 *
 * <p>Adding that wrapper doesn't justify another library in the function.
 */
final class Pkcs8 {
  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final int EC_PARAMETERS = 0xA0;

  private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");

  /** The OID rsaEncryption, and NULL as its parameters. */
  private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("06092a864886f70d0101010500");

  /** The OID id-ecPublicKey. Its parameters are the curve. */
  private static final byte[] EC_ALGORITHM_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

  private Pkcs8() {}

  /** Converts the content of {@code BEGIN RSA PRIVATE KEY} (PKCS#1). */
  static byte[] wrapRsaKey(byte[] key) {
    return wrap(encodeElement(SEQUENCE, RSA_ALGORITHM), key);
  }

  /** Converts an {@code EC PRIVATE KEY} (RFC 5915). Returns empty unless it names its curve. */
  static Optional<byte[]> wrapEcKey(byte[] key) {
    try {
      ByteBuffer fields = ByteBuffer.wrap(readElement(SEQUENCE, ByteBuffer.wrap(key)));
      // Skip the version and the private key, to reach the curve.
      readElement(INTEGER, fields);
      readElement(OCTET_STRING, fields);
      return Optional.of(
          wrap(encodeElement(SEQUENCE, EC_ALGORITHM_OID, readElement(EC_PARAMETERS, fields)), key));
    } catch (BufferUnderflowException | IllegalArgumentException notAnEcKey) {
      return Optional.empty();
    }
  }

  private static byte[] wrap(byte[] algorithm, byte[] key) {
    return encodeElement(SEQUENCE, VERSION_0, algorithm, encodeElement(OCTET_STRING, key));
  }

  /** Reads the content of a DER element. No part of an EC key is longer than 255 bytes. */
  private static byte[] readElement(int tag, ByteBuffer der) {
    int actualTag = Byte.toUnsignedInt(der.get());
    int length = Byte.toUnsignedInt(der.get());
    // A length below 0x80 takes one byte. 0x80 + n means that the next n bytes hold the length.
    if (actualTag != tag || length == 0x80 || length > 0x81) {
      throw new IllegalArgumentException("Not an EC key");
    }
    byte[] content = new byte[length == 0x81 ? Byte.toUnsignedInt(der.get()) : length];
    der.get(content);
    return content;
  }

  private static byte[] encodeElement(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    int lengthBytes =
        length < 0x80 ? 0 : Math.ceilDiv(BigInteger.valueOf(length).bitLength(), Byte.SIZE);
    ByteBuffer der = ByteBuffer.allocate(2 + lengthBytes + length);
    der.put((byte) tag).put((byte) (lengthBytes == 0 ? length : 0x80 | lengthBytes));
    for (int i = lengthBytes - 1; i >= 0; i--) {
      der.put((byte) (length >> (i * Byte.SIZE)));
    }
    Arrays.stream(parts).forEach(der::put);
    return der.array();
  }
}
