package vaultsnapshot.core.archive;

/** How many processor cores may verify an archive. */
public enum Cores {
  /**
   * For the Lambda functions. Lambda reports two cores but grants the CPU time of one, so more
   * threads would only add overhead.
   */
  ONE,

  /** For the CLI. Each hash runs on its own thread, while the calling thread decompresses. */
  SEVERAL
}
