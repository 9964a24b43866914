package vaultsnapshot.cli.terminal;

/** What a text is for, from which {@link OutputMode} decides where it goes. */
public enum TextKind {
  /** The step that is running. */
  PROGRESS,
  /** The snapshot that is being read. */
  CHOSEN_SNAPSHOT,
  /** A change, loss, downtime, warning or failure. A text without a kind counts as this. */
  ESSENTIAL,
  /** Background or an alternative, which the user doesn't need in order to judge the plan. */
  EXPLANATION,
  /** How to revert a run, provided that {@code revert.txt} says so too. */
  REVERT_ADVICE
}
