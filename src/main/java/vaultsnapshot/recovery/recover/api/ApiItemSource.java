package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.Products;

/** A mount of a snapshot, the live mount that gets its items, and which of them the user wants. */
public final class ApiItemSource {
  public final RecoveryRequest request;
  public final SnapshotMounts older;
  public final NamespacedMount mount;
  public final LiveMount live;
  private final Selection selection;
  private final Predicate<String> search;
  private final Predicate<String> isWithheld;

  /** Computed once, because it is needed for each item, and an undo can have 100,000 paths. */
  private final boolean isCopy;

  /**
   * @param selection has only paths in this mount
   * @param search is called with the complete path of each item, and returns whether it is wanted
   */
  public ApiItemSource(
      RecoveryRequest request,
      SnapshotMounts older,
      NamespacedMount mount,
      LiveMount live,
      Selection selection,
      Predicate<String> search,
      Predicate<String> isWithheld) {
    this.request = request;
    this.older = older;
    this.mount = mount;
    this.live = live;
    this.selection = selection;
    this.search = search;
    this.isWithheld = isWithheld;
    this.isCopy = selection.paths().stream().anyMatch(WantedPath::isCopy);
  }

  public Namespace home() {
    return older.home(mount);
  }

  public Products products() throws IOException, InterruptedException {
    return new Products(home().isOfOpenBao(), live.api().isOpenBao());
  }

  /** Returns the typed paths below the mount. The mount itself is an empty text. */
  public List<String> typedNames() {
    return selection.paths().stream()
        .map(path -> path.path().substring(mount.pathText().length()))
        .toList();
  }

  /** Returns whether a requested path is under this prefix, or contains it. */
  public boolean touches(String folder) {
    return typedNames().stream()
        .anyMatch(name -> name.startsWith(folder) || folder.startsWith(name));
  }

  /** Notes that the snapshot has an item, and returns whether to read it. */
  public boolean wants(String name) {
    return search.test(mount.pathText() + name);
  }

  /** Returns whether this run tries to bring an item back, in any way. */
  public boolean selects(String name) {
    return request.selection().contains(mount.pathText() + name)
        && !isWithheld.test(live.fullPath() + targetOf(name));
  }

  public boolean isNamed(String name) {
    return selection.names(mount.pathText() + name);
  }

  /** Returns whether the items go to another path than their own. */
  public boolean isCopy() {
    return isCopy;
  }

  /** Returns where an item goes, below the live mount. */
  public String targetOf(String name) {
    String path = mount.pathText() + name;
    List<WantedPath> wanted = selection.pathsOf(path);
    if (wanted.isEmpty() || !wanted.getFirst().isCopy()) {
      return name;
    }
    return wanted.getFirst().targetOf(path).substring(live.fullPath().length());
  }

  /** Returns an item's path in the snapshot as the user types it. */
  public String show(String name) {
    return request.show(mount.pathText() + name);
  }
}
