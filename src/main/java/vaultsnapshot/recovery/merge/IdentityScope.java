package vaultsnapshot.recovery.merge;

/**
 * Options for merging entities and groups.
 *
 * @param overwrites whether existing entities and groups are reverted too. They always regain their
 *     memberships with recovered ones
 * @param givesOldIds whether the writer can bring an ID back. The API can't
 * @param trustsNames whether the first state comes from another cluster, which shares no ID with
 *     this one
 */
public record IdentityScope(boolean overwrites, boolean givesOldIds, boolean trustsNames) {
  public static final IdentityScope UNDO = new IdentityScope(true, true, false);

  /** Returns whether a recreated entity or group is replaced by its original. */
  boolean replacesNamesakes() {
    return overwrites && givesOldIds;
  }
}
