package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.trust.KeyChoice;
import vaultsnapshot.recovery.undo.DeletedMountOrKey;

/**
 * Searches the snapshots between an undo's FROM and TO for the last copy of each deleted mount or
 * transit key. Searches nothing if FROM isn't part of a history.
 */
final class IntermediateSnapshots {
  private final CliClusterConnection connection;

  /** A fresh snapshot of the running cluster, whose keyring decrypts the searched snapshots. */
  private final UnsealedSnapshot freshSnapshot;

  private final SelectedSnapshot fromSnapshot;

  /** Empty if the undo ends at the running cluster. */
  private final Optional<String> endLocation;

  private Optional<Map<String, String>> cachedLocations = Optional.empty();

  IntermediateSnapshots(
      CliClusterConnection connection,
      UnsealedSnapshot freshSnapshot,
      SelectedSnapshot fromSnapshot,
      Optional<String> endLocation) {
    this.connection = connection;
    this.freshSnapshot = freshSnapshot;
    this.fromSnapshot = fromSnapshot;
    this.endLocation = endLocation;
  }

  /**
   * Maps the path of each deleted mount or transit key to the location of the last snapshot that
   * contains it. Later calls, made after the user has narrowed the plan, reuse the first result.
   */
  Map<String, String> findLastSnapshots(List<DeletedMountOrKey> deletedItems)
      throws IOException, InterruptedException {
    if (cachedLocations.isEmpty()) {
      cachedLocations = Optional.of(search(deletedItems));
    }
    return cachedLocations.get();
  }

  private Map<String, String> search(List<DeletedMountOrKey> deletedItems)
      throws IOException, InterruptedException {
    Optional<SnapshotHistory> history = fromSnapshot.history();
    if (deletedItems.isEmpty() || history.isEmpty()) {
      return Map.of();
    }
    List<SnapshotHistory.Entry> entriesBetween =
        history.get().newerEntries(fromSnapshot.location()).stream()
            .takeWhile(entry -> !endLocation.equals(Optional.of(entry.location())))
            .toList();
    Map<String, String> locations = new TreeMap<>();
    DeletedMountOrKey.findLastSnapshotIndexes(
            deletedItems,
            entriesBetween.size(),
            (index, items) -> findPresentIn(history.get(), entriesBetween.get(index), items))
        .forEach((path, index) -> locations.put(path, entriesBetween.get(index).location()));
    return locations;
  }

  private List<DeletedMountOrKey> findPresentIn(
      SnapshotHistory history, SnapshotHistory.Entry entry, List<DeletedMountOrKey> items)
      throws IOException, InterruptedException {
    CommandContext context = connection.context();
    context.printStderr(
        "Searching %s for the last copy of each deleted mount and transit key."
            .formatted(entry.name()));
    // The neighbor checks never run here, because this search only reports a snapshot's location.
    try (UnpackedSnapshot file = UnpackedSnapshot.unpack(context, history.snapshotOf(entry));
        UnsealedSnapshot snapshot =
            connection
                .gate()
                .open(file.postponeRaftChecks(), new KeyChoice.ClusterKeyring(freshSnapshot))
                .decrypted()) {
      return DeletedMountOrKey.presentIn(snapshot, items);
    } catch (ExplainedException unreadable) {
      context.printStderr(
          "Can't read %s, so the search continues with older snapshots only: %s"
              .formatted(entry.name(), unreadable.getMessage()));
      return List.of(); // The binary search takes this to mean that the items were already deleted.
    }
  }
}
