package vaultsnapshot.core.archive;

/** How many processor cores may verify an archive. */
public enum Cores {
  /**
   * For the Lambda functions. Lambda shows two cores, but gives them the time of one, so more
   * threads would only add work.
   */
  ONE,

  /** For the command. Each hash gets a thread, and the caller's own one decompresses. */
  SEVERAL
}
