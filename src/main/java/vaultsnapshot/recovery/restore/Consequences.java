package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.inspect.diff.Scope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Lease;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * How a restore affects what it can't revert: external databases, existing ciphertexts and clients.
 * It contains no secrets.
 *
 * @param items empty if the snapshot wasn't compared with the current data. The other components
 *     then reflect only the snapshot
 * @param mayUnsealOthers whether the snapshot has a transit key, which can be another Vault's seal
 */
public record Consequences(
    Optional<ItemChanges> items,
    List<AccessRow> access,
    Rotations rotations,
    LeaseChanges leases,
    SecretIds secretIds,
    boolean mayUnsealOthers) {

  /**
   * @param current a fresh snapshot of the target, if that has the same data at a later time
   */
  static Consequences of(OpenSnapshot snapshot, Optional<OpenSnapshot> current, Instant now)
      throws IOException, InterruptedException {
    SharedSecrets secrets = SharedSecrets.read(snapshot);
    SecretIds secretIds = SecretIds.of(snapshot, current, now);
    boolean hasTransitKey =
        secrets.keys().values().stream().anyMatch(key -> key.source().isTransitKey());
    if (current.isEmpty()) {
      return new Consequences(
          Optional.empty(),
          List.of(),
          Rotations.in(secrets, now),
          LeaseChanges.in(snapshot, now),
          secretIds,
          hasTransitKey);
    }
    SnapshotDiff diff = SnapshotDiff.between(snapshot, current.get(), Scope.EVERYTHING);
    return new Consequences(
        Optional.of(ItemChanges.of(diff)),
        RestoredAccess.of(snapshot, current.get(), diff, secretIds.revived()),
        Rotations.between(secrets, SharedSecrets.read(current.get()), now),
        LeaseChanges.between(snapshot, current.get(), now),
        secretIds,
        hasTransitKey);
  }

  public boolean isCompared() {
    return items.isPresent();
  }

  /** Returns the tokens and leases that clients hold, and can't use afterwards. */
  public List<Lease> ended() {
    return Stream.concat(leases.expiring().stream(), leases.forgotten().stream()).toList();
  }

  /** A change of access, with what the restore does at its path. */
  public record AccessRow(FullPath path, List<String> steps, AccessChange change) {}
}
