package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.FilteredArchive;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;

/** Damaged leases that a restore leaves out. */
public record DroppedLeases(List<DamagedRecord> leases) {
  /** Returns the snapshot without these leases and the tokens that rely on them to expire. */
  public UnsealedSnapshot removeFrom(UnsealedSnapshot snapshot) throws IOException {
    if (leases.isEmpty()) {
      return snapshot;
    }
    Set<String> keys = leases.stream().map(DamagedRecord::storageKey).collect(Collectors.toSet());
    DroppedTokens tokens = DroppedTokens.losingLeases(snapshot, keys::contains);
    return snapshot.withArchive(
        new FilteredArchive(snapshot.archive(), key -> keys.contains(key) || tokens.ownsKey(key)));
  }

  /** Returns an archive of a result of {@link #removeFrom}, under the snapshot's own seal. */
  public static RewrittenArchive restorableArchiveOf(UnsealedSnapshot snapshot) throws IOException {
    return new RewrittenArchive(snapshot, snapshot, new EntryEdits(snapshot));
  }

  /** Returns the dropped leases of dynamic secrets, whose credentials no server will revoke. */
  public List<DamagedRecord> dynamicSecretLeases() {
    return leases.stream()
        .filter(lease -> !DroppedTokens.isTokenLease(lease.storageKey()))
        .toList();
  }
}
