package vaultsnapshot.core.event;

/** The two tasks of the audit function. */
public enum AuditAction {
  /** Report the age of the newest scheduled snapshot. */
  AGE,
  /**
   * Run the backup audit: check all snapshots and the S3 bucket's settings, and download some
   * snapshots to verify them.
   */
  AUDIT
}
