package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.Authenticity;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.origin.Provenance;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/** Checks that an older snapshot's entries may be written to the running cluster. */
public final class SourceTrustCheck {
  private SourceTrustCheck() {}

  /**
   * Fails unless the running cluster can trust the older snapshot's entries under these storage
   * prefixes, and is the same product in the same or a newer version, so that it can read roles.
   */
  public static void requireTrustedAndCompatible(
      UnsealedSnapshot current, UnsealedSnapshot older, List<String> recoveredPrefixes)
      throws IOException {
    requireTrustedSource(current, older, recoveredPrefixes);
    VersionGuard.between(older, current).requireCompatibleRoles();
  }

  /** A snapshot that isn't authentic (proven unaltered) can still be trusted for some records. */
  static Provenance requireTrustedSource(
      UnsealedSnapshot current, UnsealedSnapshot older, List<String> recoveredPrefixes)
      throws IOException {
    Provenance provenance = Provenance.of(older, current);
    if (!provenance.isTrustedForMerge()) {
      // True if the checksums and the root key have different seal keys, and the checksums' key
      // isn't the cluster's.
      boolean hasUnknownChecksumsKey =
          older.authenticity() == Authenticity.TWO_SEAL_KEYS && !provenance.isAuthentic();
      throw new ExplainedException(
          hasUnknownChecksumsKey
              ? SealedSnapshot.TWO_SEAL_KEYS_MESSAGE
              : SealedSnapshot.OTHER_CLUSTER_MESSAGE);
    }
    List<String> prefixes = new ArrayList<>(recoveredPrefixes);
    prefixes.add("core/mounts"); // The mount table says what the recovered entries belong to.
    // Only an authentic snapshot may bring records that the cluster's own keys don't decrypt.
    Keyring trustedKeyring = provenance.isAuthentic() ? older.keyring() : current.keyring();
    try (EntryReader reader = new EntryReader(older.archive().open())) {
      for (String prefix : EntryReader.inArchiveOrder(prefixes)) {
        while (reader.nextWithPrefix(prefix)) {
          trustedKeyring.decrypt(reader.key(), reader.value()); // Only checks that it decrypts.
        }
      }
    } catch (DamagedArchiveException decryptionFailure) {
      throw new ExplainedException(SealedSnapshot.OTHER_CLUSTER_MESSAGE, decryptionFailure);
    }
    return provenance;
  }
}
