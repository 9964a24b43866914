package vaultsnapshot.cli.approval;

/**
 * Says which questions a run of {@code recover} or {@code undo} may ask. Scripts pipe their
 * answers, so allowing one more question without a terminal breaks them.
 *
 * @param dryRun whether {@code --dry-run} or {@code --out} was given
 * @param saved whether the run applies a saved plan. The other fields are the options of that name
 */
public record Interaction(
    boolean terminal,
    boolean dryRun,
    boolean yes,
    boolean confirm,
    boolean json,
    boolean out,
    boolean saved) {

  public enum Question {
    /** Whether to apply the plan. */
    APPLY,
    HOST_NAME,
    /** Which paths to exclude. */
    EXCLUDE,
    /** Whether a KV path was meant without its {@code data/}. */
    FIX_PATH,
    /** Whether to use a KV version that Vault still holds, which needs no keys. */
    HELD_VERSION,
    /**
     * Whether to apply a plan that overwrites a named item, although {@code --overwrite} is
     * missing.
     */
    ASSUME_OVERWRITE,
    /** Whether to pause, so that items keep their IDs. */
    KEEP_IDS,
    /** Whether to trust a snapshot with an unexpected seal key. */
    OTHER_SEAL_KEY,
    /** Whether to search older snapshots for paths that this one lacks. */
    SEARCH_ABSENT,
    /** Whether to search older snapshots for another plan. */
    SEARCH_OTHER,
    /** Which interval to undo. */
    PICK_INCIDENT,
    /**
     * Whether to apply, or save for review, a plan that covers more time than the user has typed.
     */
    WIDER_PERIOD
  }

  public boolean allows(Question question) {
    return switch (question) {
      case APPLY -> !dryRun && !yes;
      case HOST_NAME -> !dryRun && !confirm;
      // A narrower plan can write other things than the saved one, such as an entity with a new ID.
      case EXCLUDE, FIX_PATH -> terminal && !saved;
      case ASSUME_OVERWRITE -> isReviewedByPerson();
      case HELD_VERSION, SEARCH_OTHER -> isReviewedByPerson() && !needsSinglePlan();
      case KEEP_IDS -> terminal && !dryRun && !saved;
      case OTHER_SEAL_KEY -> !dryRun;
      case SEARCH_ABSENT -> !dryRun && !needsSinglePlan();
      case PICK_INCIDENT -> terminal && !confirm;
      case WIDER_PERIOD -> out || (terminal && !confirm);
    };
  }

  private boolean isReviewedByPerson() {
    return terminal && !dryRun && !yes && !saved;
  }

  /** Returns whether the run must consist of one plan, so that one document describes it. */
  public boolean needsSinglePlan() {
    return json || out || saved;
  }
}
