package vaultsnapshot.recovery.recover;

import java.util.Set;

/**
 * How the snapshot of a plan was selected.
 *
 * @param isFirstSnapshot false if the snapshot was reached by the automatic search through older
 *     snapshots. The request may then contain only some of the user's paths
 * @param exclusionsMatchedBefore the {@code --exclude} paths that matched something in a newer
 *     snapshot, and so aren't rejected as typos if this snapshot lacks them
 */
public record SearchContext(boolean isFirstSnapshot, Set<String> exclusionsMatchedBefore) {

  public static SearchContext duringSearch(Set<String> matchedBefore) {
    return new SearchContext(/* isFirstSnapshot= */ false, matchedBefore);
  }
}
