package vaultsnapshot.recovery.history;

import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.catalog.NewestSnapshot;

/**
 * A file in a history that is a snapshot, or may have been meant as one.
 *
 * @param name the path relative to the history's folder
 * @param time the time in the snapshot's archive, or {@code storedAt} if it has a problem
 * @param raftIndex the Raft index in the archive, or 0 if it has a problem
 * @param version see {@link SnapshotFolder.Read#version}
 * @param problem why no time selects this file
 */
public record HistoryFile(
    String name,
    Instant time,
    Instant storedAt,
    long sizeBytes,
    long raftIndex,
    String version,
    State state,
    Optional<String> problem) {
  /** How a file appears in {@code list}. */
  public enum State {
    /** The file starts like a snapshot. The rest wasn't read. */
    UNVERIFIED,
    EMPTY,
    /** The file is packed, encrypted or damaged. */
    UNUSABLE,
    DENIED,
    ARCHIVED,
    /** The time in the archive is in the future. */
    MISDATED
  }

  static HistoryFile withProblem(SnapshotFolder.Listed file, State state, String problem) {
    return new HistoryFile(
        file.name(),
        file.storedAt(),
        file.storedAt(),
        file.sizeBytes(),
        0,
        "",
        state,
        Optional.of(problem));
  }

  /** Returns whether this is the backup that preceded a restore or a pause. */
  public boolean beforeRestore() {
    return name.contains(NewestSnapshot.BEFORE_RESTORE);
  }

  /** Returns whether a time can select this file. */
  public boolean isSelectable() {
    return problem.isEmpty() && !beforeRestore();
  }
}
