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
 * @param api the client for the running cluster. Its namespace is the one that the user's paths are
 *     relative to
 * @param typed the paths on the command line, without those from a {@code --paths} file
 * @param oldCredentials the items whose credentials are reverted too ({@code --old-credentials})
 * @param version the version of a single KV secret to recover; empty for the newest version
 */
public record RecoveryRequest(
    DataApi api,
    Selection selection,
    Selection typed,
    Selection oldCredentials,
    Optional<Long> version,
    Set<Permission> permissions) {

  /** An option by which the user allows {@code recover} to do more than it does by default. */
  public enum Permission {
    /** Overwrite current values, even if that destroys them. */
    OVERWRITE,
    /**
     * Recover a disabled mount as a whole in a pause, even if the API could write its data ({@code
     * --whole}).
     */
    WHOLE,
    /**
     * Pause clients so that items keep their original IDs, even if nothing else needs a pause
     * ({@code --exact}).
     */
    EXACT,
    /**
     * Overwrite current values as {@link #OVERWRITE} does, but only for items that the user
     * selected by their own paths, and not by a prefix.
     */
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
   * Returns whether the run only recovers missing items. That is the case if all paths are prefixes
   * and {@code --overwrite} isn't given, because an item that differs may have been changed on
   * purpose.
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
   * Converts a path that includes its namespace to the form that the user types: relative to the
   * user's namespace, or with a leading slash if it is outside that namespace.
   */
  public String show(String path) {
    return new FullPath(path).typedIn(api.namespace());
  }
}
