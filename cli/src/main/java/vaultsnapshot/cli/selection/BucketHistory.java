package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.listing.MetadataReader;

/** The snapshots that this program stored under a cluster's S3 prefix. They are listed once. */
final class BucketHistory implements SnapshotHistory {
  private final BucketConnection connection;
  private final Map<Entry, ListedSnapshot> listedByEntry = new HashMap<>();
  private final IoSupplier<List<Entry>> entriesTask = IoSupplier.memoize(this::listEntries);

  BucketHistory(BucketConnection connection) {
    this.connection = connection;
  }

  private List<Entry> listEntries() throws IOException, InterruptedException {
    List<Entry> allEntries = new ArrayList<>();
    for (ListedSnapshot snapshot : connection.newCatalog().listNewestFirst()) {
      SnapshotName name = snapshot.name();
      allEntries.add(
          new Entry(
              name.key(),
              connection.settings().s3Url(name.key()),
              name.timestamp(),
              snapshot.sizeBytes(),
              name.isPreRestoreBackup(),
              snapshot.isArchived()));
      listedByEntry.put(allEntries.getLast(), snapshot);
    }
    return allEntries;
  }

  @Override
  public Optional<Entry> nthNewest(int position) throws IOException, InterruptedException {
    List<Entry> allEntries = entriesTask.get();
    return position < allEntries.size() ? Optional.of(allEntries.get(position)) : Optional.empty();
  }

  @Override
  public Optional<Instant> takenAt(Entry entry) throws IOException, InterruptedException {
    SnapshotName name = listedOf(entry).name();
    return connection.newCatalog().head(name).map(object -> ObjectMetadata.takenAt(name, object));
  }

  @Override
  public Optional<String> whyNotReadable(Entry entry) throws IOException, InterruptedException {
    return new MetadataReader(connection.newCatalog()).findUnreadableReason(listedOf(entry));
  }

  private ListedSnapshot listedOf(Entry entry) {
    return Objects.requireNonNull(listedByEntry.get(entry));
  }

  @Override
  public SelectedSnapshot snapshotOf(Entry entry) throws IOException, InterruptedException {
    return SnapshotInBucket.select(connection, entry.name());
  }

  @Override
  public String noSnapshotMessage(CommandContext context) throws InterruptedException {
    return connection.noSnapshotMessage(context);
  }

  @Override
  public Optional<String> externalHistoryHint(CommandContext context) throws InterruptedException {
    return ExternalHistoryHints.describeUnderClusterPrefix(context, connection);
  }

  @Override
  public void close() {
    connection.close();
  }
}
