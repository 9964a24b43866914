package vaultsnapshot.recovery.merge;

/**
 * Options for merging entities and groups.
 *
 * @param overwritesExisting whether changes to existing entities and groups are reverted too. Even
 *     if they aren't, existing ones regain their memberships with recovered ones
 * @param keepsOriginalIds whether recovered entities and groups get their original IDs. A pause can
 *     do that, but Vault's API can't
 * @param matchesByName whether entities and groups are matched by name alone, because the snapshot
 *     is from another cluster, which shares no IDs with the running one
 */
public record IdentityMergeOptions(
    boolean overwritesExisting, boolean keepsOriginalIds, boolean matchesByName) {
  public static final IdentityMergeOptions UNDO = new IdentityMergeOptions(true, true, false);

  /** Returns whether a recovered entity or group may replace a newer one with the same name. */
  boolean replacesSameNamed() {
    return overwritesExisting && keepsOriginalIds;
  }

  /**
   * Returns whether a copy gets the aliases and memberships that it lacks. The API writes those
   * after it has created the copy, so an interrupted run can leave it without them.
   */
  public boolean finishesCopies() {
    return !replacesSameNamed() && !matchesByName;
  }
}
