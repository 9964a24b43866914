package vaultsnapshot.recovery.recover.model;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * What a user wants to recover.
 *
 * @param api reaches the cluster. Its namespace is the one in which the user types paths
 * @param typed the paths on the command line, without those from a file
 * @param oldCredentials the items whose credentials are reverted too
 * @param version a version of a single secret, instead of the newest
 */
public record RecoveryRequest(
    DataApi api,
    Selection selection,
    Selection typed,
    Selection oldCredentials,
    Optional<Long> version,
    Set<Permission> permissions) {

  /** What the user allows. */
  public enum Permission {
    /** Overwrite current values, even if that destroys them. */
    OVERWRITE,
    /** Bring mounts back as a whole, also if the API could write their data. */
    WHOLE,
    /** Pause the clients so that items keep their IDs, also if nothing else needs a pause. */
    EXACT,
    /** Like {@link #OVERWRITE}, for the items that the user has named by their own paths. */
    OVERWRITE_NAMED
  }

  public boolean may(Permission permission) {
    return permissions.contains(permission);
  }

  public boolean overwrite() {
    return may(Permission.OVERWRITE);
  }

  public boolean overwrites(String item) {
    return overwrite() || (may(Permission.OVERWRITE_NAMED) && selection.names(item));
  }

  /**
   * Without {@code --overwrite}, a folder only gets its missing items, because another value can be
   * later work.
   */
  public boolean onlyRefills(List<WantedPath> paths) {
    return !overwrite() && paths.stream().allMatch(WantedPath::isFolder);
  }

  public RecoveryRequest with(Selection other) {
    return new RecoveryRequest(api, other, typed, oldCredentials, version, permissions);
  }

  public RecoveryRequest with(Permission added) {
    Set<Permission> all = EnumSet.of(added);
    all.addAll(permissions);
    return new RecoveryRequest(api, selection, typed, oldCredentials, version, all);
  }

  /**
   * Returns a complete path as the user types it. Outside their namespace, it has a slash in front.
   */
  public String show(String path) {
    return new FullPath(path).typedIn(api.namespace());
  }
}
