package vaultsnapshot.core.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.stream.Crc32c;
import vaultsnapshot.support.fuzz.Property;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.Verification;

/** Checks the verifier's result for any archive. */
final class VerifierProperties {
  private VerifierProperties() {}

  /** Verifies {@code archive}. Returns nothing if the verifier refuses it. */
  static Optional<VerifiedSnapshot> check(byte[] archive) throws IOException {
    Optional<VerifiedSnapshot> verified = verify(archive, Math.max(archive.length, 1));
    Property.same(verified, verify(archive, 61), "result with small chunks");
    Property.same(verified, verifyWithEntries(archive), "result with a receiver of entries");
    verified.ifPresent(snapshot -> checkValues(snapshot, archive));
    return verified;
  }

  private static Optional<VerifiedSnapshot> verify(byte[] archive, int chunkBytes)
      throws IOException {
    try {
      return Optional.of(Verification.of(archive, chunkBytes));
    } catch (DamagedArchiveException refused) {
      Property.holds(
          Property.message(refused).length() < 1000,
          "the message is short: " + Property.message(refused));
      return Optional.empty();
    }
  }

  private static Optional<VerifiedSnapshot> verifyWithEntries(byte[] archive) throws IOException {
    try {
      return Optional.of(
          ArchiveVerifier.verify(new ByteArrayInputStream(archive), (key, value) -> {}));
    } catch (DamagedArchiveException refused) {
      return Optional.empty();
    }
  }

  private static void checkValues(VerifiedSnapshot verified, byte[] archive) {
    Property.same((long) archive.length, verified.sizeBytes(), "size of the archive");
    Property.same(ArchiveBuilder.sha256(archive), verified.sha256(), "SHA-256 of the archive");
    Property.same(
        Crc32c.base64Of(archive, archive.length), verified.crc32c(), "CRC32C of the archive");
    Property.holds(verified.unknownContent().size() <= 20, "unknown content is limited");
  }
}
