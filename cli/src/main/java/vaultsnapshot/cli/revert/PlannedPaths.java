package vaultsnapshot.cli.revert;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Stores all full paths of a run's plan in {@code planned.json}, so that {@link EarlierRuns} can
 * leave out the runs that have nothing to do with an undo. {@code revert.txt} lists only ten paths,
 * only a run with a backup has a {@code --paths} file, and both files omit the namespace.
 */
final class PlannedPaths {
  private static final String PATHS_FIELD = "paths";

  private static final Pattern TUNE_PATH_PATTERN = Pattern.compile("sys/(?:mounts/)?(.+/)tune$");

  private PlannedPaths() {}

  static void save(RunDirectory directory, List<PlannedChange> changes) {
    List<String> paths =
        changes.stream()
            .flatMap(
                change -> Stream.concat(Stream.of(change.path()), change.pathsToWrite().stream()))
            .map(FullPath::text)
            .distinct()
            .toList();
    try {
      directory.write(directory.plannedPathsFile(), Json.of(PATHS_FIELD, paths).toString());
    } catch (IOException unwritable) {
      // Without the file, every undo of this period reminds the user of the run.
    }
  }

  /** Returns false only if the file shows that an undo selects none of the run's paths. */
  static boolean mayOverlap(RunDirectory directory, UndoSelection selection) {
    List<FullPath> paths = read(directory);
    return paths.isEmpty() || paths.stream().anyMatch(path -> selects(selection, path));
  }

  private static List<FullPath> read(RunDirectory directory) {
    if (!Files.isRegularFile(directory.plannedPathsFile())) {
      return List.of();
    }
    try {
      return Json.parseObject(Files.readString(directory.plannedPathsFile())).stream()
          .flatMap(json -> Json.textList(json, PATHS_FIELD).stream())
          .map(FullPath::new)
          .toList();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  private static boolean selects(UndoSelection selection, FullPath path) {
    // Selecting kv/ also selects sys/mounts/kv/tune, so the mount is the item's alternative path.
    FullPath mountOrSamePath =
        new FullPath(TUNE_PATH_PATTERN.matcher(path.text()).replaceFirst("$1"));
    // The file has no IDs, so the path stands in for one.
    ItemRef item = new ItemRef(/* id= */ path.text(), path, List.of(mountOrSamePath));

    // The file doesn't say which paths are mounts, so try the path and each parent as one. The undo
    // may select something inside the path, the path itself, or the mount around it.
    return selection.selectsInside(path)
        || path.selfAndParents().stream()
            .anyMatch(mount -> selection.selectsItemOrMount(mount, item));
  }
}
