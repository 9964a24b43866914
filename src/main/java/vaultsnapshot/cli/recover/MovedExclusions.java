package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveMounts;

/**
 * Lets {@code --exclude} take a path in a moved mount as the plan prints it. The plan lists such an
 * item at its current path, but items are selected by their paths in the snapshot.
 */
final class MovedExclusions {
  private MovedExclusions() {}

  /**
   * Returns the exclusions that are only valid if a requested mount has moved.
   *
   * @throws InvalidInputException if the cluster already shows that one is a mistake, so that
   *     nobody enters unseal keys for nothing
   */
  static List<String> candidates(RecoveryRequest request) throws IOException, InterruptedException {
    List<String> outside = outside(request);
    for (String exclusion : outside) {
      Optional<String> mount =
          LiveMount.find(request.api(), request.show(exclusion)).map(LiveMount::fullPath);
      if (mount.isEmpty()
          || request.selection().paths().stream()
              .allMatch(path -> path.path().startsWith(mount.get()))) {
        throw RecoverArguments.strayExclusion();
      }
    }
    return outside;
  }

  /** Returns the request with each exclusion in a moved mount at its path in the snapshot. */
  static RecoveryRequest resolve(RecoveryRequest request, OpenSnapshot snapshot)
      throws IOException, InterruptedException {
    List<String> outside = outside(request);
    if (outside.isEmpty()) {
      return request;
    }
    List<WantedPath> paths = request.selection().paths();
    SnapshotMounts older = new SnapshotMounts(snapshot);
    LiveMounts live = new LiveMounts(request.api());
    Set<String> excluded = new HashSet<>(request.selection().excluded());
    for (NamespacedMount mount :
        paths.stream().flatMap(path -> older.owning(path.path()).stream()).distinct().toList()) {
      String now = live.find(mount).map(LiveMount::fullPath).orElse(mount.pathText());
      for (String exclusion : outside.stream().filter(path -> path.startsWith(now)).toList()) {
        String old = mount.pathText() + exclusion.substring(now.length());
        if (RecoverArguments.isWithin(paths, WantedPath.of(old))) {
          excluded.remove(exclusion);
          excluded.add(old);
        }
      }
    }
    return request.with(new Selection(paths, excluded));
  }

  private static List<String> outside(RecoveryRequest request) {
    // A search narrows the selection, but keeps the exclusions for all typed paths.
    return request.selection().excluded().stream()
        .filter(path ->
            Stream.of(request.selection(), request.typed())
                .noneMatch(each -> RecoverArguments.isWithin(each.paths(), WantedPath.of(path))))
        .toList();
  }
}
