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
 * The file with all paths of a run's plan, by which {@link EarlierRuns} tells whether the run
 * concerns an undo. {@code revert.txt} names only a few, and only a run with a backup has a file
 * for {@code --paths}. Both of those omit the namespace.
 */
final class PlannedPaths {
  private static final String PATHS_FIELD = "paths";

  private static final Pattern TUNE_PATH_PATTERN = Pattern.compile("sys/(?:mounts/)?(.+/)tune$");

  private PlannedPaths() {}

  static void save(RunDirectory directory, List<PlannedChange> changes) {
    List<String> paths =
        changes.stream()
            .flatMap(
                change -> Stream.concat(Stream.of(change.path()), change.writtenPaths().stream()))
            .map(FullPath::text)
            .distinct()
            .toList();
    try {
      directory.write(directory.plannedPathsFile(), Json.of(PATHS_FIELD, paths).toString());
    } catch (IOException unwritable) {
      // Without the file, the run concerns every undo.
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
          .flatMap(json -> Json.texts(json, PATHS_FIELD).stream())
          .map(FullPath::new)
          .toList();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  private static boolean selects(UndoSelection selection, FullPath path) {
    // A mount's path also selects its tuning.
    FullPath tunedMount = new FullPath(TUNE_PATH_PATTERN.matcher(path.text()).replaceFirst("$1"));
    ItemRef item = new ItemRef(path.text(), path, List.of(tunedMount));
    return selection.selectsPartOf(path)
        || path.selfAndParents().stream()
            .anyMatch(mount -> selection.wantsItemOfDeletedMount(mount, item));
  }
}
