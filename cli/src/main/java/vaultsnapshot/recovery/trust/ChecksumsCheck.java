package vaultsnapshot.recovery.trust;

import java.io.IOException;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/** Turns what decrypting has shown about a snapshot's checksums into a finding. */
final class ChecksumsCheck {
  private ChecksumsCheck() {}

  static TrustFinding findingFor(SealedSnapshot sealed, UnsealedSnapshot opened)
      throws IOException {
    TrustFinding twoKeys =
        new TrustFinding(CheckResult.TWO_SEAL_KEYS, SnapshotWarning.TWO_SEAL_KEYS.note());
    return switch (opened.authenticity()) {
      case AUTHENTIC -> new TrustFinding(CheckResult.AUTHENTIC);
      case TWO_SEAL_KEYS -> twoKeys;
      case SPARE_KEY_USED ->
          new TrustFinding(CheckResult.SPARE_KEY_USED, SnapshotWarning.SPARE_KEY_USED.note());
      case UNCHECKED ->
          sealed.needsTwoStaticKeys()
              ? twoKeys
              : new TrustFinding(
                  CheckResult.SEAL_KEY_UNAVAILABLE,
                  SnapshotWarning.SEAL_KEY_UNAVAILABLE.note(
                      sealed.seal().type(), sealed.seal().keyId()));
    };
  }
}
