package vaultsnapshot.recovery.restore;

import java.util.Optional;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * The decrypted snapshots that are available for planning a restore. Restoring a snapshot unchanged
 * needs no keys, so either one can be missing.
 *
 * @param snapshot the snapshot to restore
 * @param current a fresh snapshot of the target cluster
 * @param problem the reason why a snapshot that the plan could use is missing or wasn't checked
 */
public record Decrypted(
    Optional<OpenSnapshot> snapshot, Optional<OpenSnapshot> current, Optional<String> problem) {

  public static Decrypted both(OpenSnapshot snapshot, OpenSnapshot current) {
    return new Decrypted(Optional.of(snapshot), Optional.of(current), Optional.empty());
  }
}
