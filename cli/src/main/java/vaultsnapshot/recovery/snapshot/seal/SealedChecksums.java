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
public record SealedChecksums(byte[] plain, SealedMessage message) {

  /** Returns whether this AES key decrypts the sealed checksums, and they match SHA256SUMS. */
  public boolean areSealedWith(byte[] key) {
    return equal(message.decrypt(key));
  }

  /** Returns whether one of these keys decrypts the sealed checksums, and they match SHA256SUMS. */
  public boolean areSealedWithOneOf(SealKeys keys) throws IOException {
    return equal(keys.decryptIgnoringDeclaredSeal(message));
  }

  private boolean equal(Optional<byte[]> decrypted) {
    return decrypted.map(SealedChecksums::lines).equals(Optional.of(lines(plain)));
  }

  /** Fails unless the seal decrypts the sealed checksums, and they match SHA256SUMS. */
  public void check(SealKeyUnwrapper sealKey) throws IOException {
    if (!equal(message.open(sealKey))) {
      throw tamperedError();
    }
  }

  public static DamagedArchiveException tamperedError() {
    return DamagedArchiveException.unusable("the archive was changed after the cluster wrote it");
  }

  /**
   * Returns the lines of a checksum file as a set, because their order differs between SHA256SUMS
   * and its encrypted copy.
   */
  private static Set<String> lines(byte[] text) {
    return new String(text, StandardCharsets.UTF_8).lines().collect(Collectors.toSet());
  }
}
