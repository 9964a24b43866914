package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import vaultsnapshot.cli.context.CommandContext;

/** The snapshots of one cluster in the order of time, from which a command selects and searches. */
public interface SnapshotHistory extends AutoCloseable {
  /**
   * A snapshot in a history.
   *
   * @param name the argument that selects exactly this snapshot, which messages show
   * @param location the snapshot's S3 URI or absolute path
   * @param time the time in the snapshot's name, or in another tool's archive. It sets the order
   * @param isPreRestoreBackup whether this is the backup that preceded a restore, which may contain
   *     the bad data that led to the restore
   * @param isArchived whether the snapshot is in an archive storage class
   */
  record Entry(
      String name,
      String location,
      Instant time,
      long sizeBytes,
      boolean isPreRestoreBackup,
      boolean isArchived) {}

  /** Opens the history that the command's options and variables specify. The caller closes it. */
  static SnapshotHistory open(CommandContext context) throws IOException, InterruptedException {
    Optional<ExternalHistory> externalHistory = ExternalHistory.of(context);
    return externalHistory.isPresent()
        ? externalHistory.get()
        : new BucketHistory(BucketConnection.open(context));
  }

  /**
   * Returns the entry at a position, where 0 is the newest, or nothing after the oldest. Each
   * position may cost a request, so read only as far as needed.
   */
  Optional<Entry> nthNewest(int position) throws IOException, InterruptedException;

  /** Returns when the backup really ran, perhaps late. Empty if unknown, as after a deletion. */
  Optional<Instant> takenAt(Entry entry) throws IOException, InterruptedException;

  Optional<String> whyNotReadable(Entry entry) throws IOException, InterruptedException;

  /** Returns whether an entry is unreadable and in a folder such as daily/. Searches skip it. */
  default boolean isTierFileWithProblem(Entry entry) {
    return false;
  }

  /** The result shares this history's connection, so don't close it. */
  SelectedSnapshot snapshotOf(Entry entry) throws IOException, InterruptedException;

  String noSnapshotMessage(CommandContext context) throws IOException, InterruptedException;

  /** Describes other tools' snapshots in the same place, for a command that has found nothing. */
  default Optional<String> externalHistoryHint(CommandContext context) throws InterruptedException {
    return Optional.empty();
  }

  default int maxSnapshotsPerSearch() {
    return Integer.MAX_VALUE;
  }

  /**
   * Fails if the snapshot at a position (0 is the newest) and the next older ones seem to be from
   * several clusters. This program's backups aren't checked here: the backup audit does that.
   */
  default void requireOneClusterFrom(int position) throws IOException, InterruptedException {}

  default OptionalInt positionOf(Predicate<Entry> condition)
      throws IOException, InterruptedException {
    for (int position = 0; nthNewest(position).isPresent(); position++) {
      if (condition.test(nthNewest(position).orElseThrow())) {
        return OptionalInt.of(position);
      }
    }
    return OptionalInt.empty();
  }

  default OptionalInt positionOf(String location) throws IOException, InterruptedException {
    return positionOf(entry -> entry.location().equals(location));
  }

  /** Returns the time under which the history lists the snapshot at a location. */
  default Optional<Instant> timeOf(String location) throws IOException, InterruptedException {
    OptionalInt position = positionOf(location);
    return position.isPresent()
        ? nthNewest(position.getAsInt()).map(Entry::time)
        : Optional.empty();
  }

  /**
   * Counts the snapshots between the one at a location and a later time. Duplicates count once, and
   * pre-restore backups don't count.
   */
  default long countBetween(String location, Instant end) throws IOException, InterruptedException {
    Instant start = timeOf(location).orElse(end);
    return newerEntries(location).stream()
        .filter(entry -> !entry.isPreRestoreBackup())
        .map(Entry::time)
        .filter(time -> time.isAfter(start) && time.isBefore(end))
        .distinct()
        .count();
  }

  default List<Entry> entriesFrom(int start, int limit) throws IOException, InterruptedException {
    List<Entry> entries = new ArrayList<>();
    while (entries.size() < limit && nthNewest(start + entries.size()).isPresent()) {
      entries.add(nthNewest(start + entries.size()).orElseThrow());
    }
    return entries;
  }

  /** Returns the entries at or after a time, newest first. */
  default List<Entry> entriesSince(Instant time) throws IOException, InterruptedException {
    return entriesFrom(
        0, positionOf(entry -> entry.time().isBefore(time)).orElse(Integer.MAX_VALUE));
  }

  /**
   * Returns the entries that are newer than the one at a location, oldest first, or none if it
   * isn't listed. Unusable tier files are left out.
   */
  default List<Entry> newerEntries(String location) throws IOException, InterruptedException {
    return entriesFrom(0, positionOf(location).orElse(0)).reversed().stream()
        .filter(entry -> !isTierFileWithProblem(entry))
        .toList();
  }

  /** Returns whether the snapshot at a location, or a newer one, is the backup before a restore. */
  default boolean hasPreRestoreBackupFrom(String location)
      throws IOException, InterruptedException {
    return entriesFrom(0, positionOf(location).orElse(-1) + 1).stream()
        .anyMatch(Entry::isPreRestoreBackup);
  }

  @Override
  void close();
}
