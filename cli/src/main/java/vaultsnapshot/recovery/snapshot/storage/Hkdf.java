package vaultsnapshot.recovery.snapshot.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;

/** Derives keys with HKDF-SHA256 (RFC 5869). */
public final class Hkdf {
  private Hkdf() {}

  /** Returns {@code length} bytes. The salt may be empty. */
  public static byte[] derive(byte[] key, byte[] salt, String info, int length) {
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(
              HKDFParameterSpec.ofExtract()
                  .addSalt(salt)
                  .addIKM(key)
                  .thenExpand(info.getBytes(UTF_8), length));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("Java 25 has HKDF", impossible);
    }
  }
}
