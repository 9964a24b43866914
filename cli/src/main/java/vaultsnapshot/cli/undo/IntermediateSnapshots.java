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
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.trust.KeyChoice;
import vaultsnapshot.recovery.undo.DeletedMountOrKey;

/**
 * Searches the snapshots between an undo's FROM and TO for the last copy of each deleted mount or
 * transit key. Searches nothing if FROM isn't part of a history.
 */
final class IntermediateSnapshots {
  private final CliClusterConnection access;

  /** A fresh snapshot of the running cluster, whose keyring decrypts the searched snapshots. */
  private final OpenSnapshot keyringSnapshot;

  private final SelectedSnapshot fromSnapshot;

  /** Empty if the undo ends at the running cluster. */
  private final Optional<String> toLocation;

  private Optional<Map<String, String>> cachedLocations = Optional.empty();

  IntermediateSnapshots(
      CliClusterConnection access,
      OpenSnapshot keyringSnapshot,
      SelectedSnapshot fromSnapshot,
      Optional<String> toLocation) {
    this.access = access;
    this.keyringSnapshot = keyringSnapshot;
    this.fromSnapshot = fromSnapshot;
    this.toLocation = toLocation;
  }

  /**
   * Maps the path of each deleted mount or transit key to the location of the last snapshot that
   * still contains it. Only the first call searches. Later calls, made after the user has narrowed
   * the plan, reuse its result.
   */
  Map<String, String> findLastLocations(List<DeletedMountOrKey> deletedItems)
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
        history.get().entriesAfter(fromSnapshot.location()).stream()
            .takeWhile(entry -> !toLocation.equals(Optional.of(entry.location())))
            .toList();
    Map<String, String> locations = new TreeMap<>();
    DeletedMountOrKey.findLastSnapshotIndexes(
            deletedItems,
            entriesBetween.size(),
            (index, wantedItems) ->
                findPresentIn(history.get(), entriesBetween.get(index), wantedItems))
        .forEach((path, index) -> locations.put(path, entriesBetween.get(index).location()));
    return locations;
  }

  private List<DeletedMountOrKey> findPresentIn(
      SnapshotHistory history, SnapshotHistory.Entry entry, List<DeletedMountOrKey> wantedItems)
      throws IOException, InterruptedException {
    CommandContext context = access.context();
    context.inform(
        "Searching %s for the last copy of each deleted mount and transit key."
            .formatted(entry.name()));
    try (TemporarySnapshot file = TemporarySnapshot.unpack(context, history.select(entry));
        OpenSnapshot snapshot =
            access
                .gate()
                .open(file.postponeNeighborChecks(), new KeyChoice.ClusterKeyring(keyringSnapshot))
                .decrypted()) {
      return DeletedMountOrKey.presentIn(snapshot, wantedItems);
    } catch (ExplainedException unreadable) {
      context.inform(
          "Can't read %s, so the search continues with older snapshots only: %s"
              .formatted(entry.name(), unreadable.getMessage()));
      return List.of();
    }
  }
}
