package vaultsnapshot.recovery.snapshot.kv;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The dated changes of a KV v2 secret's current value between two snapshots. Vault doesn't date
 * changes of settings, undeletions or destructions.
 *
 * @param writes the writes that the later snapshot still shows, in the order in which they happened
 */
public record KvHistory(List<Write> writes, Gap gap) {
  /** What may have erased writes that preceded these. */
  public enum Gap {
    NONE,
    /** {@code max_versions} has removed versions that are newer than the earlier snapshot. */
    EVICTED,
    /** The metadata was deleted and created again, or the cluster was restored. */
    RECREATED
  }

  /** The creation of a version, or its soft deletion while it was the current one. */
  public record Write(long version, Instant time, boolean isDeletion) {}

  /**
   * Compares a secret's metadata in two snapshots.
   *
   * @param earlier empty if the earlier snapshot doesn't have the secret
   * @param takenAt when the later snapshot was taken
   */
  public static KvHistory between(Optional<KvMetadata> earlier, KvMetadata later, Instant takenAt) {
    boolean isRecreated = earlier.isPresent() && !later.continues(earlier.get());
    long lastKnownNumber = isRecreated ? 0 : earlier.map(KvMetadata::currentVersion).orElse(0L);
    // A restore can bring back versions that are older than the earlier snapshot's value.
    Instant newerThan =
        earlier.filter(_ -> isRecreated).flatMap(KvMetadata::newestWriteTime).orElse(Instant.MIN);

    List<KvVersion> versions = new ArrayList<>(later.versionStates(takenAt));
    versions.sort(Comparator.comparingLong(KvVersion::number));
    List<Write> writes = new ArrayList<>();
    for (int i = 0; i < versions.size(); i++) {
      KvVersion version = versions.get(i);
      boolean isNew = version.number() > lastKnownNumber && version.writtenAt().isAfter(newerThan);
      if (isNew) {
        writes.add(new Write(version.number(), version.writtenAt(), /* isDeletion= */ false));
      }

      if (isNew || version.number() == lastKnownNumber) {
        Instant replacedAt =
            i + 1 < versions.size() ? versions.get(i + 1).writtenAt() : Instant.MAX;
        boolean hasExpired = later.expiryTime(version.number()).isPresent(); // Not a write.
        Optional<Instant> knownDeletion =
            isNew ? Optional.empty() : earlier.flatMap(KvMetadata::newestDeletionTime);
        later
            .pastDeletionTime(version.number(), takenAt)
            .filter(time -> time.isBefore(replacedAt) && !hasExpired)
            .filter(time -> !knownDeletion.equals(Optional.of(time)))
            .ifPresent(
                time -> writes.add(new Write(version.number(), time, /* isDeletion= */ true)));
      }
    }

    Gap gap = later.oldestVersion() > lastKnownNumber + 1 ? Gap.EVICTED : Gap.NONE;
    return new KvHistory(List.copyOf(writes), isRecreated ? Gap.RECREATED : gap);
  }
}
