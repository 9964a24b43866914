package vaultsnapshot.recovery.restore;

import java.util.Optional;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.origin.Provenance;

/**
 * The decrypted snapshots that are available for planning a restore. Restoring a snapshot unchanged
 * needs no keys, so either one can be missing.
 *
 * @param snapshot the snapshot to restore
 * @param current a fresh snapshot of the target cluster
 * @param provenance whose the snapshot is; empty unless both are decrypted
 * @param problem the reason why a snapshot that the plan could use is missing or wasn't checked
 */
public record DecryptedSnapshots(
    Optional<OpenSnapshot> snapshot,
    Optional<OpenSnapshot> current,
    Optional<Provenance> provenance,
    Optional<String> problem) {

  public static DecryptedSnapshots both(
      OpenSnapshot snapshot, OpenSnapshot current, Provenance provenance) {
    return new DecryptedSnapshots(
        Optional.of(provenance.isAuthentic() ? snapshot.asAuthentic() : snapshot),
        Optional.of(current),
        Optional.of(provenance),
        Optional.empty());
  }

  public static DecryptedSnapshots withoutCluster(
      Optional<OpenSnapshot> snapshot, Optional<String> problem) {
    return new DecryptedSnapshots(snapshot, Optional.empty(), Optional.empty(), problem);
  }
}
