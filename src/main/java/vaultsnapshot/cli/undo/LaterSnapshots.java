package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.cli.approval.ClusterAccess;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotInBucket;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.undo.LostOriginal;

/**
 * Searches the snapshots between an undo's FROM and TO for the last copy of each deleted mount or
 * transit key. Searches nothing if FROM is a local file or another tool's snapshot.
 */
final class LaterSnapshots {
  private final ClusterAccess access;
  private final OpenSnapshot keys;
  private final SelectedSnapshot first;
  private final Optional<String> to;
  private Optional<Map<String, String>> found = Optional.empty();

  /**
   * Prepares the search.
   *
   * @param keys a fresh snapshot of the running cluster, whose keyring decrypts the searched
   *     snapshots
   * @param first the FROM snapshot
   * @param to the location of the TO snapshot; empty for the running cluster
   */
  LaterSnapshots(
      ClusterAccess access, OpenSnapshot keys, SelectedSnapshot first, Optional<String> to) {
    this.access = access;
    this.keys = keys;
    this.first = first;
    this.to = to;
  }

  /**
   * Maps the path of each deleted mount or transit key to the S3 URI of the last snapshot that
   * still contains it. Only the first call searches. Later calls, made after the user has narrowed
   * the plan, reuse its result.
   */
  Map<String, String> findLast(List<LostOriginal> originals)
      throws IOException, InterruptedException {
    if (found.isEmpty()) {
      found = Optional.of(search(originals));
    }
    return found.get();
  }

  private Map<String, String> search(List<LostOriginal> originals)
      throws IOException, InterruptedException {
    String from = first.location();
    if (originals.isEmpty()
        || !(first instanceof SnapshotInBucket)
        || CatalogConnection.foreignKey(from).isPresent()) {
      return Map.of();
    }
    try (CatalogConnection store = CatalogConnection.openFor(access.context(), from)) {
      List<String> between =
          store.catalog().list().reversed().stream()
              .dropWhile(snapshot -> !from.endsWith("/" + snapshot.name().key()))
              .skip(1)
              .takeWhile(snapshot -> !to.orElse("").endsWith("/" + snapshot.name().key()))
              .map(snapshot -> snapshot.name().key())
              .toList();
      Map<String, String> locations = new TreeMap<>();
      LostOriginal.findLast(
              originals, between.size(), (index, wanted) -> read(store, between.get(index), wanted))
          .forEach(
              (path, index) -> locations.put(path, store.settings().location(between.get(index))));
      return locations;
    }
  }

  private List<LostOriginal> read(CatalogConnection store, String key, List<LostOriginal> wanted)
      throws IOException, InterruptedException {
    access
        .context()
        .note(
            "Searching %s for the last copy of each deleted mount and transit key.".formatted(key));
    try (TemporarySnapshot file =
            TemporarySnapshot.copy(access.context(), SnapshotInBucket.select(store, key));
        OpenSnapshot snapshot = access.unsealer().unsealWith(file.read(), keys)) {
      return LostOriginal.presentIn(snapshot, wanted);
    } catch (ExplainedException unreadable) {
      access
          .context()
          .note(
              "Can't read %s, so the search continues with older snapshots only: %s"
                  .formatted(key, unreadable.getMessage()));
      return List.of();
    }
  }
}
