package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;

/**
 * Searches older snapshots for data that a newer one lacks, from a position on (0 is the newest).
 * Reads them one by one instead of bisecting, because the data may have existed only briefly.
 */
public record OlderSnapshots(CommandContext context, SnapshotHistory history, int startPosition) {

  public List<Entry> entries() throws IOException, InterruptedException {
    return history.entriesFrom(startPosition, history.maxSnapshotsPerSearch());
  }

  /** Returns the first snapshot that a search leaves out because of its limit. */
  public Optional<Entry> firstBeyondLimit() throws IOException, InterruptedException {
    return history.nthNewest(startPosition + entries().size());
  }

  /** Returns the snapshots older than the one at a location, unless all are unusable tier files. */
  public static Optional<OlderSnapshots> before(
      CommandContext context, SnapshotHistory history, String location)
      throws IOException, InterruptedException {
    OptionalInt position = history.positionOf(location);
    return position.isPresent() && hasUsableFrom(history, position.getAsInt() + 1)
        ? Optional.of(new OlderSnapshots(context, history, position.getAsInt() + 1))
        : Optional.empty();
  }

  private static boolean hasUsableFrom(SnapshotHistory history, int start)
      throws IOException, InterruptedException {
    int position = start;
    while (history.nthNewest(position).filter(history::isTierFileWithProblem).isPresent()) {
      position++;
    }
    return history.nthNewest(position).isPresent();
  }

  /** Returns the snapshots up to a time, if the history lists any, whether readable or not. */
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
    List<Entry> entries = entries();
    long bytes = entries.stream().mapToLong(Entry::sizeBytes).sum();
    return "%s (%s)".formatted(Amounts.pluralize(entries.size(), noun), Amounts.formatSize(bytes));
  }

  @FunctionalInterface
  public interface SnapshotVisitor {
    boolean visitAndShouldStop(Entry entry) throws IOException, InterruptedException;
  }

  /** Reads the snapshots from newest to oldest, and tells the user which ones it skips. */
  public void visitUntil(SnapshotVisitor visitor) throws IOException, InterruptedException {
    List<Entry> entries = entries();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      context.showProgress("Searching snapshot %d of %d.".formatted(i + 1, entries.size()));
      Optional<String> unreadableReason = history.whyNotReadable(entry);
      if (unreadableReason.isPresent()) {
        context.printStderr(
            "Not searched: %s. %s"
                .formatted(TerminalText.escapeLine(entry.name()), unreadableReason.get()));
      } else if (entry.isPreRestoreBackup()) {
        context.printStderr(
            "Skipped %s, which was taken just before a restore and may contain bad data. To use it anyway, add --snapshot %s"
                .formatted(
                    TerminalText.escapeLine(entry.name()), TerminalText.shellQuote(entry.name())));
      } else if (visitor.visitAndShouldStop(entry)) {
        return;
      }
    }
  }
}
