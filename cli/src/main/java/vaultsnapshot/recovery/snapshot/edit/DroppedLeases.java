package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.FilteredArchive;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;

/** Damaged leases that a restore leaves out. */
public record DroppedLeases(List<DamagedRecord> leases) {
  /** Returns the snapshot without these leases and the tokens that rely on them to expire. */
  public OpenSnapshot removeFrom(OpenSnapshot snapshot) throws IOException {
    if (leases.isEmpty()) {
      return snapshot;
    }
    Set<String> keys = leases.stream().map(DamagedRecord::key).collect(Collectors.toSet());
    DroppedTokens tokens = DroppedTokens.ofLeases(snapshot, keys::contains);
    return snapshot.withArchive(
        new FilteredArchive(
            snapshot.archive(), key -> keys.contains(key) || tokens.coversKey(key)));
  }

  /** Returns an archive of a result of {@link #removeFrom}, under the snapshot's own seal. */
  public static RewrittenArchive restorableArchiveOf(OpenSnapshot snapshot) throws IOException {
    return new RewrittenArchive(snapshot, snapshot, new ChangedEntries(snapshot));
  }

  /** Returns the dropped leases of dynamic secrets, whose credentials no server will revoke. */
  public List<DamagedRecord> dynamicSecretLeases() {
    return leases.stream().filter(lease -> !DroppedTokens.isTokenLease(lease.key())).toList();
  }
}
