package vaultsnapshot.recovery.recover;

import java.util.Set;

/**
 * How the snapshot of a plan was selected.
 *
 * @param isChosen false if a search has reached the snapshot. The request can then have only some
 *     of the typed paths
 * @param knownExclusions the exclusions that a newer snapshot has shown to be spelled correctly
 */
public record Origin(boolean isChosen, Set<String> knownExclusions) {
  public static final Origin CHOSEN = new Origin(true, Set.of());

  public static Origin searched(Set<String> knownExclusions) {
    return new Origin(false, knownExclusions);
  }
}
