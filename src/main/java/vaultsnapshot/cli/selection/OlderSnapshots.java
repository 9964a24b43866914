package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.text.Amounts;

/**
 * Searches older snapshots for data that a newer snapshot doesn't have. Reads them one by one
 * instead of bisecting, because the data may have existed only for a short time.
 */
public record OlderSnapshots(CommandContext context, List<ListedSnapshot> newestFirst) {

  /** Lists all of the cluster's snapshots in the bucket. */
  public static OlderSnapshots all(CommandContext context)
      throws IOException, InterruptedException {
    try (CatalogConnection store = CatalogConnection.open(context)) {
      return new OlderSnapshots(context, store.catalog().list());
    }
  }

  public static OlderSnapshots none(CommandContext context) {
    return new OlderSnapshots(context, List.of());
  }

  /** Returns the snapshots that are older than the snapshot with this S3 URI. */
  public OlderSnapshots before(String location) {
    return new OlderSnapshots(
        context,
        newestFirst.stream()
            .dropWhile(snapshot -> !location.endsWith("/" + snapshot.name().key()))
            .skip(1)
            .toList());
  }

  /**
   * Returns the S3 key of the snapshot that follows the one with this S3 URI, as a search counts
   * them.
   */
  public Optional<String> after(String location) {
    return newestFirst.stream()
        .map(ListedSnapshot::name)
        .takeWhile(name -> !location.endsWith("/" + name.key()))
        .filter(name -> !name.beforeRestore())
        .reduce((_, older) -> older)
        .map(SnapshotName::key);
  }

  public OlderSnapshots upTo(Instant time) {
    return new OlderSnapshots(
        context,
        newestFirst.stream()
            .filter(snapshot -> !snapshot.name().scheduledAt().isAfter(time))
            .toList());
  }

  public boolean isEmpty() {
    return newestFirst.isEmpty();
  }

  /** Describes the number of snapshots and their total size, for a message. */
  public String describe() {
    return describeAs("older snapshot");
  }

  public String describeAs(String noun) {
    long bytes = newestFirst.stream().mapToLong(ListedSnapshot::sizeBytes).sum();
    return "%s (%s)".formatted(Amounts.count(newestFirst.size(), noun), Amounts.size(bytes));
  }

  /** Reads the snapshot with the given S3 key, and returns whether the search can end. */
  @FunctionalInterface
  public interface Reader {
    boolean read(String key) throws IOException, InterruptedException;
  }

  /** Reads the snapshots from newest to oldest, and tells the user which ones it skips. */
  public void search(Reader reader) throws IOException, InterruptedException {
    for (int i = 0; i < newestFirst.size(); i++) {
      ListedSnapshot snapshot = newestFirst.get(i);
      String key = snapshot.name().key();
      context.noteStep("Searching snapshot %d of %d.".formatted(i + 1, newestFirst.size()));
      Optional<String> unreadable = whyNotReadable(snapshot);
      if (unreadable.isPresent()) {
        context.note("Not searched: %s. %s".formatted(key, unreadable.get()));
      } else if (snapshot.name().beforeRestore()) {
        // Skip a backup taken just before a restore, because it can contain the bad data that led
        // to the restore.
        context.note(
            "Skipped %s, which was taken just before a restore and may contain bad data. To use it anyway, add --snapshot %s"
                .formatted(key, key));
      } else if (reader.read(key)) {
        return;
      }
    }
  }

  private Optional<String> whyNotReadable(ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    if (!BucketObject.mayBeArchived(snapshot.storageClass())) {
      // Avoid connecting to S3: only a storage class that supports archiving can make a snapshot
      // unreadable.
      return Optional.empty();
    }
    try (CatalogConnection store = CatalogConnection.open(context)) {
      return snapshot.whyNotReadable(store.catalog());
    }
  }
}
