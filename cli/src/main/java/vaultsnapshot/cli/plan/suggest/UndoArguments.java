package vaultsnapshot.cli.plan.suggest;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The arguments of {@code undo}, named as in a saved plan. Paths include their namespace.
 *
 * @param paths the paths given with {@code --path}
 * @param lines the paths listed in the {@code --paths} file, one on each line
 * @param revertsRun true if the file lists only an earlier run's writes, to revert them. Otherwise
 *     absent, so that the MACs of older plans stay valid
 * @param ignoresNewerVersions the answer to a question that only plans of 0.18 have. It changes
 *     nothing, but is part of such a file's MACs
 */
public record UndoArguments(
    List<String> paths,
    List<String> lines,
    List<String> exclude,
    List<String> oldCredentials,
    boolean exact,
    TimeWindow window,
    Optional<Boolean> revertsRun,
    Optional<Boolean> ignoresNewerVersions) {

  public UndoArguments excluding(FullPath path) {
    return new UndoArguments(
        paths,
        lines,
        Stream.concat(exclude.stream(), Stream.of(path.text())).toList(),
        oldCredentials,
        exact,
        window,
        revertsRun,
        ignoresNewerVersions);
  }

  public UndoArguments withWindow(TimeWindow other) {
    return new UndoArguments(
        paths, lines, exclude, oldCredentials, exact, other, revertsRun, ignoresNewerVersions);
  }

  /** Returns what to compare: the requested paths, or the whole namespace if there are none. */
  public DiffScope scope(String namespace) {
    return new DiffScope(
        FullPath.namespacePrefix(namespace),
        Stream.concat(paths.stream(), lines.stream())
            .map(path -> new FullPath(path).relativeTo(namespace))
            .toList());
  }

  public UndoSelection toSelection(String namespace) {
    return new UndoSelection(
        namespace,
        toFullPaths(paths),
        toFullPaths(lines),
        toFullPaths(exclude),
        toFullPaths(oldCredentials),
        /* unwritableIds= */ Set.of(),
        DroppedPaths.NOTHING);
  }

  private static Set<FullPath> toFullPaths(List<String> paths) {
    return paths.stream().map(FullPath::new).collect(Collectors.toSet());
  }
}
