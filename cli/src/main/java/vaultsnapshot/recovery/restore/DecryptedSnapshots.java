package vaultsnapshot.recovery.restore;

import java.util.Optional;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.origin.Provenance;

/**
 * The decrypted snapshots that are available for planning a restore. Restoring a snapshot unchanged
 * needs no keys, so either one can be missing.
 *
 * @param currentOfTarget a fresh snapshot of the target cluster
 * @param provenance whose the snapshot is; empty unless both are decrypted
 * @param skipReason the reason why a snapshot that the plan could use is missing or wasn't checked
 */
public record DecryptedSnapshots(
    Optional<OpenSnapshot> toRestore,
    Optional<OpenSnapshot> currentOfTarget,
    Optional<Provenance> provenance,
    Optional<String> skipReason) {

  public static DecryptedSnapshots ofBoth(
      OpenSnapshot snapshot, OpenSnapshot current, Provenance provenance) {
    return new DecryptedSnapshots(
        Optional.of(provenance.isAuthentic() ? snapshot.markedAuthentic() : snapshot),
        Optional.of(current),
        Optional.of(provenance),
        Optional.empty());
  }

  public static DecryptedSnapshots withoutTargetSnapshot(
      Optional<OpenSnapshot> toRestore, Optional<String> skipReason) {
    return new DecryptedSnapshots(toRestore, Optional.empty(), Optional.empty(), skipReason);
  }
}
