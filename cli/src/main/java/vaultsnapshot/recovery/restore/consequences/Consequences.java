package vaultsnapshot.recovery.restore.consequences;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A restore's effects on access, clients and external systems. It contains no secrets.
 *
 * @param itemChanges the counts of the items that the restore reverts; empty if the snapshot wasn't
 *     compared with the target's current data. The other components then reflect only the snapshot
 * @param hasTransitKey whether the snapshot has a transit key, which another Vault cluster may use
 *     for auto-unseal
 */
public record Consequences(
    Optional<ItemChanges> itemChanges,
    List<AccessEffect> accessEffects,
    RevertedCredentials revertedCredentials,
    LeaseChanges leaseChanges,
    SecretIdChanges secretIdChanges,
    boolean hasTransitKey) {

  /** The target's {@code current} data is absent if unavailable, or the clusters are unrelated. */
  public static Consequences of(
      UnsealedSnapshot snapshot, Optional<UnsealedSnapshot> current, Instant now)
      throws IOException, InterruptedException {
    ExternallyUsedSecrets secrets = ExternallyUsedSecrets.read(snapshot);
    SecretIdChanges secretIdChanges = SecretIdChanges.of(snapshot, current, now);
    boolean hasTransitKey =
        secrets.keys().values().stream().anyMatch(key -> key.parsedKey().isTransitKey());
    if (current.isEmpty()) {
      return new Consequences(
          Optional.empty(),
          List.of(),
          RevertedCredentials.fromSnapshotAlone(secrets, now),
          LeaseChanges.fromSnapshotAlone(snapshot, now),
          secretIdChanges,
          hasTransitKey);
    }
    SnapshotDiff diff = SnapshotDiff.between(snapshot, current.get(), DiffScope.EVERYTHING);
    return new Consequences(
        Optional.of(ItemChanges.of(diff)),
        AccessDescriber.describeEffects(
            snapshot, current.get(), diff, secretIdChanges.revivedIds()),
        RevertedCredentials.between(secrets, ExternallyUsedSecrets.read(current.get()), now),
        LeaseChanges.between(snapshot, current.get(), now),
        secretIdChanges,
        hasTransitKey);
  }

  public boolean isComparedWithTarget() {
    return itemChanges.isPresent();
  }

  /** Returns the tokens and leases that clients may hold now, but can't use after the restore. */
  public List<Lease> invalidatedLeases() {
    return Stream.concat(
            leaseChanges.expiringLeases().stream(), leaseChanges.forgottenLeases().stream())
        .toList();
  }

  /** A change to a policy, role or the like, with descriptions such as "will be recreated". */
  public record AccessEffect(FullPath path, List<String> descriptions, AccessChange change) {}
}
