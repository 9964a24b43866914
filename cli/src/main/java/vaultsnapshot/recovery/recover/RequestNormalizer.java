package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Rewrites the user's paths to their spelling in the snapshot. Only the snapshot shows which part
 * of a path is a namespace, and in what form the server stored a name.
 */
record RequestNormalizer(SnapshotMounts oldMounts) {
  /** Covers all requested paths, those on the command line, and those of --old-credentials. */
  RecoveryRequest normalize(RecoveryRequest typed) throws IOException {
    return new RecoveryRequest(
        typed.api(),
        normalizeSelection(typed.selection()),
        normalizeSelection(typed.commandLineSelection()),
        normalizeSelection(typed.oldCredentialsSelection()),
        typed.kvVersion(),
        typed.options(),
        typed.kvChoice());
  }

  private Selection normalizeSelection(Selection typed) throws IOException {
    List<RequestedPath> paths = typed.paths().stream().map(this::normalizeSyntax).toList();
    List<String> exclusions =
        typed.exclusions().stream()
            .map(path -> normalizeSyntax(RequestedPath.of(path)).path())
            .toList();

    Set<String> allPaths =
        Stream.concat(paths.stream().map(RequestedPath::path), exclusions.stream())
            .collect(Collectors.toSet());
    Map<String, String> spellings = new CanonicalPaths(oldMounts).resolve(allPaths);
    UnaryOperator<String> toStoredSpelling = path -> spellings.getOrDefault(path, path);
    return new Selection(
        paths.stream()
            .map(path -> path.withSnapshotPath(toStoredSpelling.apply(path.path())))
            .toList(),
        exclusions.stream().map(toStoredSpelling).toList());
  }

  private RequestedPath normalizeSyntax(RequestedPath typed) {
    String namespace = oldMounts.namespacePathOf(typed.path());
    RequestedPath path = typed.normalizedInNamespace(FullPath.namespacePrefix(namespace));
    Optional<NamespacedMount> mount = oldMounts.findMountOf(path.path());
    return mount.isPresent() && Router.isMountPath(path, mount.get()) ? path.asPrefix() : path;
  }
}
