package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.recovery.foreign.FileStart;
import vaultsnapshot.recovery.history.HistoryFile.State;
import vaultsnapshot.recovery.history.SnapshotFolder.Listed;

/** Finds out what a history's files are from their first bytes, which it reads only once. */
final class FileProbes {
  private final SnapshotFolder folder;
  private final Map<Listed, Optional<HistoryFile>> results = new ConcurrentHashMap<>();
  private final Set<Listed> unrelated = ConcurrentHashMap.newKeySet();

  /** Thousands of snapshots have the same nodes, so they share one set. */
  private final Map<Set<String>, Set<String>> nodeSets = new ConcurrentHashMap<>();

  FileProbes(SnapshotFolder folder) {
    this.folder = folder;
  }

  /** A small file with a snapshot's name still matters, because it shows that a backup failed. */
  static boolean isTooSmall(Listed file) {
    return file.sizeBytes() < HistoryFile.MIN_SNAPSHOT_BYTES
        && !BucketOverview.looksLikeSnapshot(file.name());
  }

  /** Returns those of the files that still exist, and may have been meant as snapshots. */
  List<HistoryFile> read(List<Listed> files) throws IOException, InterruptedException {
    List<Listed> unread =
        files.stream().filter(file -> !results.containsKey(file)).distinct().toList();
    if (!unread.isEmpty()) {
      // Send the first request from the caller's thread, because renewing AWS credentials can
      // prompt for an MFA code.
      results.put(unread.getFirst(), examine(unread.getFirst()));
      ParallelCalls.run(calls -> {
        for (Listed file : unread.subList(1, unread.size())) {
          calls.add(() -> results.put(file, examine(file)));
        }
      });
    }
    return files.stream()
        .flatMap(file -> results.getOrDefault(file, Optional.empty()).stream())
        .toList();
  }

  /** Returns whether a file that was read has neither the name nor the content of a snapshot. */
  boolean isUnrelated(Listed file) {
    return unrelated.contains(file);
  }

  Stream<HistoryFile> readSoFar() {
    return results.values().stream().flatMap(Optional::stream);
  }

  /** Returns the latest time that the file's archive may have. */
  Instant limitOf(Listed file) {
    return folder.latestTime(file).plus(Timeline.CLOCK_SKEW);
  }

  private Optional<HistoryFile> examine(Listed file) throws IOException, InterruptedException {
    SnapshotFolder.Probe probe = probe(file);
    if (isTooSmall(file) && !isTruncatedSnapshot(probe)) {
      unrelated.add(file);
      return Optional.empty();
    }
    return switch (probe) {
      case SnapshotFolder.Deleted _ -> Optional.empty();
      case SnapshotFolder.Refused(State state, String reason) ->
          Optional.of(HistoryFile.withProblem(file, state, reason));
      case SnapshotFolder.Read(FileStart.Snapshot snapshot, String version) ->
          Optional.of(dated(file, snapshot, version));
      case SnapshotFolder.Read(FileStart.Other other, String _) -> {
        if (!other.mayHoldSnapshot() && !BucketOverview.looksLikeSnapshot(file.name())) {
          unrelated.add(file);
          yield Optional.empty();
        }
        State state = file.sizeBytes() == 0 ? State.EMPTY : State.UNUSABLE;
        yield Optional.of(HistoryFile.withProblem(file, state, other.problem()));
      }
    };
  }

  private static boolean isTruncatedSnapshot(SnapshotFolder.Probe probe) {
    return probe instanceof SnapshotFolder.Read(FileStart start, String _)
        && (!(start instanceof FileStart.Other other) || other.isSnapshotStart());
  }

  private SnapshotFolder.Probe probe(Listed file) throws IOException, InterruptedException {
    // S3 rejects a range of an empty object.
    return file.sizeBytes() == 0
        ? new SnapshotFolder.Read(FileStart.of(new byte[0]), "")
        : folder.probe(file);
  }

  private HistoryFile dated(Listed file, FileStart.Snapshot snapshot, String version) {
    if (snapshot.time().isAfter(limitOf(file))) {
      return HistoryFile.withProblem(
          file,
          State.MISDATED,
          "Its archive has the time %s, which was still in the future when it was stored. Check the server's clock. To use it anyway, pass it by name."
              .formatted(snapshot.time()));
    }
    return new HistoryFile(
        file.name(),
        snapshot.time(),
        file.storedAt(),
        file.sizeBytes(),
        snapshot.raftIndex(),
        nodeSets.computeIfAbsent(snapshot.nodes(), nodes -> nodes),
        version,
        State.UNVERIFIED,
        Optional.empty());
  }
}
