package vaultsnapshot.cli.approval;

/**
 * Decides which questions a run of {@code recover} or {@code undo} may ask. Scripts pipe in their
 * answers, so allowing a new question without a terminal would break them.
 *
 * @param isDryRun whether {@code --dry-run} or {@code --out} was given
 * @param hasConfirmOption whether {@code --confirm HOST} was given, as in an unattended run
 * @param appliesSavedPlan whether {@code --plan} was given
 */
public record PromptPolicy(
    boolean isOnTerminal,
    boolean isDryRun,
    boolean hasYesOption,
    boolean hasConfirmOption,
    boolean hasJsonOption,
    boolean hasOutOption,
    boolean appliesSavedPlan) {

  public enum Question {
    APPLY,
    /** The cluster's host name, which the user types to confirm a risky plan. */
    HOST_NAME,
    EXCLUDE,
    /** Whether to replace a typed URL, API endpoint or glob with the path that it means. */
    CORRECT_PATH,
    /** Whether to roll back to a KV version that the cluster retains. It needs no unseal keys. */
    RETAINED_VERSION,
    /** Whether to skip the KV secrets of which Vault has a newer version than the snapshot. */
    NEWER_VERSIONS,
    /** Which fields or version of a KV secret to recover, if the user asks to choose. */
    FIELDS_OR_VERSION,
    /** Whether to overwrite an item whose exact path was typed without {@code --overwrite}. */
    ASSUME_OVERWRITE,
    /** Whether to accept a pause (downtime), so that recreated items keep their original IDs. */
    PAUSE_TO_KEEP_IDS,
    /** Whether to trust a snapshot with an unexpected seal key. */
    OTHER_SEAL_KEY,
    /** Whether to search older snapshots for requested paths that the selected snapshot lacks. */
    SEARCH_FOR_ABSENT,
    /** Whether to search older snapshots for one that yields a different plan. */
    SEARCH_FOR_OTHER_PLAN,
    /** Which interval between two snapshots to undo, if the user gave no times. */
    PICK_INCIDENT,
    /** Whether to apply or save an {@code undo} plan that covers more time than was asked for. */
    WIDER_PERIOD
  }

  public boolean mayAsk(Question question) {
    return switch (question) {
      case APPLY -> !isDryRun && !hasYesOption;
      case HOST_NAME -> !isDryRun && !hasConfirmOption;
      // Don't let the user alter a saved plan. With fewer paths, it could write something that
      // wasn't reviewed, such as an entity with a new ID.
      case EXCLUDE, CORRECT_PATH -> isOnTerminal && !appliesSavedPlan;
      case ASSUME_OVERWRITE, FIELDS_OR_VERSION -> mayAdjustPlan();
      case NEWER_VERSIONS -> mayAdjustPlan() && isAttended();
      case RETAINED_VERSION, SEARCH_FOR_OTHER_PLAN -> mayAdjustPlan() && !needsSinglePlan();
      case PAUSE_TO_KEEP_IDS -> isOnTerminal && !isDryRun && !appliesSavedPlan;
      case OTHER_SEAL_KEY -> !isDryRun;
      case SEARCH_FOR_ABSENT -> !isDryRun && !needsSinglePlan();
      case PICK_INCIDENT -> isAttended();
      // This means that a person reviews the plan: at the prompt, or with --out, in the saved file.
      case WIDER_PERIOD -> hasOutOption || isAttended();
    };
  }

  /** Returns whether a person approves the plan of {@code recover}, at the prompt or as a file. */
  public boolean hasReviewer() {
    return hasOutOption || appliesSavedPlan || isApprovedAtPrompt();
  }

  private boolean isApprovedAtPrompt() {
    return isOnTerminal && !hasYesOption;
  }

  /**
   * Returns whether a person is there for further questions. This can't be merged with {@link
   * #isApprovedAtPrompt}: with only {@code --yes}, a person still types the host name, and with
   * only {@code --confirm}, a person still approves the plan of {@code recover}.
   */
  private boolean isAttended() {
    return isOnTerminal && !hasConfirmOption;
  }

  private boolean mayAdjustPlan() {
    return isApprovedAtPrompt() && !isDryRun && !appliesSavedPlan;
  }

  /** A JSON document describes one plan, and a search of older snapshots would produce more. */
  public boolean needsSinglePlan() {
    return hasJsonOption || hasOutOption || appliesSavedPlan;
  }
}
