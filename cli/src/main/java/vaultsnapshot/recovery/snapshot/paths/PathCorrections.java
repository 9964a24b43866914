package vaultsnapshot.recovery.snapshot.paths;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;

/** Corrects typed paths for one snapshot, in which an item with exactly the typed name wins. */
public final class PathCorrections {
  private PathCorrections() {}

  /**
   * Returns the corrections of those paths that mean another one.
   *
   * @param typed paths that are relative to the namespace
   */
  public static List<PathCorrection> findCorrections(
      OpenSnapshot snapshot, String namespace, Collection<String> typed) throws IOException {
    try {
      return typed.isEmpty()
          ? List.of()
          : findCorrections(new SnapshotMounts(snapshot), namespace, typed);
    } catch (DamagedArchiveException damaged) {
      // The damaged record could be the typed item. The command itself reports the damage.
      return List.of();
    }
  }

  /**
   * Corrects a path without a snapshot, so the caller must check that no secret has the typed name.
   *
   * @param engines each KV engine's kind, by its full path
   */
  public static Optional<PathCorrection> correctKvPath(
      Map<String, String> engines, String namespace, String typed) {
    return new PathCorrector(engines, namespace, /* openBao= */ false).correct(typed);
  }

  /** Returns whether a path has a policy's wildcard: a + segment or a final *. */
  public static boolean hasWildcard(String path) {
    return ("/" + path + "/").contains("/+/") || path.endsWith("*");
  }

  /** Returns the advice for a path at which a command found nothing. */
  public static Optional<String> advice(OpenSnapshot snapshot, String namespace, String typed)
      throws IOException {
    return findCorrections(snapshot, namespace, List.of(typed)).stream()
        .findFirst()
        .map(each -> each.advice(namespace));
  }

  private static List<PathCorrection> findCorrections(
      SnapshotMounts mounts, String namespace, Collection<String> typed) throws IOException {
    Map<String, String> kinds = new HashMap<>();
    mounts.all().forEach(mount -> kinds.put(mount.pathText(), ItemTable.kindOf(mount.entry())));
    PathCorrector corrector =
        new PathCorrector(kinds, namespace, mounts.namespace("").orElseThrow().isOpenBao());
    List<PathCorrection> all =
        typed.stream().distinct().flatMap(path -> corrector.correct(path).stream()).toList();
    Function<PathCorrection, String> asTyped =
        each -> FullPath.of(namespace, each.typedPath()).asPrefix().text();
    Set<String> existing =
        findExisting(mounts, all.stream().map(asTyped).collect(Collectors.toSet()));
    return all.stream().filter(each -> !existing.contains(asTyped.apply(each))).toList();
  }

  /** Returns the prefixes that have an item at or below them, after one pass over their mounts. */
  private static Set<String> findExisting(SnapshotMounts mounts, Set<String> prefixes)
      throws IOException {
    List<String> stores =
        prefixes.stream()
            .flatMap(prefix -> mounts.findMountOf(prefix).stream())
            .flatMap(mount -> mounts.storagePrefixesOf(mount).stream())
            .distinct()
            .toList();
    Set<String> existing = new HashSet<>();
    ItemPaths.scan(
        mounts.snapshot(),
        stores,
        (path, _) ->
            PathPrefixes.selfAndParents(path + "/").stream()
                .filter(prefixes::contains)
                .forEach(existing::add));
    return existing;
  }
}
