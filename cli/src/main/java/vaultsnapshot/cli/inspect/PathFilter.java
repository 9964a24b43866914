package vaultsnapshot.cli.inspect;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.paths.PathCorrection;
import vaultsnapshot.recovery.snapshot.paths.PathCorrections;

/**
 * The {@code --path} options of {@code diff}. Only a snapshot shows which of a path's segments are
 * namespaces and mounts, so the filter learns from each pair of snapshots that it is applied to.
 */
final class PathFilter {
  private final String namespace;
  private final List<String> paths;
  private final Set<PathCorrection> corrections = new LinkedHashSet<>();

  PathFilter(String namespace, List<String> typedPaths) {
    this.namespace = namespace;
    this.paths = new ArrayList<>(typedPaths);
  }

  /** Normalizes the filter's policy paths, collects {@link #corrections()}, and compares. */
  SnapshotDiff resolveAndDiff(UnsealedSnapshot before, UnsealedSnapshot after) throws IOException {
    Set<String> namespaces = new HashSet<>(before.namespacePathPrefixes());
    namespaces.addAll(after.namespacePathPrefixes());
    paths.replaceAll(path ->
        PolicyName.normalizePolicyPath(FullPath.of(namespace, path), namespaces)
            .map(policy -> policy.relativeTo(namespace))
            .orElse(path));
    corrections.addAll(PathCorrections.findCorrections(before, namespace, paths));
    return SnapshotDiff.betweenWithExpiredKv(before, after, scope());
  }

  void requireNamespace(UnsealedSnapshot before, UnsealedSnapshot after) throws IOException {
    String prefix = FullPath.namespacePrefix(namespace);
    if (!prefix.isEmpty() && !before.namespacePathPrefixes().contains(prefix)) {
      after.namespace(namespace); // Throws if the later snapshot lacks the namespace too.
    }
  }

  DiffScope scope() {
    return new DiffScope(FullPath.namespacePrefix(namespace), paths);
  }

  /** Returns what the typed URLs and API paths probably mean, in the snapshots compared so far. */
  Set<PathCorrection> corrections() {
    return corrections;
  }
}
