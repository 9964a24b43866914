package vaultsnapshot.recovery.merge;

/**
 * How far the merge of entities and groups goes.
 *
 * @param overwrites whether those that exist are reverted too. They always get their links to those
 *     that are recovered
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
