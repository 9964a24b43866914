package vaultsnapshot.recovery.recover.plan;

import vaultsnapshot.recovery.write.compare.Difference;

/** What happens to an item. */
public record Decision(Action action, Difference difference) {
  public enum Action {
    ADD,
    REPLACE,
    /** It differs, but the user hasn't asked to replace it. */
    KEEP,
    /** Nothing is written, but the difference names what stays different. */
    NONE,
    /** It is the same, but Vault will delete it. */
    EXPIRES,
    /** It can't be written. The remark says why. */
    REFUSE
  }

  /**
   * Decides for all kinds of items. A named item shows that the user wants it back, but not that
   * Vault may lose a value.
   */
  public static Decision of(Difference difference, boolean isNamed, boolean overwrite) {
    if (difference.state() == Difference.State.LOSES_VALUE && isNamed && !overwrite) {
      String reason =
          (difference.marks().contains(Difference.Mark.CREATED_AGAIN)
                  ? "It was created again. "
                  : "")
              + "It has another value now, and Vault keeps no old version of it. To replace it, add --overwrite.";
      return new Decision(
          Action.REFUSE, Difference.because(reason).marked(Difference.Mark.NEEDS_OVERWRITE));
    }
    boolean mayReplace = isNamed || overwrite;
    Action action =
        switch (difference.state()) {
          case MISSING -> Action.ADD;
          case DIFFERENT, LOSES_VALUE -> mayReplace ? Action.REPLACE : Action.KEEP;
          case SAME -> withoutWrite(difference, mayReplace);
          case FINAL -> Action.REFUSE;
        };
    return new Decision(action, difference);
  }

  private static Action withoutWrite(Difference difference, boolean mayReplace) {
    if (!mayReplace && !difference.problems().isEmpty()) {
      return Action.KEEP;
    }
    return difference.remarks().isEmpty() ? Action.NONE : Action.EXPIRES;
  }

  public static Decision refusal(String reason) {
    return new Decision(Action.REFUSE, Difference.because(reason));
  }

  public boolean writes() {
    return action == Action.ADD || action == Action.REPLACE;
  }

  /** Returns whether the user expects the old item afterwards. */
  public boolean promisesItem() {
    return action != Action.KEEP && action != Action.REFUSE;
  }
}
