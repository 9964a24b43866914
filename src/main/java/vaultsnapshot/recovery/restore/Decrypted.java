package vaultsnapshot.recovery.restore;

import java.util.Optional;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * The decrypted snapshots that are available for planning a restore. A plain restore needs no keys,
 * so either one can be missing.
 *
 * @param current a fresh snapshot of the target
 * @param problem why something is missing that the plan could use
 */
public record Decrypted(
    Optional<OpenSnapshot> snapshot, Optional<OpenSnapshot> current, Optional<String> problem) {

  public static Decrypted both(OpenSnapshot snapshot, OpenSnapshot current) {
    return new Decrypted(Optional.of(snapshot), Optional.of(current), Optional.empty());
  }
}
