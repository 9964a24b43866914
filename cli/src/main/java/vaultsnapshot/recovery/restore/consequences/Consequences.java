package vaultsnapshot.recovery.restore.consequences;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.inspect.diff.Scope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * How a restore affects what it can't revert: external databases, existing ciphertexts and clients.
 * It contains no secrets.
 *
 * @param itemChanges the counts of the items that the restore reverts; empty if the snapshot wasn't
 *     compared with the target's current data. The other components then reflect only the snapshot
 * @param mayUnsealOthers whether the snapshot has a transit key, which another Vault cluster may
 *     use for auto-unseal
 */
public record Consequences(
    Optional<ItemChanges> itemChanges,
    List<AccessRow> accessChanges,
    RevertedCredentials credentials,
    LeaseChanges leases,
    SecretIdChanges secretIds,
    boolean mayUnsealOthers) {

  /**
   * Works out the consequences of restoring a snapshot.
   *
   * @param current a fresh snapshot of the target cluster to compare with; empty if it isn't
   *     available, or if the snapshot comes from an unrelated cluster
   */
  public static Consequences of(OpenSnapshot snapshot, Optional<OpenSnapshot> current, Instant now)
      throws IOException, InterruptedException {
    ExternallyUsedSecrets secrets = ExternallyUsedSecrets.read(snapshot);
    SecretIdChanges secretIds = SecretIdChanges.of(snapshot, current, now);
    boolean hasTransitKey =
        secrets.keys().values().stream().anyMatch(key -> key.parsedKey().isTransitKey());
    if (current.isEmpty()) {
      return new Consequences(
          Optional.empty(),
          List.of(),
          RevertedCredentials.fromSnapshotAlone(secrets, now),
          LeaseChanges.fromSnapshotAlone(snapshot, now),
          secretIds,
          hasTransitKey);
    }
    SnapshotDiff diff = SnapshotDiff.between(snapshot, current.get(), Scope.EVERYTHING);
    return new Consequences(
        Optional.of(ItemChanges.of(diff)),
        RestoredAccess.of(snapshot, current.get(), diff, secretIds.revived()),
        RevertedCredentials.between(secrets, ExternallyUsedSecrets.read(current.get()), now),
        LeaseChanges.between(snapshot, current.get(), now),
        secretIds,
        hasTransitKey);
  }

  public boolean isCompared() {
    return itemChanges.isPresent();
  }

  /** Returns the tokens and leases that clients may hold now, but can't use after the restore. */
  public List<Lease> endedLeases() {
    return Stream.concat(leases.expiring().stream(), leases.orphaned().stream()).toList();
  }

  /**
   * A change that the restore makes to an item that controls access, such as a policy or role.
   *
   * @param steps descriptions of what the restore does to the item, such as "will be recreated"
   */
  public record AccessRow(FullPath path, List<String> steps, AccessChange change) {}
}
