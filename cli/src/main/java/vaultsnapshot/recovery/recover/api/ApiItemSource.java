package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.SourceAndTargetProducts;

/**
 * The inputs for recovering one mount's items through the API: the mount in the snapshot, the mount
 * in the running cluster that receives the items, and the user's selection. Item names in this
 * class are paths relative to the mount.
 */
public final class ApiItemSource {
  public final RecoveryRequest request;
  public final SnapshotMounts older;
  public final NamespacedMount mount;
  public final LiveMount liveMount;
  private final Selection selection;
  private final Predicate<String> recordAndTestPath;
  private final Predicate<String> isLeftOut;

  /** Computed once, because each item needs it, and a request can have 100,000 paths. */
  private final boolean hasOtherTarget;

  /**
   * Creates the inputs for one mount.
   *
   * @param selection the part of the user's selection that lies in this mount
   * @param recordAndTestPath takes the full path of each item found, and tells whether to read it
   * @param isLeftOut tests whether the user has dropped a target path from the plan
   */
  public ApiItemSource(
      RecoveryRequest request,
      SnapshotMounts older,
      NamespacedMount mount,
      LiveMount liveMount,
      Selection selection,
      Predicate<String> recordAndTestPath,
      Predicate<String> isLeftOut) {
    this.request = request;
    this.older = older;
    this.mount = mount;
    this.liveMount = liveMount;
    this.selection = selection;
    this.recordAndTestPath = recordAndTestPath;
    this.isLeftOut = isLeftOut;
    this.hasOtherTarget = selection.paths().stream().anyMatch(RequestedPath::hasOtherTargetPath);
  }

  public Namespace namespace() {
    return older.namespaceContaining(mount);
  }

  public SourceAndTargetProducts products() throws IOException, InterruptedException {
    return new SourceAndTargetProducts(namespace().isOpenBao(), liveMount.api().isOpenBao());
  }

  /** Returns the requested paths, relative to the mount. The mount itself is an empty string. */
  public List<String> requestedNames() {
    return selection.paths().stream()
        .map(path -> path.path().substring(mount.pathText().length()))
        .toList();
  }

  public boolean overlapsRequestedPath(String prefix) {
    return requestedNames().stream()
        .anyMatch(name -> name.startsWith(prefix) || prefix.startsWith(name));
  }

  /** Records that the snapshot has this item, and returns whether to read it. */
  public boolean recordAndTestWanted(String name) {
    return recordAndTestPath.test(mount.pathText() + name);
  }

  /**
   * Returns whether this run tries to recover an item, through the API or in a pause. This tests
   * the whole request, because another planner may handle the item. It has no side effect.
   */
  public boolean selects(String name) {
    return request.selection().contains(mount.pathText() + name)
        && !isLeftOut.test(liveMount.fullPath() + targetOf(name));
  }

  public boolean isRequestedByExactPath(String name) {
    return selection.hasExactPath(mount.pathText() + name);
  }

  /** Returns whether {@code --to} sends the items to another path. */
  public boolean hasOtherTarget() {
    return hasOtherTarget;
  }

  /** Returns the path that an item is written to, relative to the mount in the running cluster. */
  public String targetOf(String name) {
    String path = mount.pathText() + name;
    List<RequestedPath> wantedPaths = selection.pathsSelecting(path);
    if (wantedPaths.isEmpty() || !wantedPaths.getFirst().hasOtherTargetPath()) {
      return name;
    }
    return wantedPaths.getFirst().targetOf(path).substring(liveMount.fullPath().length());
  }

  /** Returns an item's path in the snapshot, relative to the user's namespace. */
  public String displayPath(String name) {
    return request.displayPath(mount.pathText() + name);
  }
}
