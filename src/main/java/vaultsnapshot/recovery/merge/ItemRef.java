package vaultsnapshot.recovery.merge;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.ItemPart;

/**
 * Says which item or mount is meant.
 *
 * @param id identifies it, also after it was moved or renamed. Another one with its name has
 *     another ID, where the server gives it one
 * @param path its path before the incident. It is only for people, who choose and read by it
 * @param otherPaths further paths by which people can choose it, such as that after the incident
 */
public record ItemRef(String id, FullPath path, List<FullPath> otherPaths) {
  public static ItemRef of(String id, FullPath path) {
    return new ItemRef(id, path, List.of());
  }

  static ItemRef of(ItemPart part) {
    return of(part.id(), new FullPath(part.path()));
  }

  ItemRef alsoAt(FullPath other) {
    return other.equals(path)
        ? this
        : new ItemRef(id, path, Stream.concat(otherPaths.stream(), Stream.of(other)).toList());
  }

  /** Returns it with the path that it has in another state, if it exists there. */
  ItemRef alsoAt(Optional<FullPath> other) {
    return other.map(this::alsoAt).orElse(this);
  }

  Stream<FullPath> paths() {
    return Stream.concat(Stream.of(path), otherPaths.stream());
  }

  /** Leaves out the ID, which can contain the hash of a secret. */
  @Override
  public String toString() {
    return path.text();
  }
}
