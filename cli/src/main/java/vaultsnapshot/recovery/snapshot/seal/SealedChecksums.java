package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.DamagedArchiveException;

/**
 * A snapshot's {@code SHA256SUMS} file and its seal-encrypted copy, {@code SHA256SUMS.sealed}. An
 * attacker who changes the archive can recompute the plain file, but not the encrypted copy.
 */
@SuppressWarnings("ArrayRecordComponent") // They are never compared as records.
public record SealedChecksums(byte[] plainSums, SealedBlob sealedSums) {
  /** Returns whether this AES key decrypts the sealed checksums, and they match SHA256SUMS. */
  public boolean areSealedWith(byte[] key) {
    return matchesPlainSums(sealedSums.decrypt(key));
  }

  public boolean areSealedWithOneOf(SealKeys keys) throws IOException {
    return matchesPlainSums(keys.decryptOnlyWithTheseKeys(sealedSums));
  }

  private boolean matchesPlainSums(Optional<byte[]> decryptedSums) {
    return decryptedSums.map(SealedChecksums::lines).equals(Optional.of(lines(plainSums)));
  }

  /** Fails unless the seal decrypts the sealed checksums, and they match SHA256SUMS. */
  public void requireSealedWith(SealCipher cipher) throws IOException {
    if (!matchesPlainSums(sealedSums.decryptWithSeal(cipher))) {
      throw tamperedError();
    }
  }

  public static DamagedArchiveException tamperedError() {
    return DamagedArchiveException.untrustworthy(
        "the archive was changed after the cluster wrote it");
  }

  /** Returns a set, because the order differs between SHA256SUMS and its encrypted copy. */
  private static Set<String> lines(byte[] text) {
    return new String(text, StandardCharsets.UTF_8).lines().collect(Collectors.toSet());
  }
}
