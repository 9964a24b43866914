package vaultsnapshot.recovery.restore;

import java.util.Optional;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.origin.Provenance;

/**
 * The decrypted snapshots that are available for planning a restore. Restoring a snapshot unchanged
 * needs no keys, so either one can be missing.
 *
 * @param target a fresh snapshot of the target cluster
 * @param provenance whose the snapshot is; empty unless both are decrypted
 * @param skipReason the reason why a snapshot that the plan could use is missing or wasn't checked
 */
public record DecryptedSnapshots(
    Optional<UnsealedSnapshot> source,
    Optional<UnsealedSnapshot> target,
    Optional<Provenance> provenance,
    Optional<String> skipReason) {

  public static DecryptedSnapshots ofBoth(
      UnsealedSnapshot snapshot, UnsealedSnapshot current, Provenance provenance) {
    return new DecryptedSnapshots(
        Optional.of(provenance.isAuthentic() ? snapshot.markedAuthentic() : snapshot),
        Optional.of(current),
        Optional.of(provenance),
        Optional.empty());
  }

  public static DecryptedSnapshots withoutTarget(
      Optional<UnsealedSnapshot> source, Optional<String> skipReason) {
    return new DecryptedSnapshots(source, Optional.empty(), Optional.empty(), skipReason);
  }
}
