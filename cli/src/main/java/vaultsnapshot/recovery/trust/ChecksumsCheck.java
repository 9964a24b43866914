package vaultsnapshot.recovery.trust;

import java.io.IOException;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/** Turns what decrypting has shown about a snapshot's checksums into a finding. */
final class ChecksumsCheck {
  private ChecksumsCheck() {}

  static TrustFinding findingFor(SealedSnapshot sealedSnapshot, OpenSnapshot openSnapshot)
      throws IOException {
    TrustFinding twoKeysFinding =
        new TrustFinding(CheckResult.TWO_SEAL_KEYS, SnapshotWarning.TWO_SEAL_KEYS.note());
    return switch (openSnapshot.authenticity()) {
      case AUTHENTIC -> new TrustFinding(CheckResult.AUTHENTIC);
      case TWO_SEAL_KEYS -> twoKeysFinding;
      case SPARE_KEY_USED ->
          new TrustFinding(CheckResult.SPARE_KEY_USED, SnapshotWarning.SPARE_KEY_USED.note());
      case UNCHECKED ->
          sealedSnapshot.needsTwoStaticKeys()
              ? twoKeysFinding
              : new TrustFinding(
                  CheckResult.SEAL_KEY_UNAVAILABLE,
                  SnapshotWarning.SEAL_KEY_UNAVAILABLE.note(
                      sealedSnapshot.seal().type(), sealedSnapshot.seal().keyId()));
    };
  }
}
