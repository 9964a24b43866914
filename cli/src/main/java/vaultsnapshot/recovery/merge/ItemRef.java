package vaultsnapshot.recovery.merge;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Identifies an item or mount across the three states of the merge: before the incident, after it,
 * and now.
 *
 * @param id an ID that stays the same when the item is moved or renamed. If the server assigns IDs,
 *     a different item with the same name has a different ID
 * @param path the item's path before the incident, which is only used to select and show the item
 * @param otherPaths further paths that select the item, such as its path after the incident
 */
public record ItemRef(String id, FullPath path, List<FullPath> otherPaths) {
  public static ItemRef of(String id, FullPath path) {
    return new ItemRef(id, path, List.of());
  }

  static ItemRef of(ItemRecord record) {
    return of(record.id(), new FullPath(record.path()));
  }

  public ItemRef withOtherPath(FullPath other) {
    Stream<FullPath> paths = Stream.concat(otherPaths.stream(), Stream.of(other));
    return other.equals(path) ? this : new ItemRef(id, path, paths.toList());
  }

  ItemRef withOtherPath(Optional<FullPath> other) {
    return other.map(this::withOtherPath).orElse(this);
  }

  public Stream<FullPath> paths() {
    return Stream.concat(Stream.of(path), otherPaths.stream());
  }

  /** Returns only the path, because the ID can contain the hash of a secret. */
  @Override
  public String toString() {
    return path.text();
  }
}
