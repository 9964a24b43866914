package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.tasks.Task;

/** The snapshots that this program stored under a cluster's S3 prefix. They are listed once. */
final class CatalogHistory implements SnapshotHistory {
  private final CatalogConnection store;
  private final Map<Entry, ListedSnapshot> listed = new HashMap<>();
  private final Task<List<Entry>> entries = Task.once(this::list);

  CatalogHistory(CatalogConnection store) {
    this.store = store;
  }

  private List<Entry> list() throws IOException, InterruptedException {
    List<Entry> all = new ArrayList<>();
    for (ListedSnapshot snapshot : store.catalog().list()) {
      SnapshotName name = snapshot.name();
      all.add(
          new Entry(
              name.key(),
              store.settings().location(name.key()),
              name.scheduledAt(),
              snapshot.sizeBytes(),
              name.beforeRestore(),
              snapshot.isArchived()));
      listed.put(all.getLast(), snapshot);
    }
    return all;
  }

  @Override
  public Optional<Entry> get(int position) throws IOException, InterruptedException {
    List<Entry> all = entries.run();
    return position < all.size() ? Optional.of(all.get(position)) : Optional.empty();
  }

  @Override
  public Optional<Instant> takenAt(Entry entry) throws IOException, InterruptedException {
    SnapshotName name = listingOf(entry).name();
    return store.catalog().find(name).map(object -> ObjectMetadata.takenAt(name, object));
  }

  @Override
  public Optional<String> whyNotReadable(Entry entry) throws IOException, InterruptedException {
    return listingOf(entry).whyNotReadable(store.catalog());
  }

  private ListedSnapshot listingOf(Entry entry) {
    return Objects.requireNonNull(listed.get(entry));
  }

  @Override
  public SelectedSnapshot select(Entry entry) throws IOException, InterruptedException {
    return SnapshotInBucket.select(store, entry.name());
  }

  @Override
  public String notFound(CommandContext context) throws InterruptedException {
    return store.notFound(context);
  }

  @Override
  public Optional<String> describeOthers(CommandContext context) throws InterruptedException {
    return OtherSnapshots.beside(context, store);
  }

  @Override
  public void close() {
    store.close();
  }
}
