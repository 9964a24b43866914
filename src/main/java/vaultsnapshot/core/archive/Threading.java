package vaultsnapshot.core.archive;

/** How many processor cores the verification of an archive may use. */
public enum Threading {
  /**
   * Verifies on the calling thread, as the Lambda functions do. Lambda reports two cores but grants
   * the CPU time of one, so more threads would only add overhead.
   */
  SINGLE,

  /** Computes each hash on its own thread while the caller decompresses, as the CLI does. */
  PARALLEL
}
