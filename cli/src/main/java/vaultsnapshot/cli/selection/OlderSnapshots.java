package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;

/**
 * Searches older snapshots for data that a newer snapshot doesn't have. Reads them one by one
 * instead of bisecting, because the data may have existed only for a short time.
 *
 * @param startPosition the position of the first snapshot to search, where 0 is the newest
 */
public record OlderSnapshots(CommandContext context, SnapshotHistory history, int startPosition) {

  public List<Entry> newestFirst() throws IOException, InterruptedException {
    return history.newestFirst(startPosition, history.maxSnapshotsPerSearch());
  }

  /** Returns the first snapshot that a search leaves out because of its limit. */
  public Optional<Entry> firstBeyondLimit() throws IOException, InterruptedException {
    return history.get(startPosition + newestFirst().size());
  }

  /** Returns the snapshots that are older than the snapshot at a location, if there are any. */
  public static Optional<OlderSnapshots> before(
      CommandContext context, SnapshotHistory history, String location)
      throws IOException, InterruptedException {
    OptionalInt position = history.positionOf(location);
    return position.isPresent() && hasSnapshotFrom(history, position.getAsInt() + 1)
        ? Optional.of(new OlderSnapshots(context, history, position.getAsInt() + 1))
        : Optional.empty();
  }

  private static boolean hasSnapshotFrom(SnapshotHistory history, int start)
      throws IOException, InterruptedException {
    int position = start;
    while (history.get(position).filter(history::isIgnorable).isPresent()) {
      position++;
    }
    return history.get(position).isPresent();
  }

  /** Returns the snapshots up to a time, if there are any. */
  public static Optional<OlderSnapshots> upTo(
      CommandContext context, SnapshotHistory history, Instant time)
      throws IOException, InterruptedException {
    return history.positionOf(entry -> !entry.time().isAfter(time)).stream()
        .mapToObj(position -> new OlderSnapshots(context, history, position))
        .findFirst();
  }

  public String describeCountAndSize() throws IOException, InterruptedException {
    return describeCountAndSizeAs("older snapshot");
  }

  public String describeCountAndSizeAs(String noun) throws IOException, InterruptedException {
    List<Entry> entries = newestFirst();
    long bytes = entries.stream().mapToLong(Entry::sizeBytes).sum();
    return "%s (%s)".formatted(Amounts.count(entries.size(), noun), Amounts.size(bytes));
  }

  /** Reads a snapshot, and returns whether the search can end. */
  @FunctionalInterface
  public interface Reader {
    boolean visitAndShouldStop(Entry entry) throws IOException, InterruptedException;
  }

  /** Reads the snapshots from newest to oldest, and tells the user which ones it skips. */
  public void search(Reader reader) throws IOException, InterruptedException {
    List<Entry> entries = newestFirst();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      context.showStep("Searching snapshot %d of %d.".formatted(i + 1, entries.size()));
      Optional<String> unreadableReason = history.whyNotReadable(entry);
      if (unreadableReason.isPresent()) {
        context.inform(
            "Not searched: %s. %s"
                .formatted(Printable.escapeLine(entry.name()), unreadableReason.get()));
      } else if (entry.isPreRestoreBackup()) {
        context.inform(
            "Skipped %s, which was taken just before a restore and may contain bad data. To use it anyway, add --snapshot %s"
                .formatted(Printable.escapeLine(entry.name()), Printable.shellWord(entry.name())));
      } else if (reader.visitAndShouldStop(entry)) {
        return;
      }
    }
  }
}
