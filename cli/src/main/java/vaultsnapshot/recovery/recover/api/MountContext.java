package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.ServerProducts;

/**
 * The inputs for recovering one mount's items through the API: the mount in the snapshot, the mount
 * in the running cluster that receives the items, and the user's selection. Item names in this
 * class are paths relative to the mount.
 */
public final class MountContext {
  public final RecoveryRequest request;
  public final SnapshotMounts oldMounts;
  public final NamespacedMount oldMount;
  public final MountClient targetMount;
  private final Selection mountSelection;
  private final Predicate<String> trySelectToRead;

  /** Tests whether a full target path was excluded, or isn't in the saved plan being applied. */
  private final Predicate<String> isDropped;

  /** Computed once, because each item needs it, and a request can have 100,000 paths. */
  private final boolean hasOtherTarget;

  public MountContext(
      RecoveryRequest request,
      SnapshotMounts oldMounts,
      NamespacedMount oldMount,
      MountClient targetMount,
      Selection mountSelection,
      Predicate<String> trySelectToRead,
      Predicate<String> isDropped) {
    this.request = request;
    this.oldMounts = oldMounts;
    this.oldMount = oldMount;
    this.targetMount = targetMount;
    this.mountSelection = mountSelection;
    this.trySelectToRead = trySelectToRead;
    this.isDropped = isDropped;
    this.hasOtherTarget = mountSelection.paths().stream().anyMatch(RequestedPath::hasOtherTarget);
  }

  public NamespaceReader oldNamespace() {
    return oldMounts.namespaceReaderOf(oldMount);
  }

  public ServerProducts products() throws IOException, InterruptedException {
    return new ServerProducts(oldNamespace().isOpenBao(), targetMount.api().isOpenBao());
  }

  /** The mount itself has the empty name. */
  public List<String> requestedNames() {
    return mountSelection.paths().stream()
        .map(path -> path.path().substring(oldMount.fullPathText().length()))
        .toList();
  }

  public boolean overlapsRequestedName(String prefix) {
    return requestedNames().stream()
        .anyMatch(name -> name.startsWith(prefix) || prefix.startsWith(name));
  }

  /** Returns whether to read an item, and records which paths and exclusions match it. */
  public boolean trySelectToRead(String name) {
    return trySelectToRead.test(oldMount.fullPathText() + name);
  }

  /**
   * Returns whether this run tries to recover an item, through the API or in a pause. This tests
   * the whole request, because another planner may handle the item. It has no side effect.
   */
  public boolean isSelected(String name) {
    return request.selection().selects(oldMount.fullPathText() + name)
        && !isDropped.test(targetMount.fullPath() + targetOf(name));
  }

  /** Returns whether the user requested the item itself, and not only a prefix of it. */
  public boolean hasExactPath(String name) {
    return mountSelection.hasExactPath(oldMount.fullPathText() + name);
  }

  /** Returns whether {@code --to} sends the items to another path. */
  public boolean hasOtherTarget() {
    return hasOtherTarget;
  }

  /** Returns the path that an item is written to, relative to the mount in the running cluster. */
  public String targetOf(String name) {
    String path = oldMount.fullPathText() + name;
    List<RequestedPath> requestedPaths = mountSelection.pathsSelecting(path);
    if (requestedPaths.isEmpty() || !requestedPaths.getFirst().hasOtherTarget()) {
      return name;
    }
    return requestedPaths.getFirst().targetOf(path).substring(targetMount.fullPath().length());
  }

  /** Returns an item's path in the snapshot, relative to the user's namespace. */
  public String displayPath(String name) {
    return request.relativePath(oldMount.fullPathText() + name);
  }
}
