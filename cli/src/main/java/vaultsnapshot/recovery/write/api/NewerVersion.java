package vaultsnapshot.recovery.write.api;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;

/**
 * A KV v2 version that Vault still has, and that is newer than the value which {@code recover} or
 * {@code undo} would write. It may be a good edit, such as a rotated password, or a bad write. Only
 * the user can tell.
 */
public record NewerVersion(KvVersion version) {
  /** Returns the newest version between two times. It may be soft-deleted, but not destroyed. */
  public static Optional<NewerVersion> findBetween(
      List<KvVersion> versions, Instant after, Instant before) {
    return versions.stream()
        .filter(version -> version.state() != KvVersion.State.DESTROYED)
        .filter(
            version -> version.writtenAt().isAfter(after) && version.writtenAt().isBefore(before))
        .max(Comparator.comparingLong(KvVersion::number))
        .map(NewerVersion::new);
  }

  /**
   * Returns the values of a note about this version: its number, whether it must be undeleted,
   * whether the secret must be rolled back to it, and when it was written.
   */
  public List<String> noteValues() {
    return noteValues(!version.isReadable(), !version.isCurrent());
  }

  /** For a secret whose path isn't certain, so that a printed command could change another one. */
  public List<String> noteValuesWithoutCommands() {
    return noteValues(/* needsUndelete= */ false, /* needsRollback= */ false);
  }

  private List<String> noteValues(boolean needsUndelete, boolean needsRollback) {
    return List.of(
        Long.toString(version.number()),
        Boolean.toString(needsUndelete),
        Boolean.toString(needsRollback),
        version.writtenAt().truncatedTo(ChronoUnit.SECONDS).toString());
  }
}
