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
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;

/**
 * Corrects typed paths for one snapshot, such as {@code kv/data/app} to {@code kv/app}. A path is
 * left alone if the snapshot has an item at or below it.
 */
public final class PathCorrections {
  private PathCorrections() {}

  /** Returns a correction for each path that needs one. Paths are relative to the namespace. */
  public static List<PathCorrection> findCorrections(
      UnsealedSnapshot snapshot, String namespace, Collection<String> typed) throws IOException {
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
   * The map has {@code KV v1} or {@code KV v2} by each engine's full path.
   */
  public static Optional<PathCorrection> correctKvPath(
      Map<String, String> kvKindsByPath, String namespace, String typed) {
    // Vault and OpenBao differ only for SSH engines, so either value works here.
    return new PathCorrector(kvKindsByPath, namespace, /* isOpenBao= */ false).correct(typed);
  }

  /** Returns whether a path has a policy's wildcard: a + segment or a final *. */
  public static boolean hasWildcard(String path) {
    return ("/" + path + "/").contains("/+/") || path.endsWith("*");
  }

  /** Returns the advice for a path at which a command found nothing. */
  public static Optional<String> correctionAdvice(
      UnsealedSnapshot snapshot, String namespace, String typed) throws IOException {
    return findCorrections(snapshot, namespace, List.of(typed)).stream()
        .findFirst()
        .map(correction -> correction.advice(namespace));
  }

  private static List<PathCorrection> findCorrections(
      SnapshotMounts mounts, String namespace, Collection<String> typed) throws IOException {
    Map<String, String> mountKinds = new HashMap<>();
    mounts
        .all()
        .forEach(mount ->
            mountKinds.put(mount.fullPathText(), ItemTable.mountKindOf(mount.tableEntry())));
    PathCorrector corrector =
        new PathCorrector(mountKinds, namespace, mounts.namespace("").orElseThrow().isOpenBao());
    List<PathCorrection> corrections =
        typed.stream().distinct().flatMap(path -> corrector.correct(path).stream()).toList();
    Function<PathCorrection, String> toTypedPrefix =
        correction -> FullPath.of(namespace, correction.typedPath()).asPrefix().text();
    Set<String> prefixesWithItems =
        findPrefixesWithItems(
            mounts, corrections.stream().map(toTypedPrefix).collect(Collectors.toSet()));
    return corrections.stream()
        .filter(correction -> !prefixesWithItems.contains(toTypedPrefix.apply(correction)))
        .toList();
  }

  /** Returns the prefixes that have an item at or below them, after one pass over their mounts. */
  private static Set<String> findPrefixesWithItems(SnapshotMounts mounts, Set<String> prefixes)
      throws IOException {
    List<String> storagePrefixes =
        prefixes.stream()
            .flatMap(prefix -> mounts.findMountOf(prefix).stream())
            .flatMap(mount -> mounts.itemPrefixesOf(mount).stream())
            .distinct()
            .toList();
    Set<String> prefixesWithItems = new HashSet<>();
    ItemPaths.scan(
        mounts.snapshot(),
        storagePrefixes,
        (path, _) ->
            PathPrefixes.selfAndParents(path + "/").stream()
                .filter(prefixes::contains)
                .forEach(prefixesWithItems::add));
    return prefixesWithItems;
  }
}
