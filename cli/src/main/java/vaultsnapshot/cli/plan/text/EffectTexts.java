package vaultsnapshot.cli.plan.text;

/**
 * Says whether {@code recover} or {@code undo} has changed the cluster. A command can apply several
 * plans, so only its record of the writes knows that, and no error message may claim it.
 */
public final class EffectTexts {
  public static final String UNCHANGED = "Nothing was changed.";

  private EffectTexts() {}

  /** For a plan that writes nothing, perhaps after an earlier one that did. */
  static String ofPlanWithoutWrites(boolean hasSentWrites) {
    return hasSentWrites ? "Nothing else was changed." : UNCHANGED;
  }

  /**
   * For a command that an error or Ctrl-C has stopped.
   *
   * @param mayHaveLeftPause whether the quotas of a pause may still be in the cluster
   */
  public static String ofStoppedCommand(boolean hasSentWrites, boolean mayHaveLeftPause) {
    if (hasSentWrites) {
      return "The command stopped after it had sent writes.";
    }
    return mayHaveLeftPause
        ? "The command stopped. No data was written, but the pause's quotas may remain."
        : "The command stopped. " + UNCHANGED;
  }
}
