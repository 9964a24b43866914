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
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.listing.MetadataReader;

/** The snapshots that this program stored under a cluster's S3 prefix. They are listed once. */
final class CatalogHistory implements SnapshotHistory {
  private final CatalogConnection connection;
  private final Map<Entry, ListedSnapshot> listingsByEntry = new HashMap<>();
  private final Task<List<Entry>> entriesTask = Task.memoize(this::listEntries);

  CatalogHistory(CatalogConnection connection) {
    this.connection = connection;
  }

  private List<Entry> listEntries() throws IOException, InterruptedException {
    List<Entry> allEntries = new ArrayList<>();
    for (ListedSnapshot snapshot : connection.catalog().list()) {
      SnapshotName name = snapshot.name();
      allEntries.add(
          new Entry(
              name.key(),
              connection.settings().s3Url(name.key()),
              name.scheduledAt(),
              snapshot.sizeBytes(),
              name.isPreRestoreBackup(),
              snapshot.isArchived()));
      listingsByEntry.put(allEntries.getLast(), snapshot);
    }
    return allEntries;
  }

  @Override
  public Optional<Entry> get(int position) throws IOException, InterruptedException {
    List<Entry> allEntries = entriesTask.run();
    return position < allEntries.size() ? Optional.of(allEntries.get(position)) : Optional.empty();
  }

  @Override
  public Optional<Instant> takenAt(Entry entry) throws IOException, InterruptedException {
    SnapshotName name = listingOf(entry).name();
    return connection.catalog().find(name).map(object -> ObjectMetadata.takenAt(name, object));
  }

  @Override
  public Optional<String> whyNotReadable(Entry entry) throws IOException, InterruptedException {
    return new MetadataReader(connection.catalog()).findUnreadableReason(listingOf(entry));
  }

  private ListedSnapshot listingOf(Entry entry) {
    return Objects.requireNonNull(listingsByEntry.get(entry));
  }

  @Override
  public SelectedSnapshot select(Entry entry) throws IOException, InterruptedException {
    return SnapshotInBucket.select(connection, entry.name());
  }

  @Override
  public String noSnapshotMessage(CommandContext context) throws InterruptedException {
    return connection.noSnapshotMessage(context);
  }

  @Override
  public Optional<String> describeIgnoredSnapshots(CommandContext context)
      throws InterruptedException {
    return ForeignSnapshotHints.describeUnderClusterPrefix(context, connection);
  }

  @Override
  public void close() {
    connection.close();
  }
}
